"""Tests of what goes back, and what stays, when a change of an email address is undone."""

import pytest
from django.core import signing
from django.core.management import call_command
from django.db.models import F
from django.urls import reverse

from applications.workflow.admission import admit
from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from members.models import AccountChange, Billing, MemberInvitation, User
from members.people.invitations import save_and_send_invitation
from members.tasks import forget_account_changes
from news.events.emails import notify_of_registration
from news.models import CallAnswer
from tests.support import factories
from tests.support.news.access import move_account, represent, undo_move, with_access
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
OLD = "ona@example.org"
NEW = "nauja@example.org"
ONA = {"first_name": "Ona", "last_name": "Onaitė"}


def rename(person: User) -> None:
    User.objects.filter(pk=person.pk).update(first_name="Kitas", last_name="Žmogus")


def addresses(event) -> dict[str, str]:
    return dict(event.registrations.listed().values_list("name", "email"))


def choices() -> set[tuple[str, str, bool]]:
    return set(Subscription.objects.values_list("address", "announcement", "wanted"))


def test_undoing_brings_contacts_back_from_every_address_of_a_renamed_account(member):
    person = represent(member, "ona", **ONA)
    application = factories.submitted(person, contact_name="Ona Onaitė", contact_email=OLD)
    move_account("ona", "nauja", is_shared="no")
    rename(person)
    move_account("nauja", "kita")
    undo_move(person)
    application.refresh_from_db()
    assert application.contact_email == OLD
    assert with_access(member) == {"ona"}


def test_undoing_a_move_onto_a_colleagues_mailbox_takes_nothing_of_hers():
    rasa = {"contact_name": "Rasa Onaitė", "contact_email": NEW}
    member = factories.member(**rasa)
    person = represent(member, "ona", **ONA)
    factories.submitted(person, **rasa)
    event = factories.event()
    register(event, "ona", "Ona Onaitė")
    register(event, "nauja", "Rasa Onaitė")
    CallAnswer.objects.create(post=factories.call(), member=member, name="Rasa Onaitė", email=NEW)
    move_account("ona", "nauja", is_shared="no")
    undo_move(person)
    assert with_access(member) == {"ona", "nauja"}
    assert person.applications.get().contact_email == CallAnswer.objects.get().email == NEW
    assert dict(event.registrations.values_list("name", "email")) == {"Ona Onaitė": OLD, "Rasa Onaitė": NEW}


def test_undoing_a_move_onto_a_colleagues_mailbox_brings_back_what_the_account_took_there():
    person = represent(factories.member(contact_name="Rasa Onaitė", contact_email=NEW), "ona", **ONA)
    event = factories.event()
    register(event, "ona", "Ona Onaitė", "Jonas Bitė")
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    move_account("ona", "nauja", is_shared="no")
    rename(person)
    undo_move(person)
    assert [row.email for row in event.registrations.all()] == [OLD, OLD]
    assert dict(Subscription.objects.values_list("address", "wanted")) == {OLD: False}


@pytest.mark.parametrize("contact_email", [NEW, ""])
def test_what_the_account_found_at_a_mailbox_stays_there_with_its_emails(member, contact_email):
    person = represent(member, "ona", **ONA)
    other = factories.member(contact_name="Rasa Rasaitė", contact_email=contact_email)
    event = factories.event()
    register(event, "nauja", "Jonas Bitė")
    answer = CallAnswer.objects.create(post=factories.call(), member=other, name="Jonas Bitė", email=NEW)
    billing = Billing.objects.create(member=member, email=NEW)
    draft = factories.application(person, contact_name="Jonas Bitė", contact_email=NEW)
    move_account("ona", "nauja", is_shared="no")
    notify_of_registration(event, list(event.registrations.all()))
    undo_move(person)
    for row in (answer, billing, draft):
        row.refresh_from_db()
    assert {addresses(event)["Jonas Bitė"], answer.email, billing.email, draft.contact_email} == {NEW}
    assert {mail.to for mail in OutgoingMail.objects.filter(topic=event.topic)} == {NEW}


@pytest.mark.parametrize(("contact", "others_address"), [("Administracija", NEW), (None, OLD)])
def test_what_was_added_without_logging_in_stays_only_at_an_organisations_address(member, contact, others_address):
    person = represent(member, "ona", **ONA)
    if contact:
        factories.member(contact_name=contact, contact_email=NEW)
    CallAnswer.objects.create(post=factories.call(), member=member, name="Ona Onaitė", email=OLD)
    event = factories.event()
    move_account("ona", "nauja", is_shared="no")
    register(event, "nauja", "Ona Onaitė", account=person)
    register(event, "nauja", "Jonas")
    undo_move(person)
    assert addresses(event) == {"Ona Onaitė": OLD, "Jonas": others_address}
    assert CallAnswer.objects.get().email == OLD


@pytest.mark.parametrize("undone", [[0], [1, 0]])
def test_each_mailbox_of_several_moves_gets_back_what_it_had(member, undone):
    person = represent(member, "ona", **ONA)
    event = factories.event()
    for who in ("ona", "nauja", "kita"):
        register(event, who)
        Subscription.objects.choose(f"{who}@example.org", Announcement.NEWS, who != "nauja", "lt")
    Subscription.objects.choose(OLD, Announcement.MAILINGS, False, "lt")
    before = (addresses(event), choices())
    move_account("ona", "nauja", is_shared="no")
    move_account("nauja", "kita")
    for index in undone:
        undo_move(person, index)
    assert (addresses(event), choices()) == before


def test_what_came_to_a_mailbox_after_the_account_left_it_stays(member):
    person = represent(member, "ona", **ONA)
    event = factories.event()
    move_account("ona", "nauja", is_shared="no")
    register(event, "nauja", "Jonas Bitė")
    move_account("nauja", "kita")
    register(event, "nauja", "Rasa Rasaitė")
    undo_move(person)
    assert addresses(event) == {"Jonas Bitė": OLD, "Rasa Rasaitė": NEW}


def test_a_later_choice_stays_with_the_mailbox_that_made_it():
    person = factories.person(OLD)
    Subscription.objects.choose(OLD, Announcement.NEWS, True, "lt")
    move_account("ona", "nauja", is_shared="no")
    Subscription.objects.choose(NEW, Announcement.NEWS, False, "lt")
    Subscription.objects.choose(OLD, Announcement.MAILINGS, False, "lt")
    undo_move(person)
    assert choices() == {(OLD, "news", True), (OLD, "mailings", False), (NEW, "news", False)}


@pytest.mark.parametrize(("first", "last"), [("ona", "nauja"), ("nauja", "ona")])
def test_a_person_whom_both_addresses_registered_keeps_her_place(first, last):
    person = factories.person(OLD, **ONA)
    event = factories.event(places=1)
    register(event, first, "Ona Onaitė")
    register(event, "jonas")
    event.registrations.create(name="Ona Onaitė", email=f"{last}@example.org", language="lt")
    move_account("ona", "nauja", is_shared="no")
    undo_move(person)
    assert event.registrations.coming().get().email == OLD
    assert event.registrations.waiting().get().name == "Jonas"


@pytest.mark.parametrize("moves_on", [False, True])
def test_a_member_that_was_admitted_since_gets_the_old_contact_address(moves_on, coordinator, founders):
    person = factories.person(OLD, **ONA)
    application = factories.approved(person, coordinator, founders, contact_name="Ona Onaitė", contact_email=OLD)
    move_account("ona", "nauja", is_shared="no")
    if moves_on:
        move_account("nauja", "kita")
    rename(person)
    admit(application, coordinator)
    admitted = person.applications.get().member
    assert admitted.contact_email == NEW
    undo_move(person)
    admitted.refresh_from_db()
    assert admitted.contact_email == OLD


def test_a_colleague_keeps_the_registration_that_she_made_in_place_of_a_cancelled_one():
    person = factories.person(OLD, **ONA)
    event = factories.event()
    register(event, "ona", "Rasa Rasaitė")
    event.registrations.update(status="cancelled")
    register(event, "nauja", "Rasa Rasaitė")
    move_account("ona", "nauja", is_shared="no")
    undo_move(person)
    assert addresses(event) == {"Rasa Rasaitė": NEW}


@pytest.mark.parametrize("set_aside", [None, []])
def test_a_takeover_that_version_1_3_recorded_is_undone_by_its_link(set_aside, client):
    member = factories.member(contact_name="Ona Onaitė", contact_email=NEW)
    person = represent(member, "nauja", first_name="Kitas", last_name="Žmogus")
    event = factories.event()
    taken, found, _added = register(event, "nauja", "Ona Onaitė", "Rasa Rasaitė", "Jonas Bitė")
    moved = {
        "applications.Application": factories.application(person, contact_email=NEW),
        "members.Member": member,
        "members.Billing": Billing.objects.create(member=member, email=NEW),
        "news.CallAnswer": CallAnswer.objects.create(post=factories.call(), member=member, email=NEW),
    }
    rows = {label: {"moved": [row.pk], "left": [], "found": []} for label, row in moved.items()}
    rows["news.Registration"] = {"moved": [taken.pk], "left": [], "found": [found.pk]}
    Subscription.objects.choose(NEW, Announcement.MAILINGS, False, "lt")
    refusal = {"announcement": "mailings", "wanted": False, "language": "lt", "changed_at": "2026-01-05T10:00:00+00:00"}
    record = {"rows": rows, "choices": {OLD: [refusal], NEW: []}, "set_aside": set_aside}
    change = person.account_changes.create(what="email_changed", old_address=OLD, move_record=record)

    token = signing.Signer(salt="members.people.account_changes").sign_object(change.pk)
    client.post(client.get(reverse("stop-change", args=[token]))["Location"])
    assert with_access(member) == {"ona"}
    assert person.applications.get().contact_email == Billing.objects.get().email == OLD
    assert CallAnswer.objects.get().email == OLD
    assert addresses(event) == {"Ona Onaitė": OLD, "Rasa Rasaitė": NEW, "Jonas Bitė": OLD}
    assert choices() == {(OLD, "mailings", False)}


def test_a_forgotten_address_does_not_get_its_subscription_back():
    person = factories.person(OLD)
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    move_account("ona", "nauja", is_shared="no")
    move_account("nauja", "kita")
    call_command("forget", NEW)
    undo_move(person)
    assert choices() == set()


def test_the_rows_and_choices_are_recorded_only_while_the_move_can_be_undone():
    person = factories.person(OLD)
    move_account("ona", "nauja", is_shared="no")
    person.account_changes.update(changed_at=F("changed_at") - AccountChange.STOPPABLE)
    move_account("nauja", "kita")
    forget_account_changes()
    assert person.account_changes.get(move_record__has_key="choices").old_address == NEW
    undo_move(person, 1)
    assert not person.account_changes.filter(move_record__has_key="choices").exists()


def test_an_application_that_was_submitted_since_goes_back_under_any_name():
    person = factories.person(OLD, **ONA)
    move_account("ona", "nauja", is_shared="no")
    factories.submitted(person, contact_name="Kitas Žmogus", contact_email=NEW)
    undo_move(person)
    assert person.applications.get().contact_email == OLD


def test_an_invitation_that_the_mailbox_had_stays_there(member, coordinator):
    person = represent(member, "ona", **ONA)
    save_and_send_invitation(MemberInvitation(organisation=member, email=NEW, role="owner"), coordinator)
    move_account("ona", "nauja", is_shared="no")
    undo_move(person)
    assert MemberInvitation.objects.get().email == OutgoingMail.objects.get(kind="invitation").to == NEW
