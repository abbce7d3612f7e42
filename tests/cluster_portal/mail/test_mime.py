"""Tests of how emails are encoded, against an SMTP server that rejects lines longer than 998 octets."""

import re
from email import message_from_bytes
from email.header import decode_header, make_header

import pytest
from django.db.models import Value
from django.utils import timezone

from applications.models import Application
from cluster_portal.identity.models import Identity
from cluster_portal.mail import delivery
from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import Content, OutgoingMail
from cluster_portal.mail.outbox import AttachedFile, Recipient, queue_mails
from cluster_portal.mail.words import Words
from tests.support.mail.sink import point_mailer_at
from tests.support.processes import Inbox, smtp_server

pytestmark = pytest.mark.django_db
QUESTIONS = [
    f"Prašome patikslinti, kokius gaminius gaminate, kiek žmonių dirba ir kokius sertifikatus turite ({n} klausimas)."
    for n in range(1, 21)
]
LINE_ENDS = {
    "LF": "\n",
    "CRLF": "\r\n",
    "CR": "\r",
    "VT": "\v",
    "FF": "\f",
    "FS": "\x1c",
    "GS": "\x1d",
    "RS": "\x1e",
    "NEL": "\x85",
    "LS": "\u2028",
    "PS": "\u2029",
}
ENDLESS = "ąžuolynas" * 300  # This is 3,300 octets with no place for a line break.
MANY_LETTERS = "a@" + "".join(f"{'ąčęėįšųūž' * 3}{n}." for n in range(6)) + "lt"
LONGEST_ADDRESS = f"{'a' * 64}@{'b' * 63}.{'c' * 63}.{'d' * 58}.lt"  # This has the maximum length of 254 characters.


@pytest.fixture
def inbox(settings):
    """Provide the inbox of a real SMTP server. aiosmtpd rejects lines that are too long."""
    inbox = Inbox()
    with smtp_server(inbox) as url:
        point_mailer_at(settings, int(url.rpartition(":")[2]))
        yield inbox


def ask(question, words=None, name="Alfa", to="gavejas@example.org", **options):
    queue_mails(
        key="test",
        recipients=[Recipient(to, "lt")],
        template="applications/emails/information_requested",
        context={
            "application": Application(pk=1, name=name, information_request=question, answer_by=timezone.localdate())
        },
        words={"lt": words} if words else None,
        **options,
    )


def delivered(inbox):
    """Deliver the only email and return its text, HTML and subject as the server received them."""
    assert (delivery.deliver_due(), OutgoingMail.objects.get().error) == (1, "")
    [(_recipient, message)] = inbox.mails
    text, html = (message.get_body((kind,)).get_content().replace("\r\n", "\n") for kind in ("plain", "html"))
    return text, html, message["Subject"].strip()


@pytest.mark.parametrize("end", LINE_ENDS.values(), ids=LINE_ENDS)
def test_every_line_end_that_people_type_is_a_line_that_the_reader_sees(inbox, end):
    ask(end.join(QUESTIONS))
    text, html, _subject = delivered(inbox)
    assert [line[2:] for line in text.split("\n") if line.startswith("> ")] == QUESTIONS
    assert "<br>".join(QUESTIONS) in html


@pytest.mark.parametrize("end", LINE_ENDS.values(), ids=LINE_ENDS)
def test_the_coordinators_own_words_have_line_ends_of_every_kind(inbox, end):
    ask("Kiek?", Words("Tema", end.join([*QUESTIONS, "{question}"])))
    text, html, _subject = delivered(inbox)
    assert "\n\n".join([*QUESTIONS, "Kiek?"]) in text
    assert re.findall("<p>(.*?)</p>", html)[1:] == [*QUESTIONS, "Kiek?"]  # The first paragraph is the greeting.


def test_answers_go_to_whom_the_email_is_from_and_a_pdf_comes_with_it(inbox):
    pdf = b"%PDF-1.7\n" + bytes(range(256)) * 20 + b"%%EOF"
    ask("Kiek?", reply_to="rasantis@žalgiris.lt", attach=lambda language: AttachedFile(f"prašymas-{language}.pdf", pdf))
    delivered(inbox)
    [(_recipient, message)] = inbox.mails
    [attached] = message.iter_attachments()
    assert (attached.get_filename(), attached.get_content()) == ("prašymas-lt.pdf", pdf)
    assert str(message["Reply-To"]).endswith("@xn--algiris-cxb.lt")


def test_a_calendar_file_keeps_its_letters_line_ends_and_method(inbox):
    calendar = "BEGIN:VCALENDAR\r\nSUMMARY:Ąžuolų diena\r\nEND:VCALENDAR\r\n"
    ask("Kiek?", attach=lambda language: AttachedFile("renginys.ics", calendar.encode()))
    delivered(inbox)
    [(_recipient, message)] = inbox.mails
    [attached] = message.iter_attachments()
    assert (attached.get_content(), attached.get_param("method")) == (calendar, "PUBLISH")


@pytest.mark.parametrize(
    "address", ["rašantis@example.org", "a@example.org, b@example.org", "a\nb@example.org", "a@", "a"]
)
def test_an_address_that_smtp_cannot_carry_fails_its_email(inbox, address):
    ask("Kiek?")
    OutgoingMail.objects.update(to=Value(address))
    assert (delivery.deliver_due(), inbox.mails) == (0, [])
    assert OutgoingMail.objects.get().error.startswith("553 Invalid address")


def test_a_line_break_cannot_end_the_headers():
    ask("Kiek?")
    mail = OutgoingMail.objects.get()
    mail.content.reply_to = "a\n\nb@example.org"
    with pytest.raises(ValueError, match="line break"):
        message_bytes(mail)


def test_a_line_without_an_end_arrives_whole(inbox):
    ask(ENDLESS, name=ENDLESS)
    text, html, subject = delivered(inbox)
    assert (ENDLESS in text, ENDLESS in html) == (True, True)
    assert "ąžuolynas" * 20 in subject


@pytest.mark.parametrize("subject", ["x" * 250, "ž" * 250, "🏭" * 250], ids=["ASCII", "Lithuanian", "emoji"])
def test_a_long_subject_is_folded(inbox, subject):
    ask("Kiek?", Words(subject, "{question}"))
    assert delivered(inbox)[2] == subject


@pytest.mark.parametrize(
    "name",
    [
        "Šiaurės Lietuvos pažangiosios gamybos ir inžinerijos klasteris",
        'VšĮ „Žalias slėnis“, Vilnius (A) "B" ir <c@example.org>; Co. klasteris',
        'Alfa, "Beta" & Co.',
        "ž" * 100,
        "🏭" * 100,
    ],
    ids=["words", "punctuation", "ASCII", "one word", "emoji"],
)
def test_a_long_name_and_subject_arrive_in_encoded_words_of_at_most_75_characters(inbox, name):
    Identity.objects.update(name_lt=name, sender_name="", sender_address="portalas@example.org")
    subject = f"{name}: {'ąžuolynas' * 15}"
    ask("Kiek?", Words(subject, "{question}"))
    assert delivered(inbox)[2] == subject
    [(_recipient, message)] = inbox.mails
    lines = [line for title, value in message.raw_items() for line in f"{title}: {value}".splitlines()]
    assert [line for line in lines if "=?" in line and len(line) > 76] == []
    [sender] = message["From"].addresses
    assert sender.addr_spec == "portalas@example.org"
    if " " in name:
        assert sender.display_name == name
    else:
        # Python's newer parser puts a space between two encoded words of a name, against RFC 2047, 6.2.
        decoded = make_header(decode_header(dict(message.raw_items())["From"]))
        assert str(decoded) == f"{name} <portalas@example.org>"


@pytest.mark.parametrize(
    ("template", "header"),
    [
        ("members/emails/message", None),
        ("members/emails/message_to_coordinator", None),
        ("members/emails/mailing", None),
        ("members/emails/notice", None),
        ("members/emails/contact_invitation", None),
        ("applications/emails/applicant_asks", None),
        ("applications/emails/information_requested", None),
        ("applications/emails/application_answered", None),
        ("news/emails/event_message", None),
        ("news/emails/call_message", None),
        ("news/emails/call_answer", None),
        ("news/emails/proposal_returned", None),
        ("members/emails/message_copy", "auto-generated"),
        ("applications/emails/answer_reminder", "auto-generated"),
        ("applications/emails/question_please_vote", "auto-generated"),
        ("account/email/login_code", "auto-generated"),
        ("", "auto-generated"),
    ],
)
def test_a_text_that_a_person_typed_and_sent_is_not_marked_as_automatic(template, header):
    ask("Kiek?")
    Content.objects.update(template=template)
    assert message_from_bytes(message_bytes(OutgoingMail.objects.get()))["Auto-Submitted"] == header


def test_the_server_is_told_domains_in_ascii(inbox):
    Identity.objects.update(sender_address="portalas@žalgiris.lt")
    ask("Kiek?", to="rasa@žalgiris.lt")
    assert delivery.deliver_due() == 1
    OutgoingMail.objects.all().delete()
    announce("Naujiena", "ona@žalgiris.lt")
    assert delivery.deliver_due() == 1
    domain = "xn--algiris-cxb.lt"
    assert [recipient for recipient, _message in inbox.mails] == [f"rasa@{domain}", f"ona@{domain}"]
    for recipient, message in inbox.mails:
        assert (message["To"], message["From"].addresses[0].addr_spec) == (recipient, f"portalas@{domain}")
    assert inbox.mails[0][1]["Message-ID"].endswith(f"@{domain}>")


def test_what_was_queued_before_line_ends_were_fixed_leaves_too(inbox):
    OutgoingMail.objects.create(
        key="old",
        to="gavejas@example.org",
        language="lt",
        subject="Tema",
        message_id="<1@example.org>",
        content=Content.objects.create(text="\u2028".join(QUESTIONS), html="\x85".join(QUESTIONS)),
        due_at=timezone.now(),
    )
    assert delivered(inbox)[0].strip() == "\u2028".join(QUESTIONS)


def announce(body, to):
    Content.objects.all().delete()
    OutgoingMail.objects.create(
        key="news",
        to=to,
        language="lt",
        subject="Naujiena",
        message_id="<1@example.org>",
        announcement="news",
        content=Content.objects.create(text=body, html=f"<p>{body}</p>"),
        due_at=timezone.now(),
    )
    return OutgoingMail.objects.get().leave_url


@pytest.mark.parametrize("address", [LONGEST_ADDRESS, MANY_LETTERS], ids=["ASCII", "Lithuanian"])
def test_the_longest_link_to_leave_makes_no_line_too_long(inbox, address):
    link = announce(f"From ąžuolas {'x' * 600} https://leave.invalid/ \nFrom https://leave.invalid/", address)
    headers, _blank, texts = message_bytes(OutgoingMail.objects.get()).partition(b"\r\n\r\n")
    assert f"List-Unsubscribe: <{link}>".encode() in headers.splitlines()
    assert [line for line in headers.splitlines() if line.rstrip().endswith(b":") or len(line) > 998] == []
    assert (texts.isascii(), max(map(len, texts.split(b"\r\n"))) <= 76, b"\nFrom " in texts) == (True, True, False)
    text, html, _subject = delivered(inbox)
    [(_recipient, message)] = inbox.mails
    assert (link in text, link in html, message["List-Unsubscribe"]) == (True, True, f"<{link}>")
