"""Tests of the list of prospects, their form and their search."""

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse
from lxml import html

from applications.models import Prospect
from applications.workflow import admission, closing, joining
from cluster_portal.desk.models import Note, Task
from news.models import Registration
from tests.support import factories
from tests.support.applications import meetings
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.forms import filled_in
from tests.support.page_queries import statements

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
LIST = "/admin/applications/prospect/"
ADD = f"{LIST}add/"
CARD = {"name": "Alfa", "met_at": "Hanoveris & Ko", "language": "en"}


def rows(desk, query: str = "") -> list[list[str]]:
    table = html.fromstring(desk.get(LIST + query).text).xpath("//table[@id='result_list']/tbody/tr")
    return [[" ".join(cell.text_content().split()) for cell in row] for row in table]


def test_the_next_card_keeps_only_the_place_and_the_language(desk):
    next_card = desk.post(ADD, {**CARD, "contact_name": "Ona", "_addanother": "1"}, follow=True)
    typed = filled_in(next_card)
    assert (typed["name"], typed["contact_name"]) == ("", "")
    assert (typed["met_at"], typed["language"]) == ("Hanoveris & Ko", "en")
    # An invitation would quote an old fair as the source of a later card.
    assert filled_in(desk.get(ADD))["met_at"] == ""


def test_a_second_card_of_one_person_is_refused_and_keeps_what_was_typed(desk):
    factories.prospect("Beta", email="ona@beta.lt", has_declined=True)
    factories.prospect("Be adreso")
    refused = desk.post(ADD, {**CARD, "email": "Ona@Beta.lt"})
    assert refused.context["adminform"].form.errors == {"email": ["Jau yra tarp galimų narių: Beta"]}
    assert filled_in(refused)["name"] == "Alfa"
    assert desk.post(ADD, CARD).status_code == 302
    assert "Jau yra tarp galimų narių: Alfa" in desk.post(ADD, {**CARD, "name": "ALFA"}).text
    assert desk.post(ADD, {**CARD, "contact_name": "Kolega"}).status_code == 302


def test_a_member_is_no_prospect_however_its_name_is_typed(desk):
    factories.member("Žalioji gija")
    refused = desk.post(ADD, {**CARD, "name": "UAB „Zalioji Gija“"})
    assert refused.context["adminform"].form.errors == {"name": ["Jau yra klasterio narė: Žalioji gija"]}
    assert desk.post(ADD, {**CARD, "name": "Žalioji gija, Ryga"}).status_code == 302


@pytest.mark.parametrize(
    ("language", "typed", "stored"),
    [("lt", "8 612 34567", ["+37061234567"]), ("en", "(+371) 67 123 456", ["+37167123456"]), ("en", "67 123 456", [])],
)
def test_a_foreign_number_does_not_pass_for_a_lithuanian_one(desk, language, typed, stored):
    desk.post(ADD, {**CARD, "language": language, "phone": typed})
    assert [prospect.phone.as_e164 for prospect in Prospect.objects.all()] == stored


def test_a_guest_fills_the_card_only_for_those_who_may_read_the_participants(desk, alfa):
    event = factories.event(title_lt="Mokymai", title_en="Training")
    details = {"post": event, "status": "coming", "language": "en"}
    guest = Registration.objects.create(name="Ilze", email="ilze@example.org", organisation="Lāzeri", **details)
    Registration.objects.create(name="Ona", member=alfa, **details)
    participants = html.fromstring(desk.get(f"/admin/news/post/{event.pk}/").text)
    [link] = participants.xpath(f"//a[starts-with(@href, '{ADD}')]/@href")
    desk.post(link, filled_in(desk.get(link)))
    card = Prospect.objects.values_list("name", "met_at", "contact_name", "email", "language").get()
    assert card == ("Lāzeri", "Registration for the event “Training”", "Ilze", "ilze@example.org", "en")
    without_news = browser_of(factories.person(is_staff=True, desk_areas=["applications"]))
    assert guest.email not in without_news.get(link).text


def test_each_prospect_is_listed_under_its_status(desk, applicant, coordinator, founders):
    assert "Galimų narių dar nėra" in desk.get(LIST).text
    factories.prospect("Atsisakė", has_declined=True)
    assert "Šios būsenos galimų narių nėra" in desk.get(LIST).text
    factories.prospect("Svarsto")
    factories.prospect("Pateikė", application=factories.submitted(applicant))
    admitted = admission.admit(factories.approved(applicant, coordinator, founders), coordinator)
    factories.prospect("Įstojo", application=admitted)
    names = {state: [row[0] for row in rows(desk, f"?state={state}")] for state in ("declined", "applied", "joined")}
    assert names == {"declined": ["Atsisakė"], "applied": ["Pateikė"], "joined": ["Įstojo"]}
    assert [row[0] for row in rows(desk)] == ["Svarsto"]


@pytest.mark.parametrize("ending", ["withdrawn", "closed", "rejected"])
def test_a_prospect_is_open_again_when_its_application_ends(desk, applicant, coordinator, ending):
    prospect = factories.prospect("Alfa", email=applicant.email)
    application = factories.submitted(applicant)
    if ending == "withdrawn":
        joining.withdraw(application, applicant)
    elif ending == "closed":
        closing.close(application, coordinator, "asked")
    else:
        meetings.adopt("both")
        closing.reject(meetings.decide(application, coordinator, "rejected"), coordinator, "Kita sritis.")
    assert rows(desk, "?state=applied") == []
    assert [row[0] for row in rows(desk)] == ["Alfa Prašymas atmestas" if ending == "rejected" else "Alfa"]
    page = desk.get(f"{LIST}{prospect.pk}/")
    assert page.context["invitations"]
    assert ("Prašymas atmestas" in page.text) is (ending == "rejected")


def test_the_list_has_the_last_contact_and_the_next_task_in_a_fixed_number_of_queries(in_may, desk, coordinator):
    prospect = factories.prospect()
    assert rows(desk)[0][3:] == ["", ""]
    for kind, days in (("call", -2), ("meeting", -3)):
        prospect.notes.create(text="Kalbėta.", kind=kind, day=in_days(days), author=coordinator)
    for text, days in (("Vėliau", 9), ("Paskambinti", 2), ("Atlikta", 1)):
        task = prospect.tasks.create(text=text, due_on=in_days(days), assignee=coordinator)
    desk.post(f"/admin/desk/task/{task.pk}/done/")
    assert rows(desk)[0][3:] == ["Skambutis · gegužės 2 d.", "Paskambinti · gegužės 6 d."]
    prospect.notes.create(text="Išsiunčiau kvietimą.", author=coordinator)
    assert rows(desk)[0][3] == "Pastaba · gegužės 4 d."
    queries = len(statements(desk, LIST))
    factories.prospect("Kitas")
    assert len(statements(desk, LIST)) == queries


@pytest.mark.parametrize("words", ["sesupes", "Žilinskas", "mantas@", "balttechnika"])
def test_the_desks_search_finds_a_prospect(desk, words):
    prospect = factories.prospect(contact_name="Mantas Žilinskas", email="mantas@example.org", has_declined=True)
    assert f"{LIST}{prospect.pk}/" in desk.get("/admin/search/", {"q": words}).text


def test_deleting_leaves_no_note_no_task_and_no_name(desk, coordinator):
    page = desk.post(ADD, {**CARD, "name": "Jono Vienišiaus IĮ"}).url
    prospect = Prospect.objects.get()
    desk.post(f"{page}change/", {**filled_in(desk.get(f"{page}change/")), "has_declined": "on"})
    prospect.notes.create(text="Kalbėta.", author=coordinator)
    prospect.tasks.create(text="Paskambinti", due_on=in_days(1), assignee=coordinator)
    desk.post(f"{page}delete/", {"post": "yes"}, follow=True)
    assert [model.objects.count() for model in (Prospect, Note, Task)] == [0, 0, 0]
    entries = LogEntry.objects.order_by("pk").values_list("object_repr", "change_message")
    assert list(entries) == [("", "Created"), ("", "Changed"), ("", "Removed")]
    assert "Vienišiaus" not in desk.get("/admin/log/").text


def test_a_trials_move_says_that_the_prospects_stay_behind(desk, trial):
    factories.prospect()
    assert desk.get(reverse("admin:move-out")).context["staying"]["Galimi nariai"] == 1
