"""Tests of how a prospect meets its application, and of its notes at the admission."""

from decimal import Decimal

import pytest

from applications.exceptions import Refused
from applications.models import Prospect
from applications.prospects.linking import propose_prospects
from applications.workflow import admission, joining
from cluster_portal.desk.models import Note, Task
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.clock import in_days
from tests.support.forms import filled_in
from tests.support.markup import visible_words

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


def linked(prospect):
    prospect.refresh_from_db()
    return prospect.application


def link_url(prospect) -> str:
    return f"/admin/applications/prospect/{prospect.pk}/link/"


@pytest.fixture
def noted(coordinator):
    prospect = factories.prospect(email="mantas@stakles.lt")
    prospect.notes.create(text="Domisi stendu.", author=coordinator)
    prospect.tasks.create(text="Paskambinti Mantui", due_on=in_days(1), assignee=coordinator)
    return prospect


def test_submitting_links_by_the_applicants_and_the_contact_persons_address_alone(applicant):
    prospects = [factories.prospect("Alfa", email=email) for email in (applicant.email.upper(), "ona@alfa.lt", "")]
    application = factories.submitted(applicant, name="Alfa", contact_email="Ona@alfa.lt")
    assert [linked(prospect) for prospect in prospects] == [application, application, None]


def test_a_second_application_takes_the_prospect_only_from_one_that_came_to_nothing(applicant, coordinator, founders):
    prospect = factories.prospect(email=applicant.email)
    first = factories.submitted(applicant)
    factories.submitted(applicant)
    assert linked(prospect) == first
    joining.withdraw(first, applicant)
    admitted = admission.admit(factories.approved(applicant, coordinator, founders), coordinator)
    factories.submitted(applicant)
    assert linked(prospect) == admitted


def test_a_draft_is_never_linked_offered_or_hinted_at(desk, applicant, noted):
    def pages() -> list[list[str]]:
        overview = link_url(noted).removesuffix("link/")
        addresses = [overview, link_url(noted), "/admin/applications/prospect/"]
        return [visible_words(desk.get(address)) for address in addresses]

    before = pages()
    draft = factories.application(applicant, name=noted.name, contact_email=noted.email)
    withdrawn = factories.application(factories.person(), name=noted.name, contact_email=noted.email)
    joining.withdraw(withdrawn, withdrawn.applicant)
    assert pages() == before
    for application in (draft, withdrawn):
        assert desk.post(link_url(noted), {"application": application.pk}).status_code == 200
    assert linked(noted) is None


@pytest.mark.parametrize(
    ("card", "is_proposed"),
    [
        ({"name": "UAB „Šešupės staklės“"}, True),
        ({"name": "Sesupes stakles"}, True),
        ({"name": "Šešupės"}, True),
        ({"name": "Kitas vardas", "email": "jonas@stakles.lt"}, True),
        ({"name": "Kitas vardas", "email": "applicant@example.org"}, True),
        ({"name": "Kitas vardas", "email": "jonas@example.org"}, False),
        ({"name": "UAB Nemuno staklės"}, False),
        ({"name": "UAB"}, False),
    ],
)
def test_a_similar_prospect_is_only_proposed(applicant, card, is_proposed):
    names = {"name": "Šešupės staklės", "legal_name": "UAB „Šešupės staklių gamykla“"}
    application = factories.submitted(applicant, website="https://www.stakles.lt", **names)
    prospect = factories.prospect(**card)
    assert list(propose_prospects(application)) == ([prospect] if is_proposed else [])


def test_she_confirms_a_proposal_and_can_take_it_back(desk, applicant, noted):
    application = factories.submitted(applicant, name=noted.name)
    proposal = f"{link_url(noted)}?application={application.pk}"
    page = desk.get(url(application)).text
    assert proposal in page
    assert "Domisi stendu." not in page
    page = desk.post(proposal, filled_in(desk.get(proposal)), follow=True).text
    assert proposal not in page
    assert "Domisi stendu." in page
    assert "Paskambinti Mantui" in page
    desk.post(link_url(noted), {**filled_in(desk.get(link_url(noted))), "application": ""})
    assert linked(noted) is None


def test_the_admission_announces_the_move_and_makes_it_or_nothing(desk, applicant, coordinator, founders, noted):
    application = factories.approved(applicant, coordinator, founders, contact_email=noted.email)
    preview = desk.get(url(application, "admit")).text
    assert "apie galimą narį „Šešupės staklės“" in preview
    # A portal without fees refuses the payment, which comes after the move.
    with pytest.raises(Refused):
        admission.admit(application, coordinator, paid=Decimal(1))
    assert Note.objects.get().record == noted
    member = admission.admit(application, coordinator).member
    assert (Note.objects.get().record, Task.objects.get().record) == (member, member)


def test_a_card_that_is_entered_late_is_linked_to_an_open_application_but_to_no_draft(desk, applicant):
    application = factories.submitted(applicant)
    draft = factories.application(factories.person())
    for email in (applicant.email.upper(), draft.contact_email, ""):
        desk.post(
            "/admin/applications/prospect/add/",
            {"name": email or "-", "met_at": "Mugė", "email": email, "language": "lt"},
        )
    assert [prospect.application for prospect in Prospect.objects.order_by("pk")] == [application, None, None]


def test_the_admission_names_an_unconfirmed_proposal_and_cannot_be_linked_later(
    desk, applicant, coordinator, founders, noted
):
    application = factories.approved(applicant, coordinator, founders, name=noted.name)
    assert "„Šešupės staklės“ nesusietas" in desk.get(url(application, "admit")).text
    admission.admit(application, coordinator)
    desk.post(link_url(noted), {"application": application.pk})
    assert (linked(noted), Note.objects.get().record) == (None, noted)


def test_a_prospect_that_has_joined_takes_no_note_from_an_old_page_and_keeps_its_link(
    desk, applicant, coordinator, founders
):
    prospect = factories.prospect(email=applicant.email)
    typed = {**filled_in(desk.get(link_url(prospect).removesuffix("link/")), "about"), "text": "Vėlyva pastaba"}
    application = admission.admit(factories.approved(applicant, coordinator, founders), coordinator)
    refused = desk.post("/admin/desk/note/add/", typed).text
    assert "Organizacija tapo nare" in refused
    assert "Vėlyva pastaba" in refused
    desk.post(link_url(prospect), {"application": ""})
    assert (linked(prospect), Note.objects.count()) == (application, 0)
