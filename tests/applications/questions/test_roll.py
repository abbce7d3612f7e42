"""Tests that the desk cannot cast a member's vote unseen."""

import pghistory
import pytest
from django.urls import reverse

from applications import tasks
from applications.exceptions import NotEntitled
from applications.workflow import voting
from members.desk.merging import merge_members
from members.models import AccountChange, MemberInvitation, User
from members.people.changes import PeopleChange
from members.people.entered import EnteredPerson
from members.people.invitations import (
    accept_invitation,
    grant_or_decline_request,
    request_member_access,
    save_and_send_invitation,
)
from tests.support import factories
from tests.support.applications.questions import CONTACT, emails, link_in, member_with_owner, opened, recipients
from tests.support.clock import in_days

pytestmark = pytest.mark.django_db


def appoint(member, address, by, role="owner", **change):
    """Give a role as the desk's pages do."""
    person = EnteredPerson(address, account=User.objects.filter(email=address).first())
    with pghistory.context(user=by.pk, url=reverse("admin:members_member_changelist")):
        PeopleChange(member, by, roles={person: {role}}, **change).save()
    return User.objects.get(email=address)


def accept(invitation, person):
    with pghistory.context(user=person.pk, url="/kvietimas/"):
        assert accept_invitation(invitation, person)
    return person


def invite(member, by, person=None):
    person = person or factories.person()
    invitation = MemberInvitation(organisation=member, email=person.email, role="owner")
    return accept(save_and_send_invitation(invitation, by), person)


def grant(member, by, person=None):
    person = person or factories.person()
    with pghistory.context(user=by.pk, url="/prieiga/"):
        grant_or_decline_request(request_member_access(person, member, member.name), by, "owner")
    return person


def add(member, by, person=None):
    return appoint(member, (person or factories.person()).email, by)


def merge(member, by, person=None):
    duplicate = member_with_owner(owner=person)
    with pghistory.context(user=by.pk, url=reverse("admin:members_member_changelist")):
        merge_members(member, duplicate, {}, by)
    return duplicate.owner


def refusal(question, person):
    """Try to vote, and return why it was refused."""
    try:
        voting.cast_vote(question, person, "for")
    except NotEntitled as error:
        return error.message
    return ""


def test_the_contact_whom_the_opening_invites_votes_at_once(coordinator, alfa):
    question = opened(coordinator)
    assert "/kvietimas/" in emails(question, "please_vote").get(to=CONTACT).content.text
    assert not refusal(question, accept(MemberInvitation.objects.get(), factories.person(CONTACT)))
    tasks.call_new_voters()
    assert not emails(question, "new_representative")
    assert emails(question, "please_vote").count() == 1


@pytest.mark.parametrize("give_role", [add, invite, grant, merge])
def test_whom_staff_appoint_waits_a_day_from_when_the_contact_is_told(coordinator, alfa, clock, give_role):
    question = opened(coordinator)
    person = give_role(alfa, coordinator)
    clock.move(days=2)
    assert refusal(question, person)

    assert tasks.call_new_voters() == 1
    assert person.email in emails(question, "new_representative").get(to=CONTACT).content.text
    clock.move(hours=23, minutes=59)
    assert tasks.call_new_voters() == 0
    assert refusal(question, person)

    clock.move(minutes=1)
    assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
    link = link_in(emails(question, "please_vote").get(to=person.email))
    assert voting.cast_vote(question, person, "for", link=link).founder == alfa


def test_replacing_the_contact_does_not_hide_the_appointment(coordinator, alfa):
    question = opened(coordinator)
    appoint(alfa, "kitas@example.org", coordinator, contact=EnteredPerson("kitas@example.org"), contact_has_left=True)
    tasks.call_new_voters()
    assert question.title not in emails(question, "new_representative").get(to=CONTACT).content.text
    assert not emails(question, "please_vote")


@pytest.mark.parametrize("give_role", [invite, grant])
def test_only_a_representative_who_may_vote_lets_another_in_at_once(coordinator, give_role):
    member = member_with_owner()
    question = opened(coordinator)
    waiting = add(member, coordinator)
    tasks.call_new_voters()
    assert refusal(question, give_role(member, waiting))
    assert not refusal(question, give_role(member, member.owner))


@pytest.mark.parametrize("give_role", [add, invite, grant, merge])
def test_staff_who_appointed_themselves_only_record_paper_votes(coordinator, alfa, give_role):
    give_role(alfa, coordinator, coordinator)
    question = opened(coordinator)
    assert "pasiskyrėte patys" in refusal(question, coordinator)
    assert not emails(question, "please_vote")
    voting.record_votes(question, coordinator, {alfa: "for"}, in_days(0), "Raštas")
    assert recipients(question, "vote_recorded") == [CONTACT]


def test_a_second_account_in_a_staff_mailbox_does_not_vote(coordinator, alfa):
    alias = appoint(alfa, coordinator.email.replace("@", "+alfa@"), coordinator)
    assert refusal(opened(coordinator), alias)


def test_staff_vote_for_a_member_that_chose_them_even_when_the_invitation_is_gone(coordinator):
    member = member_with_owner()
    invite(member, member.owner, coordinator)
    MemberInvitation.objects.all().delete()
    assert not refusal(opened(coordinator), coordinator)


@pytest.mark.parametrize("is_employer", [True, False])
def test_staff_make_themselves_the_voter_of_the_coordinating_founder_only(coordinator, clock, is_employer):
    appoint(factories.member(is_founder=True, is_coordinator=is_employer), coordinator.email, coordinator, "voter")
    question = opened(coordinator)
    assert refusal(question, coordinator)
    clock.move(days=2)
    tasks.call_new_voters()
    assert bool(emails(question, "please_vote")) == is_employer
    assert bool(refusal(question, coordinator)) != is_employer


def test_an_address_that_staff_correct_waits_and_its_old_link_dies(coordinator, alfa, clock):
    person = appoint(alfa, "klaida@example.org", coordinator)
    question = opened(coordinator)
    old_link = link_in(emails(question, "please_vote").get())
    User.objects.filter(pk=person.pk).update(email="ona@example.org")
    assert refusal(question, person)
    tasks.call_new_voters()
    assert CONTACT in recipients(question, "new_representative")
    clock.move(days=1)
    assert old_link.person() is None
    assert not refusal(question, person)


def test_people_who_change_their_own_address_do_not_wait(coordinator):
    person = member_with_owner().owner
    question = opened(coordinator)
    AccountChange.objects.create(user=person, what="email_changed", old_address=person.email)
    User.objects.filter(pk=person.pk).update(email="nauja@example.org")
    assert not refusal(question, person)


@pytest.mark.parametrize("give_role", [add, invite, grant])
def test_leaving_the_staff_gives_no_vote_to_somebody_who_appointed_themselves(coordinator, alfa, give_role):
    give_role(alfa, coordinator, coordinator)
    MemberInvitation.objects.all().delete()
    question = opened(coordinator)
    User.objects.filter(pk=coordinator.pk).update(is_staff=False, is_superuser=False)
    assert "pasiskyrėte patys" in refusal(question, User.objects.get(pk=coordinator.pk))
