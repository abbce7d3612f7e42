"""Tests of the desk's audit log: who changed which record, when, and the values before and after."""

import re
from datetime import timedelta
from typing import Any

import pytest
from django.contrib import admin
from django.contrib.contenttypes.models import ContentType
from django.db import connection
from django.urls import reverse
from django.utils import timezone

from applications.models import Application, DecisionRule
from applications.workflow import joining
from cluster_portal.desk.log import reading, trails
from cluster_portal.desk.models import Note
from cluster_portal.desk.navigation import Subject
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.operations.models import RetentionPeriod
from members.certificates import issue_certificate, revoke_certificate
from members.models import LogIn, Member, Tag, User
from members.privacy.erasure import anonymise
from news.models import Post
from tests.support import factories
from tests.support.fees.factories import fee_settings
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
LOG = "/admin/log/"


def pages() -> dict[Any, Any]:
    return dict(admin.site._registry)


def text_of(client, address: str = LOG) -> str:
    """Return the log page's text, without its filter form."""
    page = markup(client.get(address)).split("</form>")[-1]
    return re.sub(r"\s+", " ", re.sub("<[^>]+>", " ", page))


@pytest.mark.django_db(transaction=True)  # The acting user is recorded once per transaction.
def test_a_change_is_told_with_who_made_it_and_what_was_before(client, coordinator):
    client.force_login(coordinator)
    post = Post.objects.create(
        slug="a", title_lt="Sena", body_lt="Tekstas " * 100 + "kaina 120 eurų" + " pabaiga" * 100
    )
    address = reverse("admin:news_post_change", args=[post.pk])
    form = client.get(address).context["adminform"].form
    typed = {field.html_name: field.value() or "" for field in form}
    typed |= {"title_lt": "Nauja", "body_lt": post.body_lt.replace("120", "150")}
    assert client.post(address, typed).status_code == 302
    words = text_of(client, client.get(address).context["log_url"])
    assert "Antraštė (lietuviškai): Sena → Nauja" in words
    assert re.search(r"Tekstas \(lietuviškai\): … [^→]{0,99}120 eurų[^→]+ → … [^→]{0,99}150 eurų", words)
    assert "coordinator@example.org" in words
    assert words.count("→") == 2  # The admin's LogEntry does not repeat the change.
    post.delete()
    assert "Pašalinta" in text_of(client)
    assert address not in client.get(LOG).content.decode()


def everything(coordinator: User) -> Application:
    """Create an entry of every kind that the log shows, and return the application."""
    founders = factories.founders()
    application = factories.in_status("admitted", factories.person(), coordinator, founders)
    revoke_certificate(issue_certificate(founders[0], coordinator), coordinator)
    LogIn.objects.create(user=coordinator, client="127.0.0.1", means="password")
    Tag.objects.create(name_lt="lazeriai")
    Wording.objects.create(template="applications/emails/please_vote", language="lt", subject="A", text="A")
    return application


def test_a_page_costs_the_same_however_much_there_is(client, coordinator, django_assert_max_num_queries):
    client.force_login(coordinator)
    everything(coordinator)
    mail = OutgoingMail.objects.create(to="a@example.org", subject="A", key="a", due_at=timezone.now())
    client.post("/admin/mail/outgoingmail/discard/", {"mails": mail.pk, "confirmed": "1"})
    for record in (factories.submitted(factories.person()), coordinator):
        kind = ContentType.objects.get_for_model(record).pk
        client.post(
            "/admin/desk/note/add/",
            {"about": f"{kind}-{record.pk}", "kind": "call", "day": "2026-01-01", "text": "Slapta"},
        )
    assert Note.objects.count() == 2
    # Each history table may take one query for its rows and one for the previous revisions.
    with django_assert_max_num_queries(2 * len(trails.TRAILS) + 20):
        page = client.get(LOG)
    words = page.content.decode()
    assert "Įrašyta pastaba" in words
    assert "Slapta" not in words
    kinds = {line.record.model for line in page.context["lines"]}
    assert len(kinds) >= 8


def test_the_pages_of_the_log_hold_every_row_once(client, coordinator, monkeypatch):
    """Pagination must work although all rows of a transaction have the same timestamp."""
    client.force_login(coordinator)
    everything(coordinator)
    fee_settings()  # Without fees, the page would leave out their tables.
    monkeypatch.setattr(reading, "ROWS_ON_PAGE", 10000)
    places = reading.read_page(pages())[0].keys
    monkeypatch.setattr(reading, "ROWS_ON_PAGE", 7)
    found: list[Any] = []
    address = LOG
    while address:
        page = client.get(address)
        found += page.context["page"].keys
        older = re.search('rel="next" href="([^"]+)"', markup(page))
        address = older and LOG + older[1]
    assert found == places
    assert len(set(found)) == len(found) > 40
    for impossible in ("0", "x", "9" * 30):
        assert client.get(LOG, {"p": impossible}).context["page"].keys == places[:7]


def test_the_log_is_asked_by_person_record_and_day(client, coordinator):
    client.force_login(coordinator)
    application = everything(coordinator)
    voter = User.objects.get(email="aedilis@example.org")
    today = timezone.localdate()
    tomorrow = timezone.localdate() + timedelta(days=1)
    assert text_of(client, f"{LOG}?by={voter.pk}").count("Aedilis: balsas „už“") == 1
    assert "BaltLed" not in text_of(client, f"{LOG}?by={voter.pk}")
    of_it = text_of(client, f"{LOG}?of=applications.application:{application.pk}&since={today}&until={today}")
    assert "Priimta į klasterį" in of_it
    assert "Tekstas" not in of_it
    assert "Įrašų nėra" in text_of(client, f"{LOG}?since={tomorrow}")
    assert "Įrašų nėra" in text_of(client, f"{LOG}?of=applications.application:999999")
    assert "negali būti ankstesnė" in client.get(f"{LOG}?since={tomorrow}&until={today}").content.decode()
    for nonsense in (
        "by=x",
        "of=members.nera:1",
        "of=members.member:x",
        "since=x",
        "until=9999-12-31",
        "p=x",
        "p=99999999999999999999",
        "by=99999999999999999999",
    ):
        assert client.get(f"{LOG}?{nonsense}").status_code == 200
    of_member = text_of(client, f"{LOG}?of=members.member:{Member.objects.get(name='Aedilis').pk}")
    assert "Atstovauja aedilis@example.org" in of_member
    assert re.search(r"Pažymėjimas Nr.\s2026-01 atšauktas|Pažymėjimas Nr.\s\d{4}-01 atšauktas", of_member)


def test_the_form_names_nobody_and_nothing_that_the_person_may_not_see(client, applicant):
    """A news editor must not learn a user's name, and nobody may learn a draft's name."""
    applicant.first_name = "Ona"
    applicant.save()
    draft = factories.application(applicant, name="Slaptas juodraštis")
    client.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    assert "Ona" not in client.get(f"{LOG}?by={applicant.pk}").content.decode()
    client.force_login(factories.person(is_staff=True))
    assert "Ona" in client.get(f"{LOG}?by={applicant.pk}").content.decode()
    assert "Slaptas" not in client.get(f"{LOG}?of=applications.application:{draft.pk}").content.decode()


def test_who_was_erased_is_not_named(client, coordinator):
    client.force_login(coordinator)
    person = factories.person("ona@example.org", first_name="Ona", last_name="Onaitė")
    client.post(f"/admin/members/user/{person.pk}/change/", {})
    assert "Ona Onaitė" in text_of(client)
    anonymise(person)
    page = client.get(f"{LOG}?of=members.user:{person.pk}").content.decode()
    assert "Ona" not in page
    assert f"Asmuo Nr.\xa0{person.pk}" in page or f"Asmuo Nr. {person.pk}" in page


def test_an_application_is_called_by_its_name(client, coordinator):
    """The status history does not store the name, so the log has to look it up."""
    application = factories.in_status("admitted", factories.person(), coordinator, factories.founders())
    client.force_login(coordinator)
    words = text_of(client, f"{LOG}?of=applications.application:{application.pk}")
    assert "Priimta į klasterį" in words
    assert application.name in words
    assert "Prašymas be pavadinimo" not in words


def test_a_new_rule_is_told_against_the_one_before(client, coordinator):
    client.force_login(coordinator)
    DecisionRule.objects.create(voting_days=14)
    DecisionRule.objects.create(voting_days=21)
    assert "Balsavimo trukmė dienomis: 14 → 21" in text_of(client)
    assert "ID:" not in text_of(client)


def test_a_new_majority_and_quorum_are_told_as_the_form_names_them(client):
    client.force_login(factories.person(is_staff=True, language="en"))
    DecisionRule.objects.create(quorum_choice="1/2", approves_by="2/3")
    DecisionRule.objects.create(quorum_choice="2/3", approves_by="3/4")
    words = text_of(client)
    assert "half of the founders → two thirds of the founders" in words
    assert "at least 2/3 of all entitled founders in favour → at least 3/4 of" in words
    assert "numerator" not in words


def test_the_home_pages_picture_is_not_called_a_logo_or_by_its_stored_name(desk):
    Identity.objects.update(picture="site/a1b2-1600x900.webp")
    Identity.objects.update(picture="")
    assert "Naujas pradžios puslapio paveikslėlis Pradžios puslapio paveikslėlis pašalintas" in text_of(desk)


def test_a_merge_of_tags_names_both(desk):
    kept, removed = (Tag.objects.create(name_lt=name).pk for name in ("lazeriai", "lazeris"))
    desk.post("/admin/members/tag/", {"action": "merge", "_selected_action": [kept, removed], "kept": kept})
    lines = desk.get(LOG, {"of": "members.tag"}).context["lines"]
    told = [(line.name, sentence) for line in lines for sentence in line.sentences]
    assert ("lazeris", "Pašalinta") in told
    assert ("lazeriai", "Prie šios žymos prijungtos kitos žymos") in told


def test_an_account_that_is_created_with_rights_is_told_with_them(desk, coordinator, applicant):
    assert "Suteikta teisė dirbti darbastalyje" in text_of(desk, f"{LOG}?of=members.user:{coordinator.pk}")
    assert "Suteikta" not in text_of(desk, f"{LOG}?of=members.user:{applicant.pk}")


def test_each_new_role_is_told_with_its_person(desk):
    alfa = factories.member("Alfa")
    alfa.representatives.create(user=factories.person("ona@example.org"), role="owner")
    alfa.representatives.create(user=factories.person("jonas@example.org"), role="owner")
    alfa.representatives.update(role="editor")
    for email in ("ona@example.org", "jonas@example.org"):
        assert f"Pakeistas vaidmuo ({email}): pagrindinis atstovas → redaktorius" in text_of(desk)


def test_a_new_retention_period_is_told_against_the_default_and_then_the_one_before(desk):
    RetentionPeriod.objects.create(name="proposals", days=100)
    RetentionPeriod.objects.update(days=200)
    assert re.search(r"autoriai \(dienomis\): 365 → 100 .+autoriai \(dienomis\): 100 → 200", text_of(desk))


def test_an_emails_text_is_reworded_and_restored_rather_than_created_and_removed(desk):
    Wording.objects.create(template="applications/emails/please_vote", language="lt", subject="A", text="A").delete()
    [line] = desk.get(LOG, {"of": "mail.wording"}).context["lines"]
    assert line.sentences == ["Pakeistas pradinis tekstas", "Grąžintas pradinis tekstas"]


def test_the_deciding_vote_is_told_before_the_result(desk, applicant, coordinator, founders):
    factories.approved(applicant, coordinator, founders)
    [line] = desk.get(LOG, {"by": founders[2].voter.pk}).context["lines"]
    assert line.sentences[-1].startswith("Balsavimas baigtas")


def test_only_a_submitted_application_is_logged_as_withdrawn(desk, applicant):
    joining.withdraw(factories.application(applicant, name="Slaptas"), applicant)
    joining.withdraw(factories.submitted(applicant, name="Pateiktas"), applicant)
    lines = desk.get(LOG, {"of": "applications.application"}).context["lines"]
    assert {line.name for line in lines} == {"Pateiktas"}


def test_a_database_of_before_the_log_knows_what_tags_were_called(client, coordinator):
    """A history that started later has a baseline row, which supplies the old value but is not shown as an action."""
    client.force_login(coordinator)
    tag = Tag.objects.create(name_lt="lazeriai")
    with connection.cursor() as cursor:
        cursor.execute(
            "INSERT INTO members_tagevent (pgh_created_at, pgh_label, pgh_obj_id, name_lt, name_en)"
            " VALUES (now(), 'known', %s, 'lazeris', '')",
            [tag.pk],
        )
    tag.rename("lazerinis pjovimas", "")
    words = text_of(client, f"{LOG}?of=members.tag:{tag.pk}")
    assert "lazeris → lazerinis pjovimas" in words
    assert words.count("Sukurta") == 1


def test_every_subject_has_a_page():
    assert all(Subject(model, 1).url for trail in trails.TRAILS for model in trail.about)
