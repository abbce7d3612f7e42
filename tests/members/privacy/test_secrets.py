"""Tests that a download, like a page, holds nothing that its reader may not know."""

import re
from html import unescape

import pytest
from django.db.models import Value
from django.db.models.functions import Replace
from django.urls import reverse
from django.utils import timezone

from applications.models import DraftEdit
from cluster_portal.mail.models import Announcement, Content, OutgoingMail, Wording
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.models import Member, MemberInvitation, YearlyConfirmation
from members.people import emails
from members.privacy.download import translated_column_label
from members.privacy.member_tables import OF_MEMBER
from members.privacy.tables import TABLES
from news.mail.emails import queue_invitations
from tests.support import factories, pdf
from tests.support.applications import questions
from tests.support.clients import browser_of
from tests.support.members.privacy import downloaded
from tests.support.news.crawler import crawl

pytestmark = pytest.mark.django_db
MARKER = "slaptazyme"
PERSONAL_LINK = re.compile(r"/(?:nuoroda|kvietimas)/([^/\s]+)/")


def data_of(person):
    data, _pdf = downloaded(browser_of(person))
    return data


def queue_personal_links(coordinator, member, occasion):
    """Queue links to vote, to register and to accept an invitation, and return these emails."""
    questions.opened(coordinator, title=occasion)
    factories.voting(factories.person(), coordinator)
    queue_invitations(factories.event(occasion), [Recipient(member.owner.email, "lt")], Announcement.MAILINGS)
    invitation = MemberInvitation(organisation=member, role="owner", invited_by=coordinator)
    emails.email_contact_invitation(invitation, Recipient(member.contact_email, "lt"), MARKER, message="Laukiu.")
    return OutgoingMail.objects.filter(status="queued")


def mark_personal_links():
    for content in Content.objects.all():
        for token in PERSONAL_LINK.findall(content.text):
            old, new = Value(f"/{token}/"), Value(f"/{MARKER}/")
            Content.objects.update(text=Replace("text", old, new), html=Replace("html", old, new))


@pytest.mark.usefixtures("identity_read_once")
def test_no_download_or_page_has_a_personal_link_of_an_unsent_email(coordinator, superuser, founders, applicant):
    contact = factories.person()
    alfa = questions.member_with_owner("Alfa", contact_email=contact.email)
    factories.submitted(applicant)
    queue_personal_links(coordinator, alfa, "refused").update(status="failed")
    queue_personal_links(coordinator, alfa, "cancelled").recall()
    queue_personal_links(coordinator, alfa, "waiting")
    mark_personal_links()
    marked = OutgoingMail.objects.filter(content__text__contains=MARKER)
    replying_to_her = marked.filter(content__reply_to=coordinator.email)
    assert {mail.status for mail in replying_to_her} == {"queued", "failed", "discarded"}
    paths = [
        reverse(f"admin:mail_outgoingmail_{page}", args=[mail.pk])
        for mail in marked.order_by().distinct("status", "content__template")
        for page in ("change", "html")
    ]

    for person in (coordinator, superuser, founders[0].voter, alfa.owner, contact, applicant):
        browser = browser_of(person)
        data, document = downloaded(browser)
        assert MARKER not in str(data), person
        assert MARKER not in pdf.text(document), person
        pages = crawl(browser, paths, ["Alfa"], with_desk=person.is_staff)
        assert [url for url, content in pages.items() if MARKER.encode() in content] == []


def test_the_desk_does_not_get_a_recipients_link_to_unsubscribe(desk):
    recipients = [Recipient("ona@example.org", "lt")]
    queue_mails(key="a", recipients=recipients, template="mail/emails/test", announcement=Announcement.NEWS)
    mail = OutgoingMail.objects.get()
    assert mail.leave_url in mail.text
    for name in ("change", "html"):
        page = unescape(desk.get(reverse(f"admin:mail_outgoingmail_{name}", args=[mail.pk])).text)
        assert mail.subject in page
        assert mail.leave_url not in page


@pytest.mark.parametrize("status", ["queued", "sending", "failed", "uncertain", "discarded"])
def test_an_email_is_downloaded_only_once_it_was_sent(applicant, status):
    emails.email_account_created(applicant)
    OutgoingMail.objects.update(status=status)
    assert data_of(applicant)["person"]["emails"] == []
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    assert [mail["subject"] for mail in data_of(applicant)["person"]["emails"]] == [OutgoingMail.objects.get().subject]


def test_a_person_gets_their_own_messages_without_the_portals_words_to_others(applicant, coordinator):
    question = {"question": "Kada posėdis?\n\nAčiū."}
    browser_of(applicant).post(reverse("applications:ask", args=[factories.submitted(applicant).pk]), question)
    emails.email_message_to_member(factories.member(), [], applicant, None, "Kaina", "Kiek kainuoja?", "a")
    emails.email_message_to_coordinator(applicant, None, "Stendas", "Ar bus stendas?", "b")
    texts = [message["text"] for message in data_of(applicant)["person"]["answers_to"]]
    assert texts == ["> Kada posėdis?\n> \n> Ačiū.\n", "> Kiek kainuoja?\n", "> Ar bus stendas?\n"]


@pytest.mark.parametrize("text", ["{person} {behalf} rašo: {text}", "> {person}\n\n{behalf}\n\n> rašo: {text}"])
def test_a_message_stays_in_the_download_if_its_email_is_reworded(applicant, coordinator, text):
    Wording.objects.create(template="members/emails/message_to_coordinator", language="lt", subject="A", text=text)
    emails.email_message_to_coordinator(applicant, None, "Stendas", "Ar bus stendas?", "b")
    [message] = data_of(applicant)["person"]["answers_to"]
    assert "rašo: Ar bus stendas?" in message["text"]


@pytest.mark.parametrize(("status", "is_shown"), [("suspended", True), ("former", False)])
def test_a_members_people_are_downloaded_only_while_its_pages_show_them(status, is_shown):
    alfa = questions.member_with_owner("Alfa")
    Member.objects.update(status=status, contact_name="Nauja Vadovė")
    assert ("Nauja Vadovė" in str(data_of(alfa.owner))) is is_shown


def test_the_pdf_has_the_labels_of_edited_fields_and_the_json_their_names(applicant):
    DraftEdit.note(factories.application(applicant), applicant, {"company_code", "attachments"})
    data, document = downloaded(browser_of(applicant))
    assert data["person"]["application_edits"][0]["fields"] == ["attachments", "company_code"]
    assert "priedai, įmonės kodas" in pdf.text(document)


def test_no_two_columns_of_a_table_share_a_label_in_the_pdf():
    for table in (*TABLES, *OF_MEMBER):
        labels = [translated_column_label(table, path) for path in table.fields.split()]
        assert len(set(labels)) == len(labels), labels


def test_the_link_of_the_yearly_confirmation_is_secret():
    alfa = questions.member_with_owner("Alfa")
    path = reverse("confirm-organisation", args=[MARKER])
    emails.email_yearly_confirmation_request(YearlyConfirmation(member=alfa), alfa.owner, path)
    mail = OutgoingMail.objects.get()
    assert MARKER in mail.text
    assert mail.confidential
