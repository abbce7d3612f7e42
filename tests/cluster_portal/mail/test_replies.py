"""Tests of where replies go, and of what emails say about replying."""

import re
from email import message_from_bytes
from secrets import token_urlsafe

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import override

from applications.questions.emails import TEMPLATE_PREFIX
from applications.questions.workflow import cancel_question
from cluster_portal.identity.models import Identity
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import Content, OutgoingMail, Wording
from cluster_portal.mail.outbox import AttachedFile, MailPreview, Recipient, queue_mails
from cluster_portal.mail.placeholders import GET_IN_TOUCH
from cluster_portal.mail.words import Words, default_wording, render_example_email
from members.mail.mailings import create_draft_mailing, send_mailing, send_test
from members.models import Mailing, Member, MemberInvitation
from members.people import emails
from news.calls.forwarding import email_answer_to_call_author
from news.mail.audiences import all_members_audience
from news.mail.emails import send_post
from news.models import CallAnswer, Post
from tests.support import factories
from tests.support.applications import questions
from tests.support.desk_pages import waits
from tests.support.forms import filled_in
from tests.support.members.privacy import downloaded
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
CONTACT = "biuras@example.org"
ASKS_FOR_REPLY = {
    "en": re.compile(r"(?i)(?<!\ba )\breply\b"),
    "lt": re.compile(r"(?i)\batsakykite\b"),
}
NO_VOTE = {"en": "A reply is not a vote", "lt": "Atsakymas el. paštu nelaikomas balsu"}
WITH_VOTING_LINK = [name for name, kind in KINDS.items() if kind.placeholder("vote")] + [TEMPLATE_PREFIX + "invitation"]


def queue(put=queue_mails, **options):
    put(key="a", recipients=[Recipient("ona@example.org", "en")], template="mail/emails/test", **options)


def reply_to(mail):
    return message_from_bytes(message_bytes(mail))["Reply-To"]


def kinds_asking_for_reply(language):
    with override(language):
        words = str(GET_IN_TOUCH.value({}))
    texts = {
        name: default_wording(kind, language).text.replace("{get_in_touch}", words) for name, kind in KINDS.items()
    }
    return {name for name, text in texts.items() if ASKS_FOR_REPLY[language].search(text)}


@pytest.mark.parametrize(
    ("contact", "options", "header"),
    [
        (CONTACT, {}, CONTACT),
        ("biuras@ąžuolas.lt", {}, "biuras@xn--uolas-2wa16f.lt"),
        ("", {}, None),
        (CONTACT, {"confidential": True}, None),
        (CONTACT, {"reply_to": "jonas@example.org"}, "jonas@example.org"),
        (CONTACT, {"reply_to": "jonas@example.org", "confidential": True}, "jonas@example.org"),
    ],
)
def test_the_contact_email_of_the_time_of_sending_is_the_default(contact, options, header):
    Identity.objects.update(contact_email="senas@example.org")
    queue(**options)
    Identity.objects.update(contact_email=contact)
    assert reply_to(OutgoingMail.objects.get()) == header
    assert Content.objects.get().reply_to == options.get("reply_to", "")


@pytest.mark.parametrize("contact", [CONTACT, ""])
@pytest.mark.parametrize("confidential", [True, False])
def test_a_confidential_email_and_its_preview_name_the_contact_email(contact, confidential):
    Identity.objects.update(contact_email=contact)
    preview = MailPreview()
    queue(preview, confidential=confidential)
    queue(confidential=confidential)
    mail = OutgoingMail.objects.get()
    is_named = confidential and bool(contact)
    assert (f"Questions for the coordinator? Write a new email to {contact}" in mail.text) is is_named
    assert (f'href="mailto:{contact}"' in mail.html) is is_named
    assert preview.letters[0].text == mail.text


def test_the_mailbox_of_a_trial_shows_the_default(client, trial):
    Identity.objects.update(contact_email=CONTACT)
    queue()
    page = client.get(reverse("demo-mail"), {"mail": OutgoingMail.objects.get().pk}, headers={"host": "127.0.0.1"})
    assert f"<dd>{CONTACT}</dd>" in page.text


def test_the_desk_asks_for_a_missing_contact_email(desk):
    Identity.objects.update(contact_email="")
    assert "kontaktiniu el. paštu" in desk.get(reverse("admin:index")).text
    assert "contact-email" not in waits(desk)
    queue()
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    assert "contact-email" in waits(desk)
    Identity.objects.update(contact_email=CONTACT)
    assert "contact-email" not in waits(desk)


def test_the_list_of_emails_says_once_what_sent_means(desk, founders):
    emails.email_account_created(founders[0].voter)
    queue()
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    assert desk.get(reverse("admin:mail_outgoingmail_changelist")).text.count("„Išsiųsta“ reiškia") == 1


def test_an_emails_page_names_its_generated_attachment(desk):
    queue(attach=lambda language: AttachedFile("MP-2027-001.pdf", b"%PDF"))
    page = desk.get(reverse("admin:mail_outgoingmail_change", args=[OutgoingMail.objects.get().pk]))
    assert "MP-2027-001.pdf" in page.text


def test_replies_to_a_letter_go_to_whoever_sends_it(desk, coordinator):
    Identity.objects.update(contact_email=CONTACT)
    questions.member_with_owner()
    author = factories.person(is_staff=True)
    mailing = create_draft_mailing(Member.objects.all(), author, subject_lt="Tema", text_lt="Tekstas")
    assert f"Atsakymus gausite Jūs: {coordinator.email}" in desk.get(mailing.get_absolute_url()).text
    send_test(mailing, author)
    assert reply_to(OutgoingMail.objects.get()) == author.email
    send_mailing(mailing, coordinator)
    assert reply_to(mailing.mails().get()) == coordinator.email


def test_replies_to_a_post_go_to_the_cluster_whoever_had_it_emailed(coordinator):
    Identity.objects.update(contact_email=CONTACT)
    questions.member_with_owner()
    post = Post.objects.create(slug="a", title_lt="A", body_lt="B", status="published", published_at=timezone.now())
    send_post(post, all_members_audience(post, coordinator))
    assert reply_to(Mailing.objects.get().mails().get()) == CONTACT


def test_the_contact_persons_download_gains_nothing(desk, coordinator, applicant):
    Identity.objects.update(contact_email=coordinator.email)
    event = factories.event()
    register(event, "ona")
    emails.email_account_created(applicant)
    form = reverse("admin:news_post_write", args=[event.pk])
    desk.post(form, filled_in(desk.get(form), "subject_lt") | {"text_lt": "Ačiū."})
    send_mailing(Mailing.objects.get(), coordinator)
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    assert [reply_to(mail) for mail in OutgoingMail.objects.filter(confidential=False)] == [coordinator.email] * 2
    data, _pdf = downloaded(desk)
    assert data["person"]["answers_to"] == []
    assert data["person"]["emails"] == []


@pytest.mark.parametrize("language", ["lt", "en"])
def test_no_email_asks_for_a_reply_without_having_a_reply_address(coordinator, founders, applicant, language):
    Identity.objects.update(contact_email="")
    member = questions.member_with_owner()
    cancel_question(questions.opened(coordinator), coordinator, "Klaida")
    browser = Client()
    browser.force_login(applicant)
    browser.post(reverse("applications:ask", args=[factories.submitted(applicant).pk]), {"question": "Kada?"})
    emails.email_message_to_member(member, [], applicant, None, "Kaina", "Kiek?", "a")
    emails.email_message_to_coordinator(applicant, None, "Kaina", "Kiek?", "b")
    invitation = MemberInvitation(organisation=member, role="owner", invited_by=coordinator)
    for year in (None, 2026):
        emails.email_contact_invitation(invitation, Recipient("ona@example.org", "lt"), token_urlsafe(), year=year)
    answer = CallAnswer.objects.create(post=factories.call(member=member), member=member, email=member.owner.email)
    email_answer_to_call_author(answer, applicant, has_changed=True)
    answerable = {mail.content.template for mail in OutgoingMail.objects.all() if reply_to(mail)}
    # One function queues all emails about a written vote.
    assert TEMPLATE_PREFIX + "voting_cancelled" in answerable
    answerable |= {name for name in KINDS if name.startswith(TEMPLATE_PREFIX) and name not in WITH_VOTING_LINK}

    assert "members/emails/message" in kinds_asking_for_reply(language)
    assert kinds_asking_for_reply(language) - answerable == set()


@pytest.mark.parametrize("language", ["lt", "en"])
def test_a_reminder_asks_for_a_reply_if_the_cluster_has_a_contact_email(language):
    Identity.objects.update(contact_email=CONTACT)
    assert "members/emails/fee_reminder" in kinds_asking_for_reply(language)


@pytest.mark.parametrize("language", ["lt", "en"])
@pytest.mark.parametrize("template", WITH_VOTING_LINK)
def test_an_email_with_a_voting_link_asks_for_no_reply_and_says_that_it_is_no_vote(template, language):
    kind = KINDS[template]
    usual = default_wording(kind, language)
    assert not ASKS_FOR_REPLY[language].search(usual.text)
    required = "\n\n".join(f"{{{one.name}}}" for one in kind.placeholders if one.required)
    for words in (usual, Words("Tema", required)):
        mail = render_example_email(kind, language, words)
        assert mail["text"].count(NO_VOTE[language]) == 1
        assert NO_VOTE[language] in mail["html"]


@pytest.mark.parametrize("template", WITH_VOTING_LINK)
def test_an_email_with_a_voting_link_has_no_reply_address_even_if_it_was_queued_with_one(template):
    Identity.objects.update(contact_email=CONTACT)
    queue(reply_to=CONTACT, confidential=True)
    Content.objects.update(template=template)
    assert reply_to(OutgoingMail.objects.get()) is None


def test_a_witness_who_gets_no_voting_link_can_reply():
    queue(reply_to=CONTACT)
    Content.objects.update(template=TEMPLATE_PREFIX + "vote_recorded")
    assert reply_to(OutgoingMail.objects.get()) == CONTACT


def test_a_reworded_call_to_vote_is_sent_with_the_warning(applicant, coordinator, founders):
    Wording.objects.create(template="applications/emails/please_vote", language="lt", subject="Tema", text="{vote}")
    factories.voting(applicant, coordinator)
    assert NO_VOTE["lt"] in OutgoingMail.objects.get(subject="Tema", to=founders[0].voter.email).text


@pytest.mark.parametrize(("contact", "address"), [(CONTACT, CONTACT), ("", "coordinator@example.org")])
def test_a_written_vote_names_the_address_for_objections(coordinator, founders, contact, address):
    Identity.objects.update(contact_email=contact)
    questions.opened(coordinator)
    mail = OutgoingMail.objects.get(kind="please_vote", to=founders[0].voter.email)
    assert f"adresu {address} parašykite naują laišką" in mail.text
    assert reply_to(mail) is None
