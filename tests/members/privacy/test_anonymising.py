"""Tests that an erasure finds a person where no present address of an account leads to them."""

from io import StringIO

import pytest
from django.contrib.admin.models import LogEntry
from django.core.management import call_command

from cluster_portal.mail.models import OutgoingMail
from members.models import Member, MemberInvitation
from members.people import emails
from members.people.invitations import save_and_send_invitation
from members.privacy.erasure import anonymise, describe_erasure_effects
from news.models import Registration
from tests.support import factories
from tests.support.members.privacy import ADDRESS, NAME, named_in
from tests.support.news.access import move_account, represent
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("has_successor", [False, True])
def test_an_earlier_address_is_erased_but_not_a_successors_emails(has_successor):
    address = "ona@example.org"
    person = represent(factories.member(email=address), "ona")
    emails.email_account_created(person)
    move_account("ona", "nauja")
    if has_successor:
        emails.email_account_created(represent(Member.objects.get(), "ona"))
    anonymise(person)
    assert OutgoingMail.objects.filter(to=address, kind="account_made").count() == int(has_successor)
    assert OutgoingMail.objects.filter(to=address).exists() is has_successor
    assert Member.objects.filter(email=address).exists() is has_successor


def test_a_registration_by_a_colleague_is_erased_but_not_a_namesakes():
    own = factories.member()
    other = factories.member()
    event = factories.event()
    for member in (own, other):
        Registration.objects.create(
            post=event, member=member, name="Ona Onaitė", email=f"{member.pk}@example.org", status="coming"
        )
    anonymise(represent(own, "ona", first_name="Ona", last_name="Onaitė"))
    assert Registration.objects.exclude(name="").get().member == other


def test_a_contact_person_without_an_account_is_forgotten(coordinator):
    member = factories.member(contact_name=NAME, contact_email=ADDRESS)
    factories.submitted(factories.person(), contact_name=NAME, contact_email=ADDRESS)
    save_and_send_invitation(MemberInvitation(organisation=member, email=ADDRESS, role="owner"), coordinator)
    call_command("forget", ADDRESS, stdout=StringIO())
    assert named_in() == set()


def test_the_log_keeps_a_longer_address_and_one_that_passed_to_a_desk_colleague():
    person = factories.person("info@example.org")
    move_account("info", "ona")
    successor = factories.person("info@example.org", is_staff=True)
    others = "info@example.org ilona@example.org"
    LogEntry.objects.create(user=successor, action_flag=2, object_repr=f"{others} ona@example.org")
    anonymise(person)
    assert LogEntry.objects.get().object_repr == f"{others} person-{person.pk}"


def test_the_preview_says_that_the_persons_places_are_lost():
    person = represent(factories.member(), "ona")
    register(factories.event(), "ona")
    assert "Šio žmogaus registracijos į būsimus renginius atšaukiamos." in describe_erasure_effects(person)


def test_the_log_keeps_the_name_of_a_namesakes_account(coordinator):
    person, namesake = (factories.person(first_name="Ona", last_name="Onaitė") for _ in range(2))
    LogEntry.objects.log_actions(coordinator.pk, [namesake], action_flag=2)
    anonymise(person)
    assert LogEntry.objects.get().object_repr == "Ona Onaitė"


def test_the_preview_points_out_a_public_contact_that_may_have_an_earlier_surname():
    person = represent(factories.member(public_contact="Ona Onaitė"), "ona", first_name="Ona", last_name="Jonienė")
    assert "lieka įrašas „Ona Onaitė“" in " ".join(describe_erasure_effects(person))


def test_the_log_loses_an_earlier_surname_that_it_knows(coordinator):
    person = factories.person(first_name="Ona", last_name="Onaitė")
    LogEntry.objects.log_actions(coordinator.pk, [person, factories.member()], 2, [{"added": {"object": str(person)}}])
    person.last_name = "Jonienė"
    person.save()
    anonymise(person)
    assert not LogEntry.objects.filter(change_message__contains="Onait").exists()


def test_the_page_and_the_email_say_that_an_earlier_surname_may_remain():
    person = factories.person()
    emails.email_erasure_completed(person.pk, person.email, "lt")
    assert "Ankstesnė, kitaip parašyta" in OutgoingMail.objects.get().content.text
    assert "Ankstesnė, kitaip parašyta" in " ".join(describe_erasure_effects(person))


def test_a_short_name_is_erased_from_a_title_that_fills_its_column_in_the_log(coordinator):
    title = "Li Wu " + "ą" * 194
    entry = LogEntry.objects.create(user=coordinator, object_repr=title, action_flag=1)
    person = factories.person(first_name="Li", last_name="Wu")
    anonymise(person)
    entry.refresh_from_db()
    assert entry.object_repr.startswith(f"person-{person.pk} ąą")
