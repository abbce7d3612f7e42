"""Tests of handing the desk over, of undoing that, and of removing a predecessor."""

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse
from django.utils.timezone import localdate, now

from cluster_portal.desk.models import Task
from cluster_portal.desk.permissions import is_lead_coordinator
from cluster_portal.desk.tasks import forget_snoozed
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.models import Member, MemberInvitation, Representative, User
from members.people.contact_persons import open_invitations
from members.people.invitations import describe_why_invalid, resend_invitation, save_and_send_invitation
from members.privacy.erasure import anonymise
from tests.support import desk_pages, factories
from tests.support.clients import browser_of
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
ONA = "ona@example.org"


def submit(by: User, email: str = ONA, **typed: str):
    return browser_of(by).post(reverse("admin:hand-over"), {"email": email, "email_again": email, **typed})


def hand_over(by: User, email: str = ONA) -> User:
    assert submit(by, email).status_code == 302
    return User.objects.get(email=email.lower())


def remove(by: User, person: User):
    return browser_of(by).post(reverse("admin:colleague-remove", args=[person.pk]), {"seen": ""})


def administrators() -> set[User]:
    return set(User.objects.filter(is_superuser=True))


@pytest.fixture
def work(superuser):
    Task.objects.create(text="Paskambinti", due_on=localdate(), assignee=superuser)
    invitation = MemberInvitation(organisation=factories.member(), email="jonas@example.org", role="owner")
    save_and_send_invitation(invitation, superuser)


def test_the_successor_gets_the_work_and_removes_the_first_coordinator(superuser, work):
    ona = hand_over(superuser)
    assert (administrators(), Task.objects.get().assignee, ona.has_usable_password()) == ({superuser, ona}, ona, False)
    assert OutgoingMail.objects.get(to=ONA).subject == "Jums perduoti koordinatoriaus darbai"
    removal = reverse("admin:colleague-remove", args=[superuser.pk])
    assert removal in markup(browser_of(ona).get("/admin/"))
    assert markup(browser_of(ona).get("/admin/colleagues/")).count("Administratorius") == 2
    assert browser_of(ona).post("/admin/colleagues/", {"end": superuser.pk})["Location"] == removal
    for _press in range(2):
        remove(ona, superuser)
    assert (administrators(), browser_of(superuser).get("/admin/").status_code) == ({ona}, 403)
    assert OutgoingMail.objects.get(kind="desk_access_removed").to == superuser.email


@pytest.mark.parametrize("has_hidden_it_too", [False, True])
def test_what_was_dismissed_stays_so_for_the_successor_until_it_changes(superuser, has_hidden_it_too):
    seen, put_off, changed, seen_later = (
        factories.member(name, edited_at=now() - timedelta(days=1008)) for name in ("Alfa", "Beta", "Gama", "Delta")
    )
    snooze = reverse("admin:snooze")
    for member, until in ((seen, ""), (put_off, localdate() + timedelta(days=7)), (changed, "")):
        browser_of(superuser).post(snooze, {"source": "members-edited", "record": member.pk, "until": until})
    if has_hidden_it_too:
        browser_of(factories.person(ONA, is_staff=True)).post(snooze, {"source": "members-edited", "record": seen.pk})
    Member.objects.filter(pk=changed.pk).update(edited_at=now())
    assert "nebus rodomi ir šiam asmeniui" in markup(browser_of(superuser).get(reverse("admin:hand-over")))

    ona = hand_over(superuser)
    assert desk_pages.waits(browser_of(ona))["members-edited"] == ["Delta", "Gama"]
    browser_of(superuser).post(snooze, {"source": "members-edited", "record": seen_later.pk})
    remove(ona, superuser)
    forget_snoozed()
    assert desk_pages.waits(browser_of(ona))["members-edited"] == ["Gama"]


def test_invitations_outlast_several_handovers_and_keep_their_sender(superuser, work):
    ona = hand_over(superuser)
    remove(ona, superuser)
    remove(ona, hand_over(ona, "klaida@example.org"))
    remove(hand_over(ona, "rasa@example.org"), ona)
    invitation = open_invitations().get()
    assert (describe_why_invalid(invitation), invitation.invited_by) == ("", superuser)


def test_an_invitation_that_the_successor_sends_again_is_hers(superuser, work):
    ona = hand_over(superuser)
    resend_invitation(MemberInvitation.objects.get(), ona)
    assert MemberInvitation.objects.get().invited_by == ona


def test_the_invitations_of_an_administrator_who_never_handed_over_lapse(superuser, work):
    remove(factories.person(is_staff=True, is_superuser=True), superuser)
    assert describe_why_invalid(MemberInvitation.objects.get()) != ""


def test_a_handover_to_a_wrong_address_is_undone(superuser, work):
    wrong = hand_over(superuser, "klaida@example.org")
    assert wrong.email in submit(superuser).context["obstacles"][0]
    remove(superuser, wrong)
    assert (administrators(), Task.objects.get().assignee) == ({superuser}, superuser)
    check_unsent_emails()
    assert OutgoingMail.objects.get(to=wrong.email).status == OutgoingMail.Status.DISCARDED
    assert hand_over(superuser).is_superuser


def test_a_slip_or_a_preview_changes_nothing_and_keeps_what_was_typed(superuser):
    closed = factories.person(is_active=False)
    for email, typed in (
        (ONA, {"email_again": "oma@example.org"}),
        (ONA, {"_preview": ""}),
        (superuser.email, {}),
        (closed.email, {}),
    ):
        assert f'value="{email}"' in markup(submit(superuser, email, **typed))
    assert (administrators(), OutgoingMail.objects.count()) == ({superuser}, 0)


def test_nobody_hands_over_more_than_they_have(coordinator):
    deputy = factories.person(is_staff=True, desk_until=localdate())
    assert (submit(deputy).status_code, remove(deputy, coordinator).status_code) == (403, 403)
    successor = hand_over(coordinator, deputy.email.upper())
    assert (successor, is_lead_coordinator(successor), administrators()) == (deputy, True, set())


def test_the_last_administrator_stays(superuser, coordinator):
    for by in (superuser, coordinator):
        assert len(remove(by, superuser).context["obstacles"]) == 1
    assert administrators() == {superuser}


def test_a_predecessor_who_is_invited_back_has_no_successor(superuser):
    ona = hand_over(superuser)
    remove(ona, superuser)
    browser_of(ona).post("/admin/colleagues/", {"email": superuser.email, "areas": ["news"]})
    superuser.refresh_from_db()
    assert (superuser.is_staff, superuser.is_superuser, superuser.successor) == (True, False, None)


def test_undoing_a_second_handover_keeps_the_first(superuser, work):
    ona = hand_over(superuser)
    remove(ona, hand_over(ona, "klaida@example.org"))
    remove(ona, superuser)
    assert describe_why_invalid(open_invitations().get()) == ""


def test_removing_a_successor_who_has_handed_over_says_who_keeps_the_desk(superuser):
    ona = hand_over(superuser)
    rasa = hand_over(ona, "rasa@example.org")
    assert rasa.email in markup(browser_of(superuser).get(reverse("admin:colleague-remove", args=[ona.pk])))
    remove(superuser, ona)
    superuser.refresh_from_db()
    assert superuser.successor == rasa


def test_what_a_predecessor_sent_as_a_main_representative_lapses_with_that_role(superuser, work):
    remove(hand_over(superuser), superuser)
    MemberInvitation.objects.update(invited_at=now() - timedelta(days=1))
    invitation = MemberInvitation.objects.get()
    Representative.objects.create(member=invitation.organisation, user=superuser, role="owner").delete()
    assert describe_why_invalid(invitation) != ""
    assert not open_invitations().exists()


def test_a_successors_closed_account_does_not_block_another_handover(superuser):
    User.objects.filter(pk=hand_over(superuser).pk).update(is_active=False)
    assert hand_over(superuser, "rasa@example.org").predecessors.get() == superuser


def test_the_invitations_of_an_erased_predecessor_stay_valid(superuser, work):
    remove(hand_over(superuser), superuser)
    anonymise(superuser)
    assert describe_why_invalid(open_invitations().get()) == ""


def test_an_invitation_passes_on_although_its_sender_became_the_members_voter(superuser, work):
    MemberInvitation.objects.update(invited_at=now() - timedelta(days=1))
    member = MemberInvitation.objects.get().organisation
    member.is_founder = True
    member.save()
    member.representatives.create(user=superuser, role="voter")
    remove(hand_over(superuser), superuser)
    assert describe_why_invalid(open_invitations().get()) == ""


def test_the_successors_link_opens_the_log_in_in_the_language_of_the_email(superuser):
    factories.person(ONA, language="en")
    ona = hand_over(superuser)
    (link,) = re.findall(r"/en/\S+next=\S+", OutgoingMail.objects.get(to=ONA).text)
    assert '<html lang="en"' in Client().get(link).text
    assert browser_of(ona).get(link)["Location"] == "/admin/"


@pytest.mark.parametrize(("status", "is_promised"), [("active", True), ("former", False)])
def test_only_a_current_members_invitation_is_said_to_stay_valid(superuser, work, status, is_promised):
    Member.objects.update(status=status)
    assert ("(1), galios ir toliau" in browser_of(superuser).get(reverse("admin:hand-over")).text) == is_promised
