"""Tests of removing an organisation that was entered by mistake. Only its history remains."""

import re
from datetime import date

import pytest
from django.urls import reverse
from django.utils import timezone

from applications.models import Application
from applications.workflow.admission import admit, already_member_message
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.reports.tables import YEAR, compute_tables, summary_figure_rows
from members.certificates import issue_certificate
from members.desk.merging import merge_members
from members.mail.mailings import create_draft_mailing
from members.models import (
    Departure,
    Member,
    MemberAccessRequest,
    MemberInvitation,
    ReceivedMessage,
    RecordChange,
    Representative,
)
from members.people.contact_persons import invite_contacts
from members.people.invitations import request_member_access
from news.models import CallAnswer, Post, Registration
from tests.support import factories
from tests.support.members.import_export import load
from tests.support.members.register import remove, step_of
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db
CODE = "301844044"
NAME = "Svetima firma"


@pytest.fixture
def firm():
    joined_on = date(timezone.localdate().year - 1, 5, 1)
    return factories.member(NAME, company_code=CODE, joined_on=joined_on, contact_email="ona@example.org")


def reports() -> list:
    this = timezone.localdate().year
    filled = [*compute_tables(YEAR, this - 1), *compute_tables(YEAR, this)]
    rows = [
        *summary_figure_rows(this - 1),
        *summary_figure_rows(this),
        *(row for table in filled for row in table.rows),
    ]
    return [(row.label, row.values) for row in rows]


@pytest.mark.parametrize("was_ended", [False, True])
def test_the_reports_are_as_if_it_had_never_been_entered(desk, coordinator, was_ended):
    this = timezone.localdate().year
    factories.member("Tikras narys", joined_on=date(this - 1, 2, 1))
    before = reports()
    firm = factories.member(NAME, joined_on=date(this - 1, 5, 1))
    ReceivedMessage.objects.create(id=1, member=firm)
    if was_ended:
        apply_step_by_kind(firm, "end", coordinator, reason="Klaida")
    assert reports() != before
    remove(desk, firm)
    assert reports() == before


def test_it_leaves_every_list(client, desk, coordinator, firm):
    other = factories.member("Svetimas vardas")
    draft = create_draft_mailing(Member.objects.all(), coordinator)
    public = ["/nariai/", "/nariai/export.csv", "/api/v1/members"]
    at_desk = [
        "/admin/members/member/",
        "/admin/search/?q=svetima",
        "/admin/autocomplete/?app_label=news&model_name=post&field_name=member&term=svetima",
        f"/admin/members/member/{other.pk}/merge/?q=svetima",
        f"/admin/members/mailing/{draft.pk}/change/",
    ]

    def showing() -> list[str]:
        found = [path for path in public if NAME.encode() in client.get(path).getvalue()]
        return found + [path for path in at_desk if NAME in desk.get(path).text]

    assert showing() == public + at_desk
    remove(desk, firm)
    assert showing() == []
    assert client.get(firm.get_absolute_url()).status_code == 404


def test_the_history_keeps_the_record_which_nothing_changes_any_more(desk, firm):
    page = remove(desk, firm)
    assert re.search(r"Įvesta per klaidą \(.*\): Ne tas failas", page.text)
    assert CODE in page.text
    assert NAME in desk.get("/admin/log/").text
    assert NAME in desk.get("/admin/members/member/?status__exact=mistake&q=svetima").text
    assert remove(desk, firm).status_code == 200
    assert desk.post(reverse("admin:members_member_step", args=[firm.pk, "readmit"])).status_code == 403
    late = desk.post(reverse("admin:members_member_change", args=[firm.pk]), {"summary_lt": "Ilgai rašyta"})
    assert (late.status_code, "Ilgai rašyta" in late.text) == (410, True)
    assert firm.steps.count() == 1


def test_its_code_is_free_and_the_same_row_makes_a_new_member(desk, firm, tmp_path):
    remove(desk, firm)
    assert already_member_message(Application(company_code=CODE)) == ""
    out, err = load(tmp_path, f"name,company_code\n{NAME},{CODE}\n")
    assert (out, err) == (f"+ {NAME}\n1 added, 0 updated, 0 unchanged.\n", "")
    new = Member.objects.get()
    assert (new.company_code, new.number) == (CODE, firm.number + 1)


def test_its_people_are_out_and_nothing_of_it_waits(client, desk, coordinator, firm):
    invite_contacts(Member.objects.all(), coordinator)
    owner = factories.person("jonas@example.org")
    Representative.objects.create(member=firm, user=owner, role="owner")
    request_member_access(factories.person(), firm, NAME)
    RecordChange.objects.create(member=firm, asked_by=owner, after={"name": "Kita"})
    Departure.objects.create(member=firm, asked_by=owner, day=timezone.localdate(), reason="Ne nariai")
    certificate = issue_certificate(firm, coordinator)
    preview = desk.get(step_of(firm)).text
    assert str(owner) in preview
    assert certificate.number in preview
    remove(desk, firm)
    client.force_login(owner)
    assert client.get(reverse("edit-organisation", args=[firm.slug])).status_code == 403
    assert not Representative.objects.exists()
    assert MemberInvitation.objects.get().revoked_at
    assert not OutgoingMail.objects.filter(to="ona@example.org", status="queued").exists()
    assert MemberAccessRequest.objects.get().answered_at
    assert (RecordChange.waiting_of(firm), Departure.waiting_of(firm)) == (None, None)
    assert firm.certificates.get().revoked_at
    assert Member.with_mistakes.get().contact_email == ""


def test_its_posts_stay_its_people_become_guests_and_its_answers_are_withdrawn(desk, firm):
    post = Post.objects.create(slug="nauja", title_lt="Nauja narė", body_lt="x", member=firm)
    Registration.objects.create(post=factories.event(admits_guests=True), name="Ona", member=firm, status="coming")
    CallAnswer.objects.create(post=factories.call(), member=firm)
    assert post.title_lt in desk.get(step_of(firm)).text
    remove(desk, firm)
    post.refresh_from_db()
    assert post.member is None
    assert Registration.objects.values_list("member", "organisation").get() == (None, NAME)
    assert not CallAnswer.objects.standing().exists()


def test_its_places_at_events_for_members_go_to_the_waiting_list(desk, firm):
    event = factories.event(admits_guests=False, places=1)
    Registration.objects.create(
        post=event, name="Ona Onaitė", email="ona@example.org", language="lt", member=firm, status="coming"
    )
    Registration.objects.create(post=event, name="Rūta Žilė", member=factories.member(), status="waiting")
    assert "Ona Onaitė" in desk.get(step_of(firm)).text
    remove(desk, firm)
    assert dict(event.registrations.values_list("name", "status")) == {"Ona Onaitė": "cancelled", "Rūta Žilė": "coming"}


def test_founders_and_members_admitted_by_ballot_are_refused(desk, coordinator, applicant, founders, firm):
    admitted = admit(factories.approved(applicant, coordinator, founders), coordinator).member

    def is_refused(member: Member) -> bool:
        return bool(remove(desk, member).context.get("obstacles")) and Member.objects.filter(pk=member.pk).exists()

    assert is_refused(admitted)
    merge_members(firm, admitted, {}, coordinator)
    assert is_refused(firm)
    assert is_refused(factories.founder())
    former_founder = Member.objects.founders().filter(is_coordinator=False, ballots__isnull=False).first()
    apply_step_by_kind(former_founder, "end-founding", coordinator)
    assert is_refused(former_founder)


def test_it_takes_a_reason_and_the_right_to_work_on_members(client, desk, firm):
    assert list(desk.post(step_of(firm)).context["step"].errors) == ["reason"]
    client.force_login(factories.person(is_staff=True, desk_areas=[DeskArea.NEWS]))
    assert remove(client, firm).status_code == 403
    assert Member.objects.get() == firm
