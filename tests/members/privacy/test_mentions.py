"""Tests that an erasure takes a person's full name and addresses out of the emails to other people."""

from io import StringIO

import pytest
from django.contrib.admin.models import LogEntry
from django.core.management import call_command
from django.urls import reverse
from django.utils.html import escape
from lxml import html

from applications.workflow import joining
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.words import SUBJECT_LENGTH, Words
from members.mail.mailings import create_draft_mailing
from members.models import Member
from members.people.voters import create_voter
from members.privacy.erasure import anonymise, describe_erasure_effects
from tests.support import factories
from tests.support.members.privacy import ADDRESS, NAME, named_in
from tests.support.news.access import move_account, represent

pytestmark = pytest.mark.django_db
ERASED = "[personal data erased]"
SHARED = "„Ona Jonaitė“ yra ir kito žmogaus vardas bei pavardė"
ONA = {"first_name": "Ona", "last_name": "Jonaitė"}


def queue(text, to=("reader@example.org",), **options):
    """Queue an English email with this subject and text."""
    recipients = [Recipient(address, "en") for address in to]
    queue_mails(key="a", recipients=recipients, template="mail/emails/test", words={"en": Words(text, text)}, **options)


def stored():
    return OutgoingMail.objects.get(to="reader@example.org")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Ask Ona Jonaitė (ona@example.org).", f"Ask {ERASED}."),
        ("Ask ONA JONAITĖ at Ona@Example.org.", f"Ask {ERASED} at {ERASED}."),
        ("Ask Ilona Jonaitė, Ona Jonaitė-Petrė or Ona.", None),
        ("Ask ilona@example.org, j.ona@example.org or ona@example.org.uk.", None),
    ],
)
def test_the_full_name_and_the_address_are_replaced_but_no_longer_ones(text, expected):
    queue(text, about="Price")
    before = stored().html
    anonymise(factories.person("ona@example.org", **ONA))
    mail = stored()
    assert (mail.subject, mail.full_subject) == (expected or text, f"{expected or text}: Price")
    assert (expected or text) in mail.text
    if expected:
        assert "ona@example" not in mail.html.lower()
        assert "jonaitė" not in mail.html.lower()
    else:
        assert mail.html == before


@pytest.mark.parametrize(("name", "expected"), [("Ona", f"Ona, {ERASED}"), ("", f"Ona, Ona ({ERASED})")])
def test_a_single_name_is_replaced_only_before_the_address(name, expected):
    queue("Ona, Ona (ona@example.org)")
    anonymise(factories.person("ona@example.org", first_name=name, last_name=""))
    assert stored().subject == expected


def test_a_name_is_found_where_html_escapes_it():
    queue("Ask Ona O'Hara")
    assert escape("O'Hara") in stored().html
    anonymise(factories.person(first_name="Ona", last_name="O'Hara"))
    assert "Hara" not in stored().html


NAMESAKES = {
    "account": lambda: factories.person(first_name="ONA", last_name="JONAITĖ"),
    "member": lambda: factories.member(contact_name="Ona Jonaitė", contact_email="kita@example.org"),
    "application": lambda: factories.submitted(factories.person(), contact_name="Ona Jonaitė"),
    "prospect": lambda: factories.prospect(contact_name="Ona Jonaitė", email="kita@example.org"),
    "guest": lambda: factories.event().registrations.create(
        name="Ona Jonaitė", email="kita@example.org", status="coming"
    ),
    "participant": lambda: factories.event().registrations.create(
        name="Ona Jonaitė", email="kita@example.org", status="coming", member=factories.member()
    ),
}


@pytest.mark.parametrize("namesake", NAMESAKES)
def test_a_shared_name_stays_in_emails_drafts_and_the_log_and_only_the_desk_is_told(desk, coordinator, namesake):
    NAMESAKES[namesake]()
    person = factories.person("ona@example.org", **ONA)
    text = "Ona Jonaitė (ona@example.org), Ona Jonaitė"
    queue(text)
    mailing = create_draft_mailing(Member.objects.none(), coordinator, text_en=text)
    entry = LogEntry.objects.create(user=coordinator, action_flag=2, object_repr=text)
    assert SHARED in desk.get(reverse("admin:members_user_anonymise", args=[person.pk])).text
    assert SHARED not in " ".join(describe_erasure_effects(person))
    anonymise(person)
    mailing.refresh_from_db()
    entry.refresh_from_db()
    assert stored().subject == mailing.text_en == f"{ERASED}, Ona Jonaitė"
    assert entry.object_repr == f"person-{person.pk}, Ona Jonaitė"


@pytest.mark.parametrize("form", ["{}, {}", "{} <{}>", "{}\n{}", "{1} ({0})"])
def test_forget_replaces_a_shared_name_beside_the_address_however_they_are_joined(form):
    NAMESAKES["account"]()
    factories.member(contact_name="Ona Jonaitė", contact_email="ona@example.org")
    queue(f"Ona Jonaitė thanks {form.format('Ona Jonaitė', 'ona@example.org')}")
    call_command("forget", "ona@example.org", stdout=StringIO())
    assert f"Ona Jonaitė thanks {form.format(ERASED, ERASED)}" in stored().text
    assert html.fromstring(stored().html).findall(".//p")[1].text_content().count("Jonaitė") == 1


def test_a_person_is_not_her_own_namesake_under_her_firms_address(desk):
    contact = {"contact_name": "Ona Jonaitė", "contact_email": "info@example.org"}
    person = represent(factories.member(**contact), "ona", **ONA)
    joining.withdraw(factories.submitted(person, **contact), person)
    queue("Ona Jonaitė")
    assert SHARED not in desk.get(reverse("admin:members_user_anonymise", args=[person.pk])).text
    anonymise(person)
    assert stored().subject == ERASED


def test_a_name_without_an_address_of_its_own_is_no_namesake():
    factories.member(contact_name="Ona Jonaitė")
    registrations = factories.event().registrations
    for name, email in (("Ona Jonaitė", ""), ("Ona Jonaitė", "jonas@example.org"), ("Jonas", "jonas@example.org")):
        registrations.create(name=name, email=email, status="coming")
    queue("Ona Jonaitė")
    anonymise(factories.person("ona@example.org", **ONA))
    assert stored().subject == ERASED


@pytest.mark.parametrize("field", ["contact_email", "sender_address"])
def test_an_address_that_the_cluster_still_uses_stays(field):
    Identity.objects.update(**{field: "Info@example.org"})
    queue("Ona Jonaitė (info@example.org)")
    anonymise(factories.person("info@example.org", **ONA))
    assert stored().subject == f"{ERASED} (info@example.org)"


def test_an_earlier_address_and_a_surname_that_the_log_knows_are_replaced(coordinator):
    person = factories.person("ona@example.org", **ONA)
    LogEntry.objects.log_actions(coordinator.pk, [person], action_flag=2)
    queue("Ona Jonaitė, ona@example.org", reply_to="ona@example.org")
    person.last_name = "Petrienė"
    person.save()
    move_account("ona", "nauja")
    anonymise(person)
    assert (stored().subject, stored().content.reply_to) == (f"{ERASED}, {ERASED}", "")


def test_a_subject_that_fills_its_column_still_fits():
    queue("Li Wu " + "ą" * (SUBJECT_LENGTH - 6))
    anonymise(factories.person(first_name="Li", last_name="Wu"))
    assert stored().subject.startswith(f"{ERASED} ąą")


def test_an_unsent_email_still_goes_with_the_text_that_it_shared_with_the_person():
    person = factories.person("ona@example.org", **ONA)
    queue("Welcome, Ona Jonaitė", to=[person.email, "reader@example.org"])
    anonymise(person)
    assert stored().status == "queued"
    assert f"Welcome, {ERASED}" in stored().text


def test_the_coordinators_written_email_is_covered(coordinator):
    mailing = create_draft_mailing(Member.objects.none(), coordinator, subject_en="Ona Jonaitė", text_lt="Ona Jonaitė")
    anonymise(factories.person(**ONA))
    mailing.refresh_from_db()
    assert (mailing.subject_en, mailing.text_lt) == (ERASED, "[asmens duomenys ištrinti]")


def test_the_emails_that_an_erasure_causes_do_not_name_the_person(coordinator, founders):
    founder = founders[0].voter.representations.get().member
    represent(founder, "vadovas", "owner")
    person = represent(founder, ADDRESS.partition("@")[0], first_name="Žygimantė", last_name=NAME)
    create_voter(founder, person)
    anonymise(person, coordinator)
    assert {"people_changed", "voters_changed"} <= set(OutgoingMail.objects.values_list("kind", flat=True))
    assert named_in() == set()


@pytest.mark.parametrize("is_of_member", [True, False])
def test_forget_replaces_a_contact_persons_name_too(is_of_member):
    contact = {"contact_name": "Ona Jonaitė", "contact_email": "ona@example.org"}
    if is_of_member:
        factories.member(**contact)
    else:
        factories.submitted(factories.person(), **contact)
    queue("Ona Jonaitė, ona@example.org", reply_to="ona@example.org")
    call_command("forget", "Ona@example.org", stdout=StringIO())
    assert (stored().subject, stored().content.reply_to) == (f"{ERASED}, {ERASED}", "")


@pytest.mark.parametrize("is_draft", [False, True])
def test_forget_takes_no_name_from_a_draft_nor_a_firms_own(is_draft):
    contact = {"contact_name": "Baltijos staklės", "contact_email": "info@example.org"}
    if is_draft:
        factories.application(factories.person(), **contact)
    else:
        factories.member("UAB „Baltijos Staklės“", **contact)
    queue("Baltijos staklės, info@example.org")
    call_command("forget", "info@example.org", stdout=StringIO())
    assert stored().subject == f"Baltijos staklės, {ERASED}"
