"""Tests of the coordinator's mailings to members: recipients, language, confirmation and sending only once."""

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from lxml import html

from cluster_portal.mail import outbox
from cluster_portal.mail.models import Content, MailFile, OutgoingMail, Subscription
from members.desk.merging import merge_members
from members.models import Mailing, Member, Representative, User
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db
TYPED = {
    "subject_lt": "Logotipai",
    "text_lt": "Įkelkite logotipą.\n\n[Įkelti](https://example.org/a)",
}


def owner(address: str, *members: Member, **fields) -> User:
    person = factories.person(address, **fields)
    for member in members:
        Representative.objects.create(member=member, user=person, role="owner")
    return person


def write(desk, members: list[Member], **typed) -> str:
    """Select the members in the admin list, save a mailing to them, and return the URL of its send page."""
    chosen = {"action": "write", "_selected_action": [member.pk for member in members]}
    page = desk.post(reverse("admin:members_member_changelist"), chosen).url
    return desk.post(page, {**TYPED, **typed}).url


def send(desk, page: str):
    """Open the send page and submit it."""
    return desk.post(page, {"send": desk.get(page).context["seen"]}, follow=True)


def sent() -> dict[str, str]:
    """Map each recipient of a mailing to the subject of their email."""
    return dict(OutgoingMail.objects.filter(topic__startswith="mailing:").values_list("to", "subject"))


def left_out(page) -> list[list[str]]:
    return [[member.name for member in members] for members in page.context["readers"].reach.left_out.values()]


def test_it_reaches_the_chosen_once_each_and_says_which_members_it_does_not(desk):
    alfa, beta, gama, delta = (factories.member(name) for name in ("Alfa", "Beta", "Gama", "Delta"))
    owner("du@example.org", alfa, beta)
    owner("ne@example.org", gama)
    owner("kitas@example.org", delta)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    page = write(desk, [alfa, beta, gama, factories.member("Vieniša")])
    shown = desk.get(page)
    [(_edition, letter)] = shown.context["letters"]
    assert [to.email for to in letter.recipients] == ["du@example.org"]
    assert left_out(shown) == [["Gama"], ["Vieniša"]]
    assert "Laiškas pasieks 2 iš 4 narių" in shown.content.decode()
    assert not sent()
    send(desk, page)
    assert sent() == {"du@example.org": "Logotipai"}
    mail = OutgoingMail.objects.get(topic__startswith="mailing:")
    assert 'href="https://example.org/a"' in mail.html
    assert mail.leave_url in mail.text
    again = desk.post(page, {"send": ""}, follow=True).content.decode()
    assert "šis laiškas jau buvo išsiųstas" in again
    assert f"/admin/mail/outgoingmail/{mail.pk}/change/" in again
    assert len(sent()) == 1


def test_what_nobody_can_refuse_says_why_and_reaches_those_who_refuse_the_rest(desk):
    alfa = factories.member()
    owner("ne@example.org", alfa)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    send(desk, write(desk, [alfa], duty="to reikalauja įstatai"))
    assert "to reikalauja įstatai" in OutgoingMail.objects.get(to="ne@example.org", topic__startswith="mailing:").text


def test_one_person_of_each_member_gets_it_the_main_representative_first(desk):
    alfa, beta, gama, delta = (factories.member(name) for name in ("Alfa", "Beta", "Gama", "Delta"))
    for address, member, role in (
        ("redaktore@example.org", alfa, "editor"),
        ("alfa@example.org", alfa, "owner"),
        ("beta@example.org", beta, "editor"),
        ("ne@example.org", gama, "owner"),
        ("gama@example.org", gama, "editor"),
    ):
        Representative.objects.create(member=member, user=factories.person(address), role=role)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    Member.objects.filter(pk=delta.pk).update(contact_email="delta@example.org")
    send(desk, desk.post(reverse("admin:members_mailing_add"), TYPED).url)
    assert set(sent()) == {f"{name}@example.org" for name in ("alfa", "beta", "gama", "delta")}
    OutgoingMail.objects.all().delete()
    send(desk, write(desk, [alfa, delta], roles=["editor", "owner"]))
    assert set(sent()) == {"alfa@example.org", "redaktore@example.org"}


def test_whoever_reads_the_other_language_gets_the_text_that_there_is_unless_it_is_said(desk):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    owner("lt@example.org", alfa)
    owner("en@example.org", beta, language="en")
    page = write(desk, [alfa, beta], untranslated="nothing")
    assert left_out(desk.get(page)) == [["Beta"]]
    send(desk, write(desk, [alfa, beta]))
    assert sent() == {"lt@example.org": "Logotipai", "en@example.org": "Logotipai"}
    send(desk, write(desk, [beta], subject_en="Logos", text_en="Please upload yours."))
    assert "Logos" in OutgoingMail.objects.filter(to="en@example.org").values_list("subject", flat=True)


def test_a_test_reaches_only_its_writer(desk, coordinator):
    alfa = factories.member()
    owner("a@example.org", alfa)
    page = write(desk, [alfa])
    desk.post(page, {"test": ""})
    desk.post(page, {"test": ""})
    assert [*OutgoingMail.objects.filter(topic__startswith="mailing:").values_list("to", flat=True)] == [
        coordinator.email
    ] * 2
    assert Mailing.objects.get().sent_at is None


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ({"subject_lt": "", "text_lt": ""}, "Parašykite tekstą bent viena kalba."),
        ({"subject_lt": ""}, "Laiškui reikia ir temos, ir teksto."),
        ({"text_lt": "Sveiki, {vardas}!"}, "{vardas}"),
        ({"text_lt": "[Čia](javascript:alert)"}, "neveda"),
    ],
)
def test_what_cannot_be_sent_is_refused_and_kept(desk, typed, words):
    page = desk.post(reverse("admin:members_mailing_add"), {**TYPED, **typed}).content.decode()
    assert words in page
    assert typed.get("text_lt", "Įkelkite logotipą.") in page
    assert not Mailing.objects.exists()


def test_a_new_one_goes_to_all_members_and_to_no_former_one(desk):
    owner("a@example.org", factories.member())
    owner("b@example.org", factories.member(status="former"))
    send(desk, desk.post(reverse("admin:members_mailing_add"), TYPED).url)
    assert set(sent()) == {"a@example.org"}


def test_the_lists_one_button_writes_to_the_ticked_members_or_else_to_all_that_are_listed(desk):
    alfa, beta, _other = (factories.member(name) for name in ("Medis Alfa", "Medis Beta", "Gama"))
    listing = reverse("admin:members_member_changelist") + "?q=medis"
    page = desk.get(listing).text
    assert page.count("Rašyti šiems nariams") == 1
    assert reverse("admin:members_mailing_add") + "?q=" not in page
    for ticked, reached in (([beta.pk], [beta]), ([], [alfa, beta])):
        page = desk.post(listing, {"action": ["", "write"], "index": 1, "_selected_action": ticked}, follow=True)
        assert list(page.context["members"]) == reached


def test_it_is_begun_from_a_filtered_list_and_reaches_those_in_it(desk):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta", summary_en="Beta")
    _gone = factories.member("Gama")
    for member in (alfa, beta):
        Member.objects.filter(pk=member.pk).update(summary_lt="Narys")
    Member.objects.filter(name="Gama").update(summary_lt="Narys", status="former")
    add = reverse("admin:members_mailing_add")
    reached = {
        "?lacks=english": ["Alfa"],
        "": ["Alfa", "Beta"],
        "?lacks=english&status__exact=former": ["Gama"],
        "?x=1": [],
    }
    for question, names in reached.items():
        assert [member.name for member in desk.get(add + question).context["members"]] == names
        desk.post(add + question, TYPED)
        assert [member.name for member in Mailing.objects.first().members.all()] == names


def test_what_one_writes_while_another_sends_is_kept_as_a_draft(desk):
    owner("a@example.org", factories.member("Alfa"))
    sending = desk.post(reverse("admin:members_mailing_add"), TYPED).url
    send(desk, sending)
    answer = desk.post(sending.replace("send", "change"), {**TYPED, "text_lt": "Geresnis tekstas"}, follow=True)
    assert "įrašytas kaip naujas juodraštis" in answer.content.decode()
    draft, sent_one = Mailing.objects.all()
    assert (draft.text_lt, draft.sent_at, draft.members.get().name) == ("Geresnis tekstas", None, "Alfa")
    assert sent_one.text_lt == TYPED["text_lt"]


def test_a_draft_that_was_removed_meanwhile_is_not_sent(desk):
    page = desk.post(reverse("admin:members_mailing_add"), TYPED).url
    Mailing.objects.all().delete()
    assert desk.post(page, {"send": ""}).status_code == 404


def test_what_another_changes_after_the_preview_is_not_sent_unseen(desk):
    alfa = factories.member("Alfa")
    owner("a@example.org", alfa)
    page = write(desk, [alfa])
    seen = desk.get(page).context["seen"]
    Mailing.objects.update(text_lt="Pusė minties")
    assert "Nieko neišsiųsta" in desk.post(page, {"send": seen}, follow=True).content.decode()
    assert not sent()
    seen = desk.get(page).context["seen"]
    Representative.objects.update(user=factories.person("b@example.org"))
    desk.post(page, {"send": seen})
    assert not sent()
    send(desk, page)
    assert set(sent()) == {"b@example.org"}


@pytest.mark.parametrize("kind", ["end", "suspend"])
def test_who_leaves_after_being_chosen_gets_nothing_and_is_named(desk, kind):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    old = factories.member("Sena", status="former")
    for member in (alfa, beta, old):
        owner(f"{member.name.lower()}@example.org", member)
    page = write(desk, [alfa, beta, old])
    apply_step_by_kind(beta, kind, reason="Paprašė.")
    assert left_out(desk.get(page)) == [["Beta"]]
    send(desk, page)
    assert set(sent()) == {"alfa@example.org", "sena@example.org"}


def pdf(name: str, size: int = 20) -> SimpleUploadedFile:
    return SimpleUploadedFile(name, f"%PDF-1.4 {name} %%EOF".encode().ljust(size))


def test_it_is_written_to_one_member_whatever_its_status(desk):
    former = factories.member("Alfa", status="former")
    owner("a@example.org", former)
    owner("b@example.org", factories.member("Beta"))
    add = reverse("admin:members_mailing_add")
    send(desk, desk.post(f"{add}?member={former.pk}", TYPED).url)
    assert set(sent()) == {"a@example.org"}
    assert "· Alfa · 1 gavėjas" in " ".join(desk.get(reverse("admin:members_mailing_changelist")).text.split())
    assert desk.get(f"{add}?member=x").context["member_count"] == 0


def test_files_are_stored_once_and_go_with_the_test_and_with_every_email(desk):
    alfa = factories.member("Alfa")
    owner("a@example.org", alfa)
    owner("b@example.org", alfa, language="en")
    page = write(desk, [alfa], roles=["owner"], subject_en="Logos", text_en="Yours.", new_files=[pdf("Įstatai.pdf")])
    desk.post(page, {"test": ""})
    send(desk, page)
    file = MailFile.objects.get()
    assert [mail.files for mail in OutgoingMail.objects.filter(topic__startswith="mailing:")] == 4 * [[file]]
    url = page.replace("send/", f"file/{file.pk}/")
    assert url in desk.get(page).text
    assert "Įstatai".encode() in desk.get(url).getvalue()


def test_a_sent_email_says_when_its_files_go_and_later_that_they_have_gone(desk, coordinator, clock):
    alfa = factories.member("Alfa")
    owner("a@example.org", alfa)
    clock.set(2027, 3, 1, hour=12)
    desk.force_login(coordinator)
    page = write(desk, [alfa], new_files=[pdf("Darbotvarkė.pdf")])
    shown = " ".join(markup(send(desk, page)).split())
    assert "Priedai saugomi iki 2027 m. rugpjūčio 28 d. Kad jie išliktų, pridėkite juos prie nariams skirto" in shown
    assert "jie ištrinti" not in shown

    clock.move(days=181)
    OutgoingMail.objects.update(status="sent", sent_at=Now())
    Content.objects.update(created_at=Now() - timedelta(days=181))
    outbox.delete_old_email_bodies(timedelta(days=180))
    desk.force_login(coordinator)
    shown = markup(desk.get(page))
    assert "Darbotvarkė.pdf" not in shown
    assert "Jei šis laiškas turėjo priedų, jie ištrinti" in shown
    assert "Įkelkite logotipą." in shown


def test_files_that_are_too_large_together_are_refused_and_kept_until_one_is_left_out(desk, settings):
    settings.ATTACHMENT_MAX_BYTES = 1000
    change = write(desk, [factories.member()], new_files=[pdf("a.pdf", 400)]).replace("send", "change")
    refused = desk.post(change, {**TYPED, "new_files": [pdf("b.pdf", 400), pdf("c.pdf", 400)]})
    assert list(refused.context["form"].errors) == ["new_files"]
    kept = html.fromstring(refused.text).xpath("//input[@name='new_files-kept']/@value")
    desk.post(change, {**TYPED, "new_files-kept": kept, "new_files-dropped": kept[0]})
    assert [file.name for file in Mailing.objects.get().files.all()] == ["a.pdf", "c.pdf"]


def test_a_form_that_is_submitted_twice_attaches_its_file_once(desk):
    change = write(desk, [factories.member()], new_files=[pdf("a.pdf", 30)]).replace("send", "change")
    for _time in range(2):
        desk.post(change, {**TYPED, "new_files": [pdf("a.pdf", 40)]})
    assert [file.size for file in MailFile.objects.all()] == [30, 40]


@pytest.mark.parametrize("url", ["mailto:ona@example.org", "http://example.org/a"])
def test_the_text_may_have_every_link_that_the_editor_accepts(desk, url):
    alfa = factories.member()
    owner("a@example.org", alfa)
    send(desk, write(desk, [alfa], text_lt=f"Rašykite [Onai]({url})."))
    assert f'href="{url}"' in Mailing.objects.get().mails().get().html


def test_a_draft_keeps_its_files_until_they_or_it_are_removed(desk):
    alfa = factories.member()
    owner("a@example.org", alfa)
    page = write(desk, [alfa], new_files=[pdf("a.pdf"), pdf("b.pdf")])
    outbox.delete_old_email_bodies(timedelta())
    first, second = MailFile.objects.all()
    seen = desk.get(page).context["seen"]
    desk.post(page.replace("send", "change"), {**TYPED, "removed_files": [first.pk]})
    assert list(MailFile.objects.all()) == [second]
    assert "Nieko neišsiųsta" in desk.post(page, {"send": seen}, follow=True).text
    desk.post(page.replace("send", "delete"), {"post": "yes"})
    assert (Mailing.objects.count(), MailFile.objects.count()) == (0, 0)


def test_the_page_of_a_sent_email_says_who_did_not_get_it_and_why(desk):
    owner("a@example.org", factories.member())
    page = desk.post(reverse("admin:members_mailing_add"), TYPED).url
    send(desk, page)
    Mailing.objects.get().mails().update(status="failed", error="552 too big")
    shown = desk.get(page)
    assert [words in shown.text for words in ("Nepristatyta: 1", "a@example.org", "552 too big")] == [True] * 3
    desk.post(reverse("admin:mail_outgoingmail_resend"), {**filled_in(shown, "mails"), "confirmed": ""})
    assert Mailing.objects.get().mails().get().status == "queued"


def test_a_missed_member_stays_chosen_and_is_named_but_its_timeline_lacks_the_email(desk):
    def has_email(member: Member) -> bool:
        return page in desk.get(reverse("admin:members_member_overview", args=[member.pk])).text

    alfa, beta = factories.member("Alfa"), factories.member("Beta")
    owner("a@example.org", alfa)
    page = write(desk, [alfa, beta], roles=["owner"])
    send(desk, page)
    assert set(Mailing.objects.get().members.all()) == {alfa, beta}
    assert html.fromstring(desk.get(page).text).xpath("//*[@class='left-out']/a/text()") == ["Beta"]
    assert (has_email(alfa), has_email(beta)) == (True, False)
    merge_members(beta, alfa, {}, Mailing.objects.get().author)
    assert has_email(beta)


def test_the_list_takes_as_many_queries_for_many_emails_as_for_one(desk):
    def queries() -> int:
        send(desk, write(desk, [alfa], new_files=[pdf("a.pdf")]))
        with CaptureQueriesContext(connection) as captured:
            desk.get(reverse("admin:members_mailing_changelist"))
        return len(captured)

    alfa = factories.member()
    owner("a@example.org", alfa)
    assert queries() == queries()
