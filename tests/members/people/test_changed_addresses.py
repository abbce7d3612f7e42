"""Tests of what follows a person to a new email address."""

import pytest
from django.test import Client
from django.urls import reverse

from cluster_portal.mail.models import OutgoingMail
from members import emails
from members.accounts.undoing_changes import undo_change_url
from members.models import Member, MemberInvitation, User
from members.people.access import clean_up_replaced_contact
from members.people.invitations import save_and_send_invitation
from news.models import CallAnswer
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.access import move_account, represent, with_access

pytestmark = pytest.mark.django_db
OLD = "ona@example.org"
NEW = "nauja@example.org"


@pytest.fixture
def member():
    return factories.member(contact_name="Ona Onaitė", contact_email="Ona@example.org")


def test_the_old_mailbox_loses_its_access_and_invitation_until_the_change_is_undone(member, coordinator):
    person = represent(member, "ona")
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    move_account("ona", "nauja")
    assert with_access(member) == {"nauja"}
    assert MemberInvitation.objects.get().email == NEW

    client = Client()
    client.post(client.get(undo_change_url(person.account_changes.get(what="email_changed")))["Location"])
    assert with_access(member) == {"ona"}
    assert OutgoingMail.objects.get(kind="invitation").to == OLD


def test_a_contact_person_without_a_role_cannot_give_another_address_access(member):
    factories.person(OLD)
    move_account("ona", "nauja")
    assert with_access(member) == {"ona"}


def test_queued_emails_follow_except_those_about_the_account(member):
    person = factories.person(OLD, is_staff=True, is_superuser=True)
    emails.email_member_edited(member, factories.person(), [])
    emails.email_account_created(person)
    move_account("ona", "nauja")
    recipients = dict(OutgoingMail.objects.values_list("kind", "to"))
    assert (recipients["member_edited"], recipients["account_made"]) == (NEW, OLD)


def test_an_applications_contact_follows_its_applicant():
    application = factories.submitted(factories.person(OLD), contact_email=OLD)
    move_account("ona", "nauja")
    application.refresh_from_db()
    assert application.contact_email == NEW


def test_a_mistyped_address_that_staff_correct_loses_its_access(member, client, coordinator):
    client.force_login(coordinator)
    person = User.objects.create_user(OLD, first_name="Ona", last_name="Onaitė")
    represent(member, "ona")
    url = reverse("admin:members_user_change", args=[person.pk])
    client.post(url, {**filled_in(client.get(url), "email"), "email": NEW})
    assert with_access(member) == {"nauja"}


def test_an_answer_follows_a_corrected_contact_address(member):
    CallAnswer.objects.create(post=factories.call(), member=member, email=OLD)
    Member.objects.update(contact_email=NEW)
    clean_up_replaced_contact(Member.objects.get(), OLD, "Ona Onaitė")
    assert CallAnswer.objects.get().email == NEW
