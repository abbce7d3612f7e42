"""Tests that the administrators hear of a colleague who gives herself access to a member."""

import re

import pytest

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.topics import emails_hidden_from
from members.desk.merging import merge_members
from members.models import MemberInvitation
from members.people import invitations
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.members.access import account, edit_member, represent, take_step
from tests.support.members.import_export import choose, press
from tests.support.paths import ROOT

pytestmark = pytest.mark.django_db


@pytest.fixture
def colleague():
    return factories.person("rasa@example.org", is_staff=True, desk_areas=["members"])


def appoint(member, by, who="rasa"):
    take_step(browser_of(by), member, "add_person", email=account(who).email, roles=["owner"])


def invite_herself(member, by):
    invitation = MemberInvitation(organisation=member, email=by.email, role="owner")
    invitations.accept_invitation(invitations.save_and_send_invitation(invitation, by), by)


def merge_her_own(member, by):
    hers = factories.member("Beta")
    represent(hers, "rasa")
    merge_members(member, hers, {}, by)


def import_herself(member, by):
    desk = browser_of(by)
    press(desk, choose(desk, f"name,contact_email\nAlfa,{by.email}\n"))


def end_the_seat_that_she_votes_for(member, by):
    member.is_founder = True
    member.contact_email = by.email
    member.save()
    member.representatives.create(user=by, role="voter")
    browser_of(by).post(f"/admin/members/member/{member.pk}/step/end-founding/")


WAYS = {
    "end of a seat": end_the_seat_that_she_votes_for,
    "import": import_herself,
    "step": appoint,
    "second account": lambda member, by: appoint(member, by, "rasa+2"),
    "invitation": invite_herself,
    "request": lambda member, by: invitations.grant_or_decline_request(
        invitations.request_member_access(by, member, "Alfa"), by, "owner"
    ),
    "contact": lambda member, by: edit_member(member, {"contact_email": "Rasa@example.org"}, by),
    "public email": lambda member, by: edit_member(member, {"email": by.email}, by),
    "merge": merge_her_own,
}


@pytest.mark.parametrize("way", WAYS)
def test_the_administrators_are_told_in_an_email_that_she_cannot_discard(colleague, superuser, way):
    WAYS[way](factories.member("Alfa"), colleague)
    mail = OutgoingMail.objects.get(to=superuser.email)
    assert "rasa@example.org" in mail.text
    assert "Alfa" in mail.text
    assert mail in OutgoingMail.objects.filter(emails_hidden_from(colleague))


def test_lead_coordinators_are_told_if_there_is_no_administrator(colleague, coordinator):
    appoint(factories.member(), colleague)
    assert OutgoingMail.objects.get(kind="own_access").to == coordinator.email


def test_nobody_is_told_of_a_role_for_somebody_else_or_of_a_lower_one(colleague, superuser):
    appoint(factories.member(), colleague, "ona")
    hers = factories.member()
    appoint(hers, superuser, "rasa")
    take_step(browser_of(colleague), hers, "change_role", colleague, roles=["editor"])
    assert not OutgoingMail.objects.filter(kind="own_access").exists()


@pytest.mark.lint
def test_all_code_that_creates_a_role_reports_it_or_only_sets_a_portal_up():
    creates_role = re.compile(r"(Representative\.objects|representatives|representations)\.\w*create\(|\.take_in\(")
    sources = {
        str(path.relative_to(ROOT)): path.read_text()
        for package in ("applications", "cluster_portal", "members", "news")
        for path in (ROOT / package).rglob("*.py")
    }
    silent = {
        name
        for name, code in sources.items()
        if creates_role.search(code) and "alerting_on_self_granted_access(" not in code
    }
    assert silent == {
        "applications/management/commands/seed_demo.py",
        "members/people/voters.py",
        # This reports through `emailing_role_changes`.
        "members/people/changes.py",
        # These define `take_in`, whose callers report.
        "applications/models/colleagues.py",
        "members/models/invitations.py",
    }
