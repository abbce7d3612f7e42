"""Tests of what follows a person to a new email address."""

from unittest.mock import Mock

import pytest
from allauth.account.models import EmailAddress
from django.test import Client
from django.urls import reverse

from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from members import emails
from members.models import Billing, Member, MemberInvitation, User
from members.people.access import clean_up_replaced_contact, cleaning_up_lost_roles
from members.people.invitations import save_and_send_invitation
from members.privacy.erasure import anonymise, describe_erasure_effects
from news.models import CallAnswer
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.access import move_account, represent, undo_move, with_access
from tests.support.news.answers import link
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
OLD = "ona@example.org"
NEW = "nauja@example.org"
ONA = {"first_name": "Ona", "last_name": "Onaitė"}


@pytest.fixture
def member():
    return factories.member(contact_name="Ona Onaitė", contact_email="Ona@example.org")


def test_the_old_mailbox_loses_its_access_and_invitation_until_the_change_is_undone(member, coordinator):
    person = represent(member, "ona", **ONA)
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    move_account("ona", "nauja")
    assert with_access(member) == {"nauja"}
    assert MemberInvitation.objects.get().email == NEW

    User.objects.filter(pk=person.pk).update(first_name="Kitas", last_name="Žmogus")
    undo_move(person)
    assert with_access(member) == {"ona"}
    assert OutgoingMail.objects.get(kind="invitation").to == OLD


def test_a_contact_person_without_a_role_cannot_give_another_address_access(member, client):
    EmailAddress.objects.create(user=factories.person(OLD), email=NEW, verified=True)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    page = client.post(reverse("account_email"), {"action_primary": "", "email": NEW}, follow=True)
    assert f"kontaktinis adresas tebėra {OLD}" in page.text
    assert with_access(member) == {"ona"}


def test_queued_emails_follow_except_those_about_the_account():
    member = factories.member()
    person = factories.person(OLD, is_staff=True, is_superuser=True)
    emails.email_member_edited(member, factories.person(), [])
    emails.email_account_created(person)
    move_account("ona", "nauja")
    recipients = dict(OutgoingMail.objects.values_list("kind", "to"))
    assert (recipients["member_edited"], recipients["account_made"]) == (NEW, OLD)


def test_an_applications_contact_follows_its_applicant():
    application = factories.submitted(factories.person(OLD, **ONA), contact_name="Ona Jonienė", contact_email=OLD)
    move_account("ona", "nauja")
    application.refresh_from_db()
    assert application.contact_email == NEW


def test_a_mistyped_address_that_staff_correct_loses_its_access(member, client, coordinator):
    client.force_login(coordinator)
    person = User.objects.create_user(OLD, first_name="Ona", last_name="Onaitė")
    represent(member, "ona")
    Billing.objects.create(member=factories.member(), email=OLD)
    url = reverse("admin:members_user_change", args=[person.pk])
    client.post(url, {**filled_in(client.get(url), "email"), "email": NEW})
    assert Billing.objects.get().email == OLD
    assert with_access(member) == {"nauja"}


def test_an_answer_follows_a_corrected_contact_address(member):
    CallAnswer.objects.create(post=factories.call(), member=member, email=OLD)
    Member.objects.update(contact_email=NEW)
    clean_up_replaced_contact(Member.objects.get(), OLD, "Ona Onaitė")
    assert CallAnswer.objects.get().email == NEW


@pytest.mark.slow
def test_a_shared_mailbox_stays_with_the_colleague_whom_the_contact_entry_names(coordinator):
    member = factories.member(contact_name="Rasa Rasaitė", contact_email=OLD, email=OLD)
    person = represent(member, "ona", **ONA)
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    assert "Rasa Rasaitė" in " ".join(describe_erasure_effects(person))
    Billing.objects.create(member=member, email=OLD)
    move_account("ona", "nauja")
    assert Billing.objects.get().email == OLD
    assert with_access(member) == {"ona", "nauja"}
    assert OutgoingMail.objects.get(kind="invitation").to == OLD
    with cleaning_up_lost_roles(member.representatives.all()) as sentences:
        member.representatives.all().delete()
    assert f"{OLD} anksčiau buvo šio žmogaus" in " ".join(sentences)
    anonymise(person)
    assert Member.objects.values_list("contact_name", "email").get() == ("Rasa Rasaitė", OLD)
    assert with_access(member) == {"ona"}


@pytest.mark.parametrize(("contact", "colleagues_address"), [("Rasa Rasaitė", OLD), ("Ona Onaitė", NEW)])
def test_only_a_shared_mailbox_keeps_its_choices_and_other_peoples_registrations(contact, colleagues_address):
    represent(factories.member(contact_name=contact, contact_email=OLD), "ona", **ONA)
    event = factories.event()
    register(event, "ona", "Ona Onaitė", "Jonas Bitė")
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    move_account("ona", "nauja")
    addresses = dict(event.registrations.values_list("name", "email"))
    assert addresses == {"Ona Onaitė": NEW, "Jonas Bitė": colleagues_address}
    assert dict(Subscription.objects.values_list("address", "wanted")) == {NEW: False, colleagues_address: False}


def test_an_applications_contact_under_another_name_stays():
    application = factories.submitted(factories.person(OLD, **ONA), contact_name="Rasa Rasaitė", contact_email=OLD)
    move_account("ona", "nauja")
    application.refresh_from_db()
    assert application.contact_email == OLD


def test_a_corrected_contact_hears_of_her_place_and_takes_no_other_members(member):
    event = factories.event(admits_guests=False)
    register(event, "ona", "Ona Onaitė", "Rasa Rasaitė")
    event.registrations.filter(name="Rasa Rasaitė").update(member=factories.member(contact_email=OLD))
    member.contact_email = NEW
    member.save()
    clean_up_replaced_contact(member, OLD, "Ona Onaitė")
    assert OutgoingMail.objects.get(to=NEW).kind == "registered"
    assert dict(event.registrations.values_list("name", "email")) == {"Ona Onaitė": NEW, "Rasa Rasaitė": OLD}


def test_an_event_link_for_the_old_address_says_where_the_registration_is(member, client):
    represent(member, "ona", **ONA)
    event = factories.event()
    register(event, "ona")
    move_account("ona", "nauja")
    assert "prisijungę nauju adresu" in client.get(link(event, "ona"), follow=True).text


def test_unsubscribing_outlasts_an_older_choice_of_the_new_address():
    factories.person(OLD)
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    move_account("ona", "nauja")
    assert Subscription.objects.values_list("address", "wanted").get() == (NEW, False)


def test_the_timeline_says_that_the_contact_address_followed(member, client, coordinator):
    represent(member, "ona", **ONA)
    move_account("ona", "nauja")
    client.force_login(coordinator)
    url = reverse("admin:members_member_overview", args=[member.pk])
    assert "pakeitė savo el." in client.get(url).text
    undo_move(User.objects.get(email=NEW))
    assert "atšaukė savo el." in client.get(url).text


def test_making_the_primary_address_primary_again_keeps_its_choices(client):
    factories.person(OLD)
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    assert client.post(reverse("account_email"), {"action_primary": "", "email": OLD}).url == reverse("account_email")
    assert Subscription.objects.refused(Announcement.NEWS) == {OLD}


def test_a_move_that_fails_leaves_the_account_at_its_address_and_reports_no_success(monkeypatch):
    person = factories.person(OLD)
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    client = Client(raise_request_exception=False)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    monkeypatch.setattr("members.people.moving.merge_choices", Mock(side_effect=RuntimeError))
    assert client.post(reverse("account_email"), {"action_primary": "", "email": NEW}).status_code == 500
    assert User.objects.get(pk=person.pk).email == OLD
    assert not list(client.get(reverse("account_email")).context["messages"])


@pytest.mark.parametrize("name", [ONA, {}])
def test_refusals_outlast_stays_at_shared_mailboxes_without_unsubscribing_their_readers(name):
    member = factories.member(contact_name="Rasa", contact_email=NEW)
    represent(member, "ona", **name)
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    factories.member(contact_name="Administracija", contact_email="biuras@example.org")
    Subscription.objects.choose("kita@example.org", Announcement.MAILINGS, True, "lt")
    Subscription.objects.choose(OLD, Announcement.MAILINGS, False, "lt")
    Subscription.objects.choose(OLD, Announcement.NEWS, True, "lt")
    move_account("ona", "nauja")
    Subscription.objects.choose(NEW, Announcement.NEWS, False, "lt")
    move_account("nauja", "biuras")
    move_account("biuras", "kita")
    assert Subscription.objects.refused(Announcement.MAILINGS) == {"kita@example.org"}
    assert Subscription.objects.refused(Announcement.NEWS) == {NEW, "kita@example.org"}
    assert Member.objects.get(pk=member.pk).contact_email == NEW


def test_of_two_registrations_the_one_with_an_attendance_is_kept():
    factories.person(OLD)
    event = factories.event()
    register(event, "nauja", "Ona")
    event.registrations.create(name="Ona", email=OLD, language="lt", status="coming", attended=True)
    move_account("ona", "nauja")
    assert event.registrations.listed().values_list("email", "attended").get() == (NEW, True)


def test_another_members_invitation_stays_with_its_email(coordinator):
    factories.person(OLD)
    save_and_send_invitation(MemberInvitation(organisation=factories.member(), email=OLD, role="owner"), coordinator)
    move_account("ona", "nauja")
    assert MemberInvitation.objects.get().email == OutgoingMail.objects.get(kind="invitation").to == OLD


def test_a_visit_to_a_shared_mailbox_and_back_changes_nothing_for_either_reader(client):
    member = factories.member(contact_name="Rasa Rasaitė", contact_email=NEW)
    EmailAddress.objects.create(user=represent(member, "ona", **ONA), email=NEW, verified=True)
    Billing.objects.create(member=member, email=OLD)
    event = factories.event()
    register(event, "ona", "Jonas Bitė")
    register(event, "nauja", "Ona Tomaitė")
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    page = client.post(reverse("account_email"), {"action_primary": "", "email": NEW}, follow=True)
    assert "gali skaityti ir kiti" in page.text
    assert dict(Subscription.objects.values_list("address", "wanted")) == {NEW: True}

    client.post(reverse("account_email"), {"action_primary": "", "email": OLD})
    assert dict(Subscription.objects.values_list("address", "wanted")) == {OLD: False, NEW: True}
    assert dict(event.registrations.values_list("name", "email")) == {"Jonas Bitė": OLD, "Ona Tomaitė": NEW}
    assert Billing.objects.get().email == OLD


def test_saving_a_shared_mailboxs_unchanged_choices_keeps_the_accounts_subscription():
    represent(factories.member(contact_name="Rasa Rasaitė", contact_email=NEW), "ona", **ONA)
    Subscription.objects.choose(OLD, Announcement.NEWS, True, "lt")
    move_account("ona", "nauja")
    Subscription.objects.choose(NEW, Announcement.NEWS, False, "lt")
    move_account("nauja", "ona")
    assert Subscription.objects.wanting(Announcement.NEWS).get().address == OLD


def test_the_page_says_that_the_contact_address_followed(member, client):
    EmailAddress.objects.create(user=represent(member, "ona", **ONA), email=NEW, verified=True)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    page = client.post(reverse("account_email"), {"action_primary": "", "email": NEW}, follow=True)
    assert f"Pakeistas ir organizacijos „{member}“ kontaktinis adresas" in page.text
