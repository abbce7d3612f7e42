"""Tests of the member and user admin: permissions, steps and the export."""

import csv
import io
from datetime import date, timedelta
from io import StringIO
from operator import itemgetter
from typing import Any

import pghistory
import pytest
from allauth.account.models import EmailAddress
from django.contrib.admin.models import LogEntry
from django.contrib.sessions.models import Session
from django.core.files.base import ContentFile
from django.core.management import call_command
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from applications.exceptions import NotEntitled
from applications.models import Application, Status, Vote
from applications.workflow import joining, voting
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.navigation import Subject
from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Member, Municipality, Representative, User
from members.permissions import founder_user_votes_for
from members.tasks import forget_sessions
from news.models import Post
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.members.access import roles_in, take_step
from tests.support.members.admin_forms import page, record
from tests.support.processes import after

pytestmark = pytest.mark.django_db


@pytest.fixture
def superuser(db):
    return factories.person("root@example.org", is_staff=True, is_superuser=True)


def person_data(user: User, **changes) -> dict:
    fields = {name: getattr(user, name) for name in ("first_name", "last_name", "language")}
    return {**fields, **changes}


# People


def test_a_new_person_gets_an_email_and_logs_in_by_a_code(desk, client):
    alfa = factories.member("Alfa", language="en")
    take_step(desk, alfa, "add_person", email="Nauja@Example.org", name="Nauja Redaktorė", roles=["editor"])
    user = User.objects.get(email="nauja@example.org")
    assert (user.has_usable_password(), user.is_staff, roles_in(alfa)) == (False, False, {(user.email, "editor")})
    mail = OutgoingMail.objects.get(kind="account_made")
    assert (mail.to, mail.subject) == (
        "nauja@example.org",
        "An account in the cluster’s portal has been created for you",
    )
    assert "/en/account/login/code/" in mail.text
    client.post("/en/account/login/code/", {"email": user.email})
    code = OutgoingMail.objects.get(subject="Your log-in code").text.split("\n\n")[2].strip()
    assert client.post("/en/account/login/code/confirm/", {"code": code}).url == "/en/for-members/"
    assert EmailAddress.objects.get(user=user).verified is True


@pytest.mark.parametrize("address", ["YRA@example.org", "antras@example.org"])
def test_an_address_that_somebody_has_is_refused_in_words(desk, address):
    somebody = factories.person("yra@example.org")
    EmailAddress.objects.create(user=somebody, email="antras@example.org", verified=True)
    mistyped = User.objects.create_user("yar@example.org")
    answer = desk.post(page("user_change", mistyped.pk), person_data(mistyped, email=address))
    assert "Šiuo adresu paskyra jau sukurta." in answer.content.decode()


def test_the_coordinator_makes_nobody_staff_or_superuser_and_sets_no_password(desk, coordinator, applicant):
    grab = {"is_staff": "on", "is_superuser": "on", "password": "x", "email": "kita@example.org"}
    for user in (applicant, coordinator):
        before = (user.is_staff, user.is_superuser, user.password, user.email)
        assert desk.post(page("user_change", user.pk), person_data(user, **grab)).status_code == 302
        user.refresh_from_db()
        assert (user.is_staff, user.is_superuser, user.password, user.email) == before


def test_the_coordinator_closes_an_account_but_not_a_colleagues(desk, applicant):
    colleague = factories.person(is_staff=True)
    for user in (applicant, colleague):
        desk.post(page("user_close", user.pk))
    assert [User.objects.get(pk=user.pk).is_active for user in (applicant, colleague)] == [False, True]


def test_an_administrator_closes_a_colleagues_account_but_not_her_own(client, coordinator, superuser):
    client.force_login(superuser)
    answers = [client.post(page("user_close", user.pk)).status_code for user in (coordinator, superuser)]
    assert answers == [302, 403]


def test_saving_a_persons_form_closes_nothing(desk, applicant):
    assert desk.post(page("user_change", applicant.pk), person_data(applicant)).status_code == 302
    assert User.objects.get(pk=applicant.pk).is_active


def test_a_closed_account_is_reopened_without_its_old_sessions(desk, applicant):
    thief = browser_of(applicant)
    for step in ("user_close", "user_reopen"):
        assert page(step, applicant.pk) in desk.get(page("user_change", applicant.pk)).text
        assert desk.post(page(step, applicant.pk)).status_code == 302
    assert User.objects.get(pk=applicant.pk).is_active
    assert thief.get(reverse("my-details")).status_code == 302


def test_the_coordinator_does_not_touch_a_superusers_account(desk, superuser):
    assert desk.get(page("user_change", superuser.pk)).status_code == 200
    data = person_data(superuser, first_name="Kita")
    assert desk.post(page("user_change", superuser.pk), data).status_code == 403
    assert desk.get(page("user_anonymise", superuser.pk)).status_code == 403


def test_emails_about_applications_go_to_those_who_work_on_them(coordinator):
    factories.person("naujienos@example.org", is_staff=True, desk_areas=["news"])
    factories.submitted(factories.person())
    to = set(OutgoingMail.objects.filter(topic__startswith="application").values_list("to", flat=True))
    assert ("coordinator@example.org" in to, "naujienos@example.org" in to) == (True, False)


def test_two_coordinators_do_not_overwrite_each_other(desk, applicant):
    seen = desk.get(page("user_change", applicant.pk)).context["adminform"].form["seen"].value()
    desk.post(page("user_change", applicant.pk), person_data(applicant, first_name="Asta", seen=seen))
    answer = desk.post(page("user_change", applicant.pk), person_data(applicant, first_name="Ona", seen=seen))
    assert "Kol rašėte, šį puslapį pakeitė kitas asmuo" in answer.content.decode()
    assert User.objects.get(pk=applicant.pk).first_name == "Asta"


# Roles


def test_the_list_of_people_says_for_whom_they_act(desk, founders):
    assert f"{founders[0]} (balsuotojas)" in desk.get(f"{page('user_changelist')}?role=voter").content.decode()


def test_a_vote_is_a_founders_and_a_person_has_one(desk, founders, applicant):
    plain = factories.member("Paprastas")

    def preview(member: Member) -> str:
        typed = {"email": applicant.email, "roles": ["voter"], "_preview": ""}
        return desk.post(page("member_add_person", member.pk), typed).text

    assert 'name="previewed"' not in preview(plain)
    take_step(desk, founders[0], "add_person", email=applicant.email, roles=["voter"])
    assert "Aedilis" in preview(founders[1])
    assert [founder for founder in founders[:2] if 'name="previewed"' in preview(founder)] == []
    assert Representative.objects.filter(user=applicant).count() == 1


# A member's status


def test_a_change_of_status_says_what_it_does_and_does_it(desk, founders):
    member = founders[0]
    record_page = desk.get(page("member_overview", member.pk)).content.decode()
    address = page("member_step", member.pk, "end")
    assert address in record_page
    question = desk.get(address).content.decode()
    assert "puslapis dings iš katalogo" in question
    assert "balsuoti nebegalės" in question
    assert "Nurodykite priežastį" in desk.post(address).content.decode()
    assert desk.post(address, {"reason": "Paprašė."}).status_code == 302
    member.refresh_from_db()
    assert (member.status, founder_user_votes_for(member.voter)) == ("former", None)
    history = desk.get(page("member_overview", member.pk)).content.decode().split('id="timeline"')[1]
    assert "aktyvus → buvęs" in history
    assert "coordinator@example.org" in history
    assert "Nieko nepakeista" in desk.post(address, follow=True).content.decode()
    desk.post(page("member_step", member.pk, "readmit"), {"day": timezone.localdate()})
    assert founder_user_votes_for(member.voter) == member


def test_a_founder_that_leaves_does_not_vote_any_more(desk, coordinator, founders):
    opened = factories.voting(factories.person(), coordinator)
    desk.post(page("member_step", founders[0].pk, "end"), {"reason": "Paprašė."})
    with pytest.raises(NotEntitled):
        voting.cast_vote(opened, founders[0].voter, "for")
    later = factories.voting(factories.person(), coordinator)
    assert founders[0] not in later.ballot.entitled.all()


def test_the_coordinator_keeps_its_own_status(desk, founders):
    coordinator = founders[2]
    assert coordinator.is_coordinator is True
    desk.post(page("member_step", coordinator.pk, "end"), {"reason": "Paprašė."})
    assert Member.objects.get(pk=coordinator.pk).status == "active"
    assert desk.get(page("member_step", coordinator.pk, "pause")).status_code == 404


def test_the_status_is_not_changed_in_passing(desk):
    member = factories.member("Alfa")
    desk.post(page("member_change", member.pk), record(desk, member, status="former", name="Beta", founded=1990))
    assert list(Member.objects.values_list("status", "name", "founded")) == [("active", "Alfa", 1990)]


def test_a_code_that_another_member_has_is_refused_in_words(desk):
    factories.member("Alfa", company_code="301844044")
    other = factories.member("Beta")
    answer = desk.post(page("member_change", other.pk), record(desk, other, company_code="301844044"))
    assert "Šį įmonės kodą turi „Alfa“." in answer.content.decode()


def test_a_code_with_a_wrong_check_digit_is_refused_unless_the_member_has_it_already(desk):
    member = factories.member("Alfa", company_code="301844045")
    for code, status in (("301844045", 302), ("301844046", 200)):
        assert (
            desk.post(page("member_change", member.pk), record(desk, member, company_code=code)).status_code == status
        )


def test_a_persons_history_says_in_plain_words_where_a_change_came_from(desk):
    with pghistory.context(url="/paskyra/"):
        person = factories.person()
    assert "pirmą kartą jungiantis" in desk.get(page("user_change", person.pk)).text
    User.objects.filter(pk=person.pk).update(is_superuser=True)
    assert "Portalo administratorius" in desk.get(page("user_change", person.pk)).text


# Erasing a person


def test_a_person_is_anonymised_and_the_record_stays(desk, coordinator, founders):
    voter = founders[0].voter
    User.objects.filter(pk=voter.pk).update(first_name="Vardas", last_name="Pavardė")
    opened = factories.voting(factories.person(), coordinator)
    voting.cast_vote(opened, voter, "for")
    address = page("user_anonymise", voter.pk)
    asked = desk.get(address).content.decode()
    assert "atšaukti negalima" in asked
    assert "Juodraščiai ir prašymuose įrašyti kontaktiniai duomenys ištrinami" in asked
    assert desk.post(address).status_code == 302
    voter.refresh_from_db()
    assert (voter.email, voter.first_name, voter.last_name) == (f"person-{voter.pk}@anonymised.invalid", "", "")
    assert (voter.is_active, voter.has_usable_password()) == (False, False)
    assert Vote.objects.get().voter == voter
    assert EmailAddress.objects.filter(user=voter).count() == 0
    # This email is the call to vote.
    mails = OutgoingMail.objects.filter(to=voter.email)
    assert [(mail.text, mail.html, mail.status) for mail in mails] == [("", "", "discarded")]
    assert not mails.filter(key__contains="aedilis@").exists()
    assert desk.post(page("user_change", voter.pk), person_data(voter)).status_code == 403
    for shown in (
        page("user_changelist"),
        page("user_change", voter.pk),
        f"/admin/applications/application/{opened.pk}/change/",
    ):
        text = desk.get(shown).content.decode()
        assert f"Asmuo Nr.\N{NO-BREAK SPACE}{voter.pk} (duomenys ištrinti)" in text
        assert "anonymised.invalid" not in text


def test_an_applicant_with_an_open_application_is_not_anonymised(desk, applicant):
    opened = factories.submitted(applicant)
    address = page("user_anonymise", applicant.pk)
    desk.post(address)
    assert User.objects.get(pk=applicant.pk).email == "applicant@example.org"
    assert Application.objects.get().contact_name != ""
    joining.withdraw(opened, applicant)
    desk.post(address)
    assert User.objects.get(pk=applicant.pk).email.endswith("@anonymised.invalid")
    left = Application.objects.get()
    assert (left.status, left.contact_name, left.contact_email, left.contact_phone) == (Status.WITHDRAWN, "", "", "")


def test_an_erased_person_leaves_no_draft_no_session_and_no_name_in_the_log(
    desk, applicant, django_capture_on_commit_callbacks
):
    User.objects.filter(pk=applicant.pk).update(first_name="Žygimantė", last_name="Nepakartojama")
    draft = factories.application(applicant)
    attachment = draft.attachments.create(name="a.pdf", content_type="application/pdf", size=4)
    attachment.file.save("a.pdf", ContentFile(b"%PDF"))
    desk.post(page("user_change", applicant.pk), person_data(User.objects.get(pk=applicant.pk), language="en"))
    assert "Nepakartojama" in str(LogEntry.objects.values_list("object_repr", flat=True))
    applicant.representations.all().delete()
    elsewhere = Client()
    elsewhere.force_login(applicant)
    sessions = Session.objects.count()
    with django_capture_on_commit_callbacks(execute=True):
        desk.post(page("user_anonymise", applicant.pk))
    assert Application.objects.count() == 0
    assert not attachment.file.storage.exists(require_not_none(attachment.file.name))
    assert Session.objects.count() == sessions - 1
    written = str(list(LogEntry.objects.values_list("object_repr", "change_message")))
    for word in ("Nepakartojama", "applicant@example.org"):
        assert word not in written


def test_sessions_that_have_run_out_are_forgotten(db):
    for key, days in (("old", -1), ("new", 1)):
        Session.objects.create(session_key=key, session_data="", expire_date=timezone.now() + timedelta(days=days))
    forget_sessions()
    assert list(Session.objects.values_list("session_key", flat=True)) == ["new"]


# The export


def exported(desk, question: str = "") -> bytes:
    """Return the member list exported as machine-readable CSV. `question` is the URL's query string."""
    chosen = {"what": "members", "words": "machine", "ending": "csv"}
    return b"".join(desk.post(page("member_export") + question, chosen))


def rows(content: bytes) -> list[dict]:
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"), newline=""), delimiter=";"))


NASTY = [
    '=HYPERLINK("http://e")',
    "+1",
    "-1",
    "@SUM(A1)",
    "'=1",
    "''=2",
    "'tis",
    'a;b,c"d',
    "a|b",
    "ą\r\nč",
    "ė\nž",
    "„Šilas“ – ūkis",
]


def test_the_export_can_be_imported_again_without_a_change(desk, tmp_path):
    places = list(Municipality.objects.all())
    for number, text in enumerate(NASTY):
        member = factories.member(
            f"{text.replace(chr(10), ' ').replace(chr(13), '')} {number}",
            legal_name=text.replace("\n", ""),
            description_lt=text,
            summary_en=text,
            offers=[text.replace(",", "").replace("|", " ").split("\n")[0].strip()],
            company_code="" if number % 2 else factories.company_code(number),
            phone="+37060000001",
            website="https://e.example.org/?a=1;b",
            founded=1999,
            employees=0,
            joined_on=date(2021, 3, 5),
        )
        member.areas.set(Area.objects.all()[: number % 3])
    for place in places:
        factories.member(f"Narys {place.code}", municipality=place)
    # This member confirmed a code with a wrong check digit when it applied.
    factories.member("Patvirtintas", company_code="301844045", vat_code="LT119511516")
    before: list[dict[str, Any]] = list(map(dict, Member.objects.order_by("pk").values()))
    content = exported(desk)
    assert all(
        not value.startswith(tuple("=+-@")) for row in rows(content) for key, value in row.items() if key != "phone"
    )
    file = tmp_path / "members.csv"
    file.write_bytes(content)
    out = StringIO()
    call_command("import_members", file, stdout=out)
    assert out.getvalue().endswith(f"\n0 added, 0 updated, {len(before)} unchanged.\n")
    assert list(Member.objects.order_by("pk").values()) == before
    Member.objects.exclude(name="Patvirtintas").delete()
    call_command("import_members", file, stdout=out)
    columns = ("name", "legal_name", "description_lt", "offers", "phone", "municipality_id", "joined_on")
    assert sorted(Member.objects.values(*columns), key=itemgetter("name")) == [
        {column: row[column] for column in columns} for row in sorted(before, key=itemgetter("name"))
    ]


def test_a_list_that_is_not_filtered_offers_no_longer_one(desk):
    kept = factories.member("Alfa")
    Member.objects.filter(pk=factories.member("Alfa ir ko").pk).update(status="merged", merged_into=kept)
    lists = [desk.get(page("member_changelist"), filters).content.decode() for filters in ({}, {"q": "Alfa"})]
    assert ["Rodyti visus" in shown for shown in lists] == [False, True]


def test_dates_stand_in_the_list_by_their_figures(desk):
    factories.member("Alfa", joined_on=date(2020, 4, 27))
    assert '<td class="field-joined">2020-04-27</td>' in markup(desk.get(page("member_changelist")))


def test_the_export_holds_what_the_list_shows(desk):
    factories.member("Alfa", kind="company"), factories.member("Beta", kind="other")
    assert [row["name"] for row in rows(exported(desk, "?kind__exact=other"))] == ["Beta"]
    assert [row["name"] for row in rows(exported(desk, "?q=alf"))] == ["Alfa"]


def test_the_export_is_the_coordinators_alone(client, applicant):
    client.force_login(applicant)
    assert client.get(page("member_export")).status_code == 403


# Lists


def fill(number: int) -> None:
    place = Municipality.objects.all()[number % 60]
    member = factories.member(municipality=place)
    Representative.objects.create(member=member, user=factories.person(), role="owner")
    Post.objects.create(slug=f"p{number}", title_lt="x", body_lt="x", member=member)


def test_a_list_asks_as_many_queries_for_many_rows_as_for_one(desk):
    names = [
        "members_member",
        "members_user",
        "members_area",
        "news_post",
        "mail_outgoingmail",
    ]

    def counts() -> dict[str, int]:
        found = {}
        for name in names:
            with CaptureQueriesContext(connection) as captured:
                assert desk.get(reverse(f"admin:{name}_changelist")).status_code == 200
            found[name] = len(captured)
        return found

    fill(0)
    counts()
    one = counts()
    for number in range(1, 30):
        fill(number)
    assert counts() == one


def test_a_persons_page_asks_as_many_queries_for_many_roles_as_for_one(desk, django_assert_num_queries):
    person = factories.person()
    Representative.objects.create(member=factories.member(), user=person, role="owner")
    address = page("user_change", person.pk)
    desk.get(address)
    with CaptureQueriesContext(connection) as one:
        desk.get(address)
    for _ in range(9):
        Representative.objects.create(member=factories.member(), user=person, role="editor")
    with django_assert_num_queries(len(one)):
        shown = markup(desk.get(address))
    assert shown.count('#people"') == 10


@pytest.mark.parametrize("name", ["member", "user"])
def test_nothing_english_is_left_on_the_registers_pages(desk, founders, name):
    import re

    first = {"member": founders[0], "user": founders[0].voter}[name]
    addresses = {page(f"{name}_changelist"), page(f"{name}_change", first.pk), Subject(type(first), first.pk).url}
    for address in addresses:
        text = re.sub(r"<script.*?</script>|<style.*?</style>|<[^>]+>", " ", markup(desk.get(address)), flags=re.S)
        found = re.findall(r"\b(?:Add|Change|Delete|Save|View|History|Search|Member|Person|Select|and|the|of)\b", text)
        assert found == []


REFUSALS = {
    "person": "Šiuo adresu paskyra jau sukurta.",
    "company code": "Šį įmonės kodą turi „Alfa“.",
}


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("what", REFUSALS)
def test_two_who_save_the_same_thing_at_once_are_both_answered(what, coordinator, transactional_db):
    """The second request gets a validation error about the duplicate instead of a database error."""
    forms = []
    for name in ("Alfa", "Beta"):
        desk = Client()
        desk.force_login(coordinator)
        if what == "person":
            mistyped = User.objects.create_user(f"{name.lower()}@example.org")
            path = page("user_change", mistyped.pk)
            data = person_data(mistyped, email="nauja@example.org")
        else:
            path = f"/admin/members/member/{factories.member(name).pk}/change/"
            form = desk.get(path).context["adminform"].form
            data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
            data |= {"company_code": "301844044"}
        forms.append((desk, path, data))
    answers = []

    def save(number: int) -> None:
        desk, path, data = forms[number]
        answers.append(desk.post(path, data))

    after(lambda: save(0), lambda: save(1))
    assert [answer.status_code for answer in answers] == [302, 200]
    refusals: list[Any] = list(answers[1].context["adminform"].form.errors.values())
    assert refusals == [[REFUSALS[what]]]
