"""Tests of how the notes and tasks of cards and applications reach the member."""

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse
from lxml import html

from applications.models import Prospect
from applications.workflow import admission, closing, joining
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.task_admin import orphaned_tasks
from members.desk.merging import merge_members
from members.models import Member, Representative
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.forms import filled_in

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
LIST = "/admin/applications/prospect/"


def page_of(record) -> str:
    return Subject(type(record), record.pk).url


def write_about(record, person) -> None:
    Note.objects.create(record=record, text="Domisi stendu.", author=person)
    Task.objects.create(record=record, text="Paskambinti Mantui", due_on=in_days(1), assignee=person)


def holders() -> set:
    return {row.record for row in [*Note.objects.all(), *Task.objects.all()]}


def proposals(client, record) -> list[str]:
    return html.fromstring(client.get(page_of(record)).text).xpath("//a[contains(@href, '/move/')]/@href")


def confirm_proposal(client, record):
    [address] = proposals(client, record)
    return client.post(address, filled_in(client.get(address)))


@pytest.fixture
def card(coordinator):
    prospect = factories.prospect(email="mantas@stakles.lt")
    write_about(prospect, coordinator)
    return prospect


@pytest.fixture
def application(applicant, coordinator, founders):
    return factories.approved(applicant, coordinator, founders)


def test_the_admission_announces_and_moves_the_applications_own_notes(desk, application, coordinator):
    preview = desk.get(url(application, "admit")).text
    # This note comes while the preview is open.
    write_about(application, coordinator)
    assert f"{application.reference} bus perkeltos" in preview
    assert holders() == {application}
    member = admission.admit(application, coordinator).member
    assert holders() == {member}


def test_a_task_whose_assignee_cannot_follow_it_is_announced_and_offered_for_reassigning(
    desk, application, coordinator
):
    write_about(application, coordinator)
    assert "teks perduoti" not in desk.get(url(application, "admit")).text
    colleague = factories.person(is_staff=True, desk_areas=["applications"])
    write_about(application, colleague)
    assert "„Paskambinti Mantui“ teks perduoti" in desk.get(url(application, "admit")).text
    admission.admit(application, coordinator)
    assert orphaned_tasks(coordinator).get().assignee == colleague


def test_an_admitted_application_takes_no_note_and_says_where_they_are(desk, application, coordinator):
    typed = {**filled_in(desk.get(url(application)), "about"), "kind": "call", "text": "Vėlyva pastaba"}
    admission.admit(application, coordinator)
    page = desk.get(url(application)).text
    assert "yra nario puslapyje" in page
    assert "/desk/note/add/" not in page
    assert "/desk/task/add/" not in page
    assert "Vėlyva pastaba" in desk.post("/admin/desk/note/add/", typed).text
    assert holders() == set()


def test_an_application_that_an_earlier_version_admitted_offers_the_move_while_it_has_notes(
    desk, application, coordinator
):
    member = admission.admit(application, coordinator).member
    write_about(application, coordinator)
    assert "yra nario puslapyje" not in desk.get(url(application)).text
    confirm_proposal(desk, application)
    assert holders() == {member}
    assert proposals(desk, application) == []


@pytest.mark.parametrize("starts_from_card", [True, False])
def test_an_ended_application_and_its_card_move_together(desk, card, applicant, coordinator, starts_from_card):
    application = factories.submitted(applicant, contact_email=card.email)
    write_about(application, coordinator)
    member = factories.member(card.name, company_code=application.company_code)
    assert proposals(desk, application) + proposals(desk, card) == []
    closing.close(application, coordinator, "member")
    assert desk.get(page_of(card)).text.count("Domisi stendu.") == 2
    confirm_proposal(desk, card if starts_from_card else application)
    assert holders() == {member}
    assert Prospect.objects.get().has_joined


@pytest.mark.parametrize(
    ("fields", "with_members", "without_members"),
    [
        ({"name": "UAB „Sesupes stakles“"}, True, True),
        ({"name": "Kita", "email": "Mantas@stakles.lt"}, True, True),
        ({"name": "Kita", "contact_email": "Mantas@stakles.lt"}, True, False),
        ({"name": "Šešupės staklės", "status": "suspended"}, True, False),
        ({"name": "Šešupės staklės", "status": "former"}, False, False),
        ({"name": "Šešupės"}, True, True),
        ({"name": "Nemuno staklės"}, False, False),
        ({"name": "Šešupės baldai"}, False, False),
    ],
)
def test_a_card_proposes_a_member_by_what_the_reader_may_know(desk, card, fields, with_members, without_members):
    factories.member(**fields)
    colleague = browser_of(factories.person(is_staff=True, desk_areas=["applications"]))
    for client, is_proposed in ((desk, with_members), (colleague, without_members)):
        assert len(proposals(client, card)) == is_proposed


def test_a_representatives_address_tells_nothing_to_a_colleague_without_members(desk, card):
    member = factories.member("Slaptoji")
    person = factories.person(email=card.email)
    for role in ("owner", "editor"):
        Representative.objects.create(member=member, user=person, role=role)
    [address] = proposals(desk, card)
    colleague = browser_of(factories.person(is_staff=True, desk_areas=["applications"]))
    for response in (colleague.get(page_of(card)), colleague.get(address), colleague.post(address)):
        assert "Slaptoji" not in response.text
    assert holders() == {card}


def test_a_card_stays_a_prospect_until_she_confirms_and_has_joined_afterwards(desk, card, applicant):
    member = factories.member(card.name)
    [address] = proposals(desk, card)
    assert "dirbantys srityje „Nariai“" in desk.get(address).text
    assert "mailto:mantas@stakles.lt?subject" in desk.get(page_of(card)).text
    assert holders() == {card}
    confirm_proposal(desk, card)
    assert holders() == {member}
    assert LogEntry.objects.get().object_id == str(card.pk)
    page = desk.get(page_of(card)).text
    assert "mailto:mantas@stakles.lt?subject" not in page
    assert page_of(member) in page
    assert page_of(card) not in desk.get(LIST).text
    assert page_of(card) in desk.get(f"{LIST}?state=joined").text
    assert "yra nario puslapyje" in desk.post(address).text
    joining.withdraw(factories.submitted(applicant, contact_email=card.email), applicant)
    assert Prospect.objects.get().application is None


def test_a_card_follows_a_merge(desk, card, coordinator):
    member = factories.member(card.name)
    confirm_proposal(desk, card)
    kept = factories.member("Kita")
    merge_members(kept, member, {}, coordinator)
    assert Prospect.objects.get().joined_member == kept
    assert holders() == {kept}


def test_a_card_is_open_again_if_its_member_was_a_mistake_and_leads_to_its_notes(desk, card):
    member = factories.member(card.name)
    confirm_proposal(desk, card)
    Member.objects.filter(pk=member.pk).update(status=Member.Status.MISTAKE)
    assert page_of(card) in desk.get(LIST).text
    page = desk.get(page_of(card)).text
    assert reverse("admin:desk_note_add") in page
    assert page_of(member) in page
    assert "Domisi stendu." in desk.get(page_of(member)).text
    right = factories.member(card.name)
    confirm_proposal(desk, card)
    assert holders() == {right}


def test_a_card_proposes_the_member_that_has_the_code_of_its_closed_application(desk, card, applicant, coordinator):
    application = factories.submitted(applicant, name="Kitoks vardas", contact_email=card.email)
    member = factories.member("Trečias", company_code=application.company_code)
    closing.close(application, coordinator, "member")
    confirm_proposal(desk, card)
    assert holders() == {member}


def test_the_admission_announces_and_moves_the_notes_of_an_earlier_application(desk, applicant, coordinator, founders):
    first = factories.submitted(applicant)
    write_about(first, coordinator)
    joining.withdraw(first, applicant)
    second = factories.approved(applicant, coordinator, founders, company_code=first.company_code)
    assert f"{first.reference} bus perkeltos" in desk.get(url(second, "admit")).text
    member = admission.admit(second, coordinator).member
    assert holders() == {member}


def test_a_card_that_is_linked_while_the_preview_is_open_is_shown_before_its_notes_move(desk, application, card):
    typed = filled_in(desk.get(url(application, "admit")), "seen")
    Prospect.objects.update(application=application)
    refused = desk.post(url(application, "admit"), typed)
    assert holders() == {card}
    assert card.name in refused.text
    assert desk.post(url(application, "admit"), filled_in(refused, "seen")).status_code == 302
