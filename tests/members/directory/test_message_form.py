"""Tests of sending a message to a member through the portal."""

import re
from datetime import timedelta
from uuid import uuid4

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.identity.models import Identity
from cluster_portal.mail.delivery import deliver_due
from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.directory import message_form
from members.models import Member, ReceivedMessage, Representative, Tag, User
from tests.support import factories, longest_values
from tests.support.clients import log_in
from tests.support.mail.sink import mail_server
from tests.support.mail.waiting import waiting
from tests.support.markup import markup
from tests.support.members.accounts import code_for

pytestmark = pytest.mark.django_db
WRITE = "/nariai/alfa/rasyti/"
ASK = "/apie/rasyti/"


@pytest.fixture
def member():
    """Return Alfa, which has a Lithuanian-speaking owner, an English-speaking editor and a voter.

    The voter must not receive messages to Alfa.
    """
    alfa = factories.member("Alfa", offers=["LED", "optika"], seeks=["plienas"], is_founder=True)
    for role, language in (("owner", "lt"), ("editor", "en"), ("voter", "lt")):
        person = factories.person(f"{role}@example.org", language=language)
        Representative.objects.create(member=alfa, user=person, role=role)
    # Alfa's voter owns another member.
    Representative.objects.create(member=factories.member("Kita"), user=person, role="owner")
    return alfa


@pytest.fixture
def writer():
    """Return a user whose account is 30 days old and who represents no member."""
    person = factories.person("ona@example.org", first_name="Ona", last_name="Onaitė")
    User.objects.filter(pk=person.pk).update(date_joined=timezone.now() - timedelta(days=30))
    return person


def typed(**fields):
    return {"subject": "Lęšiai", "text": "Ar turite lęšių?\nhttps://example.org/lesiai", "occasion": uuid4(), **fields}


def mails() -> dict[str, OutgoingMail]:
    return {mail.to: mail for mail in OutgoingMail.objects.all()}


def readers() -> set[str]:
    """Return the recipients of the messages, excluding the copies for senders."""
    return {mail.to for mail in OutgoingMail.objects.exclude(topic="")}


def test_a_message_goes_to_those_who_keep_the_page_in_their_languages_and_answers_go_to_its_author(
    client, member, writer
):
    page = log_in(client, writer).post(WRITE, typed(), follow=True)
    assert (page.redirect_chain, "Žinutė išsiųsta" in markup(page)) == ([("/nariai/alfa/", 302)], True)
    sent = mails()
    copy = sent.pop("ona@example.org")
    assert (copy.full_subject, "> Ar turite lęšių?" in copy.text) == ("Jūsų žinutės kopija: Lęšiai", True)
    assert set(sent) == {"owner@example.org", "editor@example.org"}
    words = {to: message_bytes(mail).decode() for to, mail in sent.items()}
    assert all("Reply-To: ona@example.org" in letter for letter in words.values())
    assert (sent["owner@example.org"].full_subject, sent["editor@example.org"].full_subject) == (
        "Nauja užklausa: Lęšiai",
        "New enquiry: Lęšiai",
    )
    text = sent["editor@example.org"].text
    assert "Ona Onaitė (ona@example.org) has written to “Alfa”" in text
    assert "> Ar turite lęšių?\n> https://example.org/lesiai" in text
    assert "forward this email to the coordinator: " in text
    assert "on behalf of" not in text


def test_neither_the_text_nor_to_whom_somebody_wrote_is_kept_once_it_is_sent(client, member, writer, settings):
    settings.DEMO = False  # Demo mode would keep the content of all emails.
    log_in(client, writer).post(WRITE, typed())
    with mail_server(settings):
        assert deliver_due() == 3
    assert Content.objects.count() == 0
    assert {mail.subject for mail in OutgoingMail.objects.all()} == {
        "Nauja užklausa",
        "New enquiry",
        "Jūsų žinutės kopija",
    }
    kept = str([*OutgoingMail.objects.values(), *ReceivedMessage.objects.values()])
    assert [word for word in ("Lęšiai", "lęšių") if word in kept] == []
    assert OutgoingMail.objects.get(to="ona@example.org").topic == ""
    assert ReceivedMessage.objects.get().member == member


def test_a_second_click_sends_nothing_and_a_corrected_text_is_another_message(client, member, writer):
    once = typed()
    log_in(client, writer)
    for form in (once, once, {**once, "text": "Kitas tekstas"}):
        assert client.post(WRITE, form).status_code == 302
    assert (ReceivedMessage.objects.count(), OutgoingMail.objects.count()) == (2, 6)


def test_the_message_says_for_which_member_it_is_written(client, member, writer):
    beta = factories.member("Beta")
    Representative.objects.create(member=beta, user=writer, role="editor")
    assert "Rašote organizacijos „Beta“ vardu." in log_in(client, writer).get(WRITE).content.decode()
    client.post(WRITE, typed())
    assert "Rašoma organizacijos „Beta“ vardu." in mails()["owner@example.org"].text
    gama = factories.member("Gama")
    Representative.objects.create(member=gama, user=writer, role="owner")
    assert client.post(WRITE, typed()).context["form"].errors["sender"] == [
        "Pasirinkite, kurios organizacijos vardu rašote."
    ]
    assert client.post(WRITE, typed(sender=member.pk)).status_code == 422  # The writer does not represent this member.
    OutgoingMail.objects.all().delete()
    client.post(WRITE, typed(sender=gama.pk))
    assert "Rašoma organizacijos „Gama“ vardu." in mails()["owner@example.org"].text


@pytest.mark.parametrize(
    ("query", "subject"),
    [
        ("?offers=LED", "Jūsų siūlomi dalykai, kurių ieškome: LED"),
        ("?seeks=plienas", "Galime pasiūlyti: plienas"),
        ("?offers=LED&offers=optika", "Jūsų siūlomi dalykai, kurių ieškome: LED, optika"),
        ("?offers=plienas", ""),
        ("?offers=Pinigai+u%C5%BE+dyk%C4%85", ""),
    ],
)
def test_the_subject_of_a_match_names_only_what_the_member_offers_or_seeks(client, member, writer, query, subject):
    assert log_in(client, writer).get(WRITE + query).context["form"]["subject"].value() == subject


def links(page) -> list[str]:
    return re.findall(r'href="([^"]+/(?:rasyti|write)/[^"]*)"', page.content.decode())


def test_matches_and_pages_lead_to_the_message_and_not_where_it_is_switched_off(client, member):
    beta = factories.member("Beta", seeks=["LED"])
    assert links(client.get("/nariai/?view=matches")) == [
        "/nariai/alfa/rasyti/?offers=LED",
        "/nariai/beta/rasyti/?seeks=LED",
    ]
    assert links(client.get("/nariai/alfa/")) == [WRITE, "/nariai/beta/rasyti/?seeks=LED"]
    Tag.objects.get(name_lt="LED").rename("LED", "LED lamps")
    assert links(client.get("/en/members/beta/"))[1] == "/en/members/alfa/write/?offers=LED"
    Member.objects.filter(pk=beta.pk).update(takes_messages=False)
    assert links(client.get("/nariai/?view=matches")) == ["/nariai/alfa/rasyti/?offers=LED"]
    assert (links(client.get("/nariai/alfa/")), links(client.get("/nariai/beta/"))) == (
        [WRITE],
        ["/nariai/alfa/rasyti/?offers=LED"],
    )


def test_who_keeps_the_page_switches_it_off_and_what_was_being_typed_is_given_back(client, member, writer):
    page = "/mano-organizacija/alfa/"
    owner = User.objects.get(email="owner@example.org")
    form = log_in(client, owner).get(page).context["form"]
    sent = {name: form[name].value() for name in form.fields if form[name].value() not in (None, "")}
    assert sent.pop("takes_messages") is True
    assert client.post(page, sent).status_code == 302
    assert Member.objects.get(pk=member.pk).takes_messages is False
    answer = log_in(client, writer).post(WRITE, typed())
    assert (answer.status_code, "Ar turite lęšių?" in answer.content.decode()) == (410, True)
    assert ReceivedMessage.objects.count() == 0
    assert client.get(WRITE).status_code == 410


@pytest.mark.parametrize(
    ("language", "why", "for_members"),
    [
        ("lt", "gavote, nes per portalą nepavyksta pasiekti", "persiųskite|Mano organizacija|Jūsų organizacijai"),
        ("en", "because nobody at this organisation can be reached", "forward this|My organisation|your organisation"),
    ],
)
@pytest.mark.parametrize("leaves_later", [False, True])
def test_the_coordinator_is_told_why_she_got_a_members_message(
    client, writer, coordinator, language, why, for_members, leaves_later
):
    alfa = factories.member("Alfa", email="", contact_email="")
    if leaves_later:
        Representative.objects.create(member=alfa, user=factories.person("jonas@example.org"), role="owner")
    User.objects.update(language=language)
    log_in(client, writer).post(WRITE, typed())
    alfa.representatives.all().delete()
    check_unsent_emails()
    mail = mails()[coordinator.email]
    for body in (mail.text, mail.html):
        assert why in body
        assert re.findall(for_members, body) == []


def test_a_member_without_people_gets_it_at_its_contact_address_or_from_the_coordinator(client, writer, coordinator):
    alfa = factories.member("Alfa", email="info@alfa.lt", contact_email="kontaktai@alfa.lt")
    log_in(client, writer).post(WRITE, typed())
    Member.objects.filter(pk=alfa.pk).update(contact_email="")
    client.post(WRITE, typed())
    assert readers() == {"kontaktai@alfa.lt", "info@alfa.lt"}
    Member.objects.filter(pk=alfa.pk).update(email="")
    client.post(WRITE, typed())
    assert "Prašome ją perduoti" in mails()["coordinator@example.org"].text
    OutgoingMail.objects.all().delete()
    Representative.objects.create(member=alfa, user=factories.person("balsas@example.org"), role="voter")
    client.post(WRITE, typed())
    assert readers() == {"balsas@example.org"}
    assert "Prašome ją perduoti" not in mails()["balsas@example.org"].text
    BadAddress.objects.create(address="balsas@example.org", answer="550")
    assert "koordinatorius perduos" in client.get(WRITE).content.decode()
    Member.objects.filter(pk=alfa.pk).update(email="info@alfa.lt", status="suspended")
    answer = client.get(WRITE)
    assert (answer.status_code, "Alfa" in answer.content.decode()) == (410, False)


def test_who_writes_too_much_is_told_so_and_keeps_the_text(client, member, writer):
    log_in(client, writer)
    for _number in range(message_form.DAILY_MESSAGES_PER_AUTHOR):
        assert client.post(WRITE, typed()).status_code == 302
    answer = client.post(WRITE, typed())
    assert (answer.status_code, "Ar turite lęšių?" in answer.content.decode()) == (422, True)
    assert ReceivedMessage.objects.count() == message_form.DAILY_MESSAGES_PER_AUTHOR


def test_new_accounts_write_together_from_one_client_not_much_more_than_one(client, member, monkeypatch):
    monkeypatch.setattr(message_form, "DAILY_MESSAGES_PER_AUTHOR", 3)
    monkeypatch.setattr(message_form, "DAILY_NEWCOMER_MESSAGES_PER_CLIENT", 6)
    answers = []
    for _person in range(3):
        log_in(client, factories.person())
        answers += [client.post(WRITE, typed()).status_code for _number in range(4)]
    assert answers == [302, 302, 302, 422, 302, 302, 302, 422, 422, 422, 422, 422]


def test_strangers_keep_no_member_from_writing(client, member, writer, monkeypatch):
    monkeypatch.setattr(message_form, "DAILY_MESSAGES_TO_MEMBER", 1)
    log_in(client, writer)
    assert [client.post(WRITE, typed()).status_code for _number in range(2)] == [302, 422]
    Representative.objects.create(member=factories.member("Beta"), user=writer, role="owner")
    assert client.post(WRITE, typed()).status_code == 302


def test_who_is_not_logged_in_writes_first_and_then_confirms_the_address(client, member):
    form = typed(name="Jonas\nJonaitis", email="Jonas@example.org")
    asked = client.post(f"{WRITE}?offers=LED", form)
    assert asked.url == f"{WRITE}?offers=LED"
    for _time in range(2):  # The draft is still there when the writer returns from reading the email.
        page = client.get(WRITE)
        assert (page.context["form"].asks_code, page.context["form"]["text"].value()) == (True, form["text"])
    assert list(mails()) == ["jonas@example.org"]
    code = code_for("jonas@example.org")
    # The typed name is left out, so that it cannot be used to send text to strangers.
    assert "Jonaitis" not in mails()["jonas@example.org"].text
    assert client.post(WRITE, form).url == WRITE  # A second click does not send a second code.
    assert [client.post(WRITE, {**form, "code": wrong}).status_code for wrong in ("", "AAA-AAA")] == [422, 422]
    assert (OutgoingMail.objects.count(), ReceivedMessage.objects.count()) == (1, 0)
    assert client.post(WRITE, {**form, "code": "", "resend": ""}).url == WRITE
    assert OutgoingMail.objects.count() == 2
    for _click in range(2):
        assert client.post(WRITE, {**form, "code": code.lower()}).url == "/nariai/alfa/"
    assert client.get(WRITE).context["form"]["text"].value() is None
    assert "Jonas Jonaitis (jonas@example.org) has written to “Alfa”" in mails()["editor@example.org"].text
    assert message_bytes(mails()["owner@example.org"]).decode().count("Reply-To: jonas@example.org") == 1
    assert (OutgoingMail.objects.count(), User.objects.filter(email="jonas@example.org").exists()) == (5, False)


def test_who_was_logged_out_while_writing_goes_on_after_the_log_in(client, member, writer):
    sender = factories.member("Beta")
    for organisation in (sender, factories.member("Gama")):
        Representative.objects.create(member=organisation, user=writer, role="owner")
    answer = client.post(WRITE, typed(person=writer.pk, sender=sender.pk, subject=""))
    assert (answer.status_code, answer.url.partition("?")[2]) == (302, f"next={WRITE}")
    page = log_in(client, writer).get(WRITE)
    form = page.context["form"]
    assert (page.status_code, form["sender"].value(), "Ar turite lęšių?" in form["text"].value()) == (
        200,
        str(sender.pk),
        True,
    )


def test_what_a_stranger_wrote_is_not_shown_to_who_logs_in_next(client, member, writer):
    client.post(WRITE, typed(name="Jonas", email="jonas@example.org"))
    assert log_in(client, writer).get(WRITE).context["form"]["text"].value() is None


def test_a_code_can_be_guessed_a_few_times_and_strangers_get_few(client, member, monkeypatch):
    monkeypatch.setattr(message_form, "DAILY_MESSAGES_PER_AUTHOR", 3)
    form = typed(name="Jonas", email="jonas@example.org")
    client.post(WRITE, form)
    code = code_for("jonas@example.org")
    for _guess in range(message_form.CODE_ATTEMPTS_MAX):
        client.post(WRITE, {**form, "code": "AAA-AAA"})
    assert client.post(WRITE, {**form, "code": code}).status_code == 422
    answers = [client.post(WRITE, typed(name="Jonas", email="jonas@example.org")).status_code for _more in range(3)]
    assert (answers, OutgoingMail.objects.count(), ReceivedMessage.objects.count()) == ([302, 302, 422], 3, 0)


def test_how_many_came_is_seen_by_its_people_and_in_the_reports(client, member, writer, coordinator):
    owner = User.objects.get(email="owner@example.org")
    for days in (0, 0, 400):
        ReceivedMessage.objects.create(pk=uuid4(), member=member, day=timezone.localdate() - timedelta(days=days))
    assert "gavo 2 žinutes" in markup(log_in(client, owner).get("/mano-organizacija/alfa/"))
    report = markup(log_in(client, coordinator).get(reverse("admin:report-year"), {"year": timezone.localdate().year}))
    assert re.search(r"Žinutės per portalą.*?>2<", report, re.DOTALL)


def test_an_address_that_is_too_long_for_the_outbox_is_refused(client, member):
    response = client.post(WRITE, typed(name="Ona", email=longest_values.email("ona", 255)))
    assert list(response.context["form"].errors) == ["email"]


@pytest.mark.parametrize("has_coordinating_member", [True, False])
@pytest.mark.parametrize("office", ["biuras@example.org", ""])
def test_a_visitors_question_reaches_the_office_once(
    client, member, coordinator, monkeypatch, office, has_coordinating_member
):
    Identity.objects.update(contact_email=office)
    Member.objects.filter(pk=member.pk).update(is_coordinator=has_coordinating_member)
    monkeypatch.setattr(message_form, "DAILY_MESSAGES_TO_MEMBER", 1)
    assert f"{ASK}?q=zeppelins" in client.get("/nariai/?q=zeppelins").text
    assert "zeppelins" in client.get(f"{ASK}?q=zeppelins").context["form"]["subject"].value()
    form = typed(name="Jonas", email="jonas@example.org")
    client.post(ASK, form)
    assert readers() == set()
    form["code"] = code_for("jonas@example.org")
    for _click in range(2):
        assert client.post(ASK, form).url == "/"
    assert client.post(ASK, {**form, "text": "Dar vienas klausimas"}).status_code == 422
    question = OutgoingMail.objects.get(topic="coordinator")
    assert (question.to, question.content.reply_to) == (office or coordinator.email, "jonas@example.org")
    assert "> Ar turite lęšių?" in question.text
    assert Identity.objects.get().name_lt in OutgoingMail.objects.get(kind="message_copy").text


def test_a_question_that_bounces_at_the_office_goes_to_the_staff(client, writer, coordinator):
    Identity.objects.update(contact_email="biuras@example.org")
    log_in(client, writer).post(ASK, typed())
    assert waiting(topic="coordinator") == ["biuras"]
    OutgoingMail.objects.filter(topic="coordinator").update(status="failed")
    BadAddress.objects.create(address="biuras@example.org")
    assert waiting(topic="coordinator") == ["coordinator"]
    assert "> Ar turite lęšių?" in mails()[coordinator.email].text


def test_a_question_that_would_reach_nobody_is_refused_and_kept(client, writer):
    Identity.objects.update(contact_email="")
    page = log_in(client, writer).post(ASK, typed())
    assert (page.status_code, "Ar turite lęšių?" in page.text, mails()) == (410, True, {})


@pytest.mark.parametrize(("path", "to"), [(WRITE, "owner@example.org"), (ASK, "biuras@example.org")])
def test_an_outsider_may_name_a_company_which_the_email_does_not_vouch_for(client, member, path, to):
    Identity.objects.update(contact_email="biuras@example.org")
    form = typed(name="Jonas", email="jonas@example.org", company="Kita &\nKo")
    assert "Kita &amp;" in client.post(path, form, follow=True).text
    client.post(path, {**form, "code": code_for("jonas@example.org")})
    assert "Siuntėjo nurodyta įmonė: Kita & Ko" in mails()[to].text


def test_a_representative_is_not_asked_for_a_company_and_is_told_how_to_send_drawings(client, member):
    page = log_in(client, User.objects.get(email="voter@example.org")).get(WRITE).text
    assert 'name="company"' not in page
    assert "brėžinių" in page
