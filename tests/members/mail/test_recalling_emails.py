"""Tests that a waiting email goes only while a role justifies it, and that a member misses nothing without a trace."""

from datetime import date, timedelta

import pytest
from django.db import OperationalError
from django.db.models import F
from django.utils import timezone

from applications import emails as application_emails
from cluster_portal.desk.models import Task
from cluster_portal.mail.delivery import deliver_due
from cluster_portal.mail.models import Content, OutgoingMail, Subscription
from cluster_portal.mail.outbox import Recipient, queue_notification, resend
from members.desk.merging import merge_members
from members.desk.steps import STEPS
from members.desk.steps.applying import apply_membership_step
from members.directory.message_form import recipients as message_recipients
from members.fees.notices import send_notices
from members.figures.desk.asking import _queue_request_or_reminder
from members.mail import mailings
from members.models import Mailing, Member, MemberAccessRequest, MemberInvitation, Representative, User, YearlyFigures
from members.people import emails, invitations
from members.people.roles import set_roles
from members.people.voters import create_voter
from members.privacy.erasure import anonymise
from members.upgrading import convert_old_rows
from news.events.emails import notify_event_cancelled
from news.mail.audiences import all_members_audience
from news.mail.emails import cancel_unsent_to_non_members, send_post
from news.models import Post
from tests.support import factories
from tests.support.applications import questions
from tests.support.fees import factories as fees
from tests.support.mail.sink import mail_server
from tests.support.mail.waiting import waiting
from tests.support.members.access import account, represent
from tests.support.news.access import move_account
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def alfa_and_desk():
    """Create the coordinator, and a member whose main representatives are Ona and Jonas."""
    factories.person("desk@example.org", is_staff=True)
    fees.fee_settings()
    member = factories.member("Alfa")
    represent(member, "ona")
    represent(member, "jonas")


def alfa():
    return Member.objects.get(name="Alfa")


def desk():
    return account("desk")


def ona():
    return emails.users_as_recipients([account("ona")])


def letter(to=("Alfa",), **fields):
    members = Member.objects.filter(name__in=to)
    draft = mailings.create_draft_mailing(members, desk(), subject_lt="Tema", text_lt="Tekstas", **fields)
    mailings.send_mailing(draft, desk())


def message():
    buyer = factories.person("buyer@example.org")
    emails.email_message_to_member(alfa(), message_recipients(alfa()), buyer, None, "Užsakymas", "Tekstas", "1")
    OutgoingMail.objects.filter(to=buyer.email).delete()


def announce(post):
    send_post(post, all_members_audience(post, desk()))


def registration(admits_guests=False):
    event = factories.event(members_only=not admits_guests, admits_guests=admits_guests)
    register(event, "ona")
    return event


def invitation():
    unsent = MemberInvitation(organisation=alfa(), email="rasa@example.org", role="editor")
    invitations.save_and_send_invitation(unsent, account("jonas"))


def call_to_vote():
    factories.voting(factories.person(), desk())
    OutgoingMail.objects.exclude(kind="please_vote").delete()


def of_another_program(topic):
    queue_notification("members/emails/account_made", ona(), {"user": account("ona")}, topic=topic, kind="invented")


EMAILS = {
    "notice": lambda: send_notices([fees.fee(alfa())], desk()),
    "figures": lambda: _queue_request_or_reminder(YearlyFigures(member=alfa(), year=2025), ona()),
    "edit": lambda: emails.email_member_edited(alfa(), account("jonas"), []),
    "application": lambda: application_emails.email_staff(
        factories.application(account("jonas")), "application_waiting"
    ),
    "own application": lambda: application_emails.email_applicant(
        factories.application(account("ona"), contact_email=""), "application_reopened"
    ),
    "refusal": lambda: emails.email_access_declined(
        MemberAccessRequest(pk=1, organisation=alfa(), person=account("ona"))
    ),
    "ending": lambda: apply_membership_step(STEPS["end"], alfa(), desk(), reason="Išstojo", tells=True),
    "account": lambda: emails.email_account_created(account("ona")),
    "unknown topic": lambda: of_another_program("invented"),
    "unknown kind": lambda: of_another_program(f"member:{alfa().pk}"),
    "message": message,
    "letter": letter,
    "letter to owners": lambda: letter(roles=["owner"]),
    "letter to editors": lambda: letter(roles=["editor"]),
    "mandatory": lambda: letter(duty="įstatai"),
    "mandatory to both": lambda: letter(["Alfa", "Beta"], duty="įstatai"),
    "mandatory to Beta": lambda: letter(["Beta"], duty="įstatai"),
    "public call": lambda: announce(factories.call(members_only=False)),
    "private call": lambda: announce(factories.call(members_only=True)),
    "place": registration,
    "guest's place": lambda: registration(admits_guests=True),
    "cancellation": lambda: notify_event_cancelled(registration(), "Liga"),
    "invitation": invitation,
    "written vote": lambda: questions.opened(desk()),
    "call to vote": call_to_vote,
}


def her_roles():
    return Representative.objects.filter(member=alfa(), user=account("ona"))


def update_her(**fields):
    User.objects.filter(email="ona@example.org").update(**fields)


def step(name):
    apply_membership_step(STEPS[name], alfa(), desk(), reason="Priežastis")


def name_contact(who):
    alfa().representatives.all().delete()
    Member.objects.filter(name="Alfa").update(contact_email=f"{who}@example.org")


def make_her_vote():
    Member.objects.update(is_founder=True)
    create_voter(alfa(), account("ona"))


def merge_alfa():
    merge_members(factories.member("Kita"), alfa(), {}, desk())
    Member.objects.filter(name="Alfa").update(name="Buvusi")
    Member.objects.filter(name="Kita").update(name="Alfa")


def make_post_private():
    post = Post.objects.get()
    post.members_only = True
    post.save()
    cancel_unsent_to_non_members(post)


def upgrade():
    """Store the emails as version 1.3.0 did, and migrate."""
    OutgoingMail.objects.update(roles=None)
    convert_old_rows()


CHANGES = {
    "leaves": lambda: her_roles().delete(),
    "returns": lambda: represent(alfa(), "ona"),
    "is editor": lambda: her_roles().update(role="editor"),
    "is owner": lambda: her_roles().update(role="owner"),
    "is alone": lambda: alfa().representatives.filter(user=account("jonas")).delete(),
    "is closed": lambda: update_her(is_active=False),
    "is erased": lambda: anonymise(account("ona")),
    "is mistyped": lambda: update_her(email="onute@example.org"),
    "is contact": lambda: Member.objects.update(contact_email="ona@example.org"),
    "moves": lambda: move_account("ona", "nauja"),
    "votes": make_her_vote,
    "stops voting": lambda: her_roles().filter(role="voter").delete(),
    "acts for Beta": lambda: represent(factories.member("Beta"), "ona"),
    "acts for suspended Beta": lambda: represent(factories.member("Beta", status="suspended"), "ona"),
    "subscribes": lambda: Subscription.objects.choose("ona@example.org", "news", True, "lt"),
    "is staff": lambda: update_her(is_staff=True, desk_areas=["members", "applications"]),
    "is no staff": lambda: update_her(is_staff=False),
    "expires": lambda: update_her(desk_until=date(2020, 1, 1)),
    "keeps one area": lambda: update_her(desk_areas=["members"]),
    "all leave": lambda: alfa().representatives.all().delete(),
    "contact Petras": lambda: name_contact("petras"),
    "contact Rasa": lambda: name_contact("rasa"),
    "Rasa accepts": lambda: invitations.accept_invitation(MemberInvitation.objects.get(), account("rasa")),
    "suspended": lambda: step("suspend"),
    "restored": lambda: Member.objects.update(status="active"),
    "ended": lambda: step("end"),
    "merged": merge_alfa,
    "made private": make_post_private,
    "failed": lambda: OutgoingMail.objects.update(status="failed"),
    "uncertain": lambda: OutgoingMail.objects.update(status="uncertain"),
    "aged": lambda: OutgoingMail.objects.update(created_at=F("created_at") - timedelta(days=8)),
    "Jonas got it": lambda: OutgoingMail.objects.filter(to="jonas@example.org").update(
        status="sent", sent_at=timezone.now()
    ),
    "checked": waiting,
    "upgraded": upgrade,
}


def play(story):
    """Carry out the changes and queue the email that the story names, and return who will get that email."""
    kinds = set()
    for part in story.split(", "):
        if part in CHANGES:
            CHANGES[part]()
        else:
            OutgoingMail.objects.all().delete()
            EMAILS[part]()
            kinds = set(OutgoingMail.objects.unsent().values_list("kind", flat=True))
    assert kinds
    return " ".join(waiting(kind__in=kinds))


@pytest.mark.parametrize(
    ("story", "recipients"),
    [
        # The role is gone.
        ("notice, leaves", "jonas"),
        ("notice, failed, leaves", "jonas"),
        ("notice, uncertain, leaves", "jonas"),
        ("notice, is editor", "jonas"),
        ("figures, is editor", ""),
        ("figures, is mistyped", ""),
        ("figures, failed, moves", ""),
        ("ending, leaves", "jonas"),
        ("letter to owners, is editor", "jonas"),
        ("private call, is closed", "jonas"),
        ("place, leaves", ""),
        ("written vote, is editor", "jonas"),
        ("votes, call to vote, stops voting", ""),
        ("unknown topic, leaves", ""),
        ("unknown kind, leaves", ""),
        ("is staff, edit, is no staff", "desk"),
        ("is staff, edit, expires", "desk"),
        ("is staff, application, keeps one area", "desk"),
        ("contact Petras, notice, contact Rasa", ""),
        ("figures, merged, leaves", ""),
        # A role that the email was not for does not count.
        ("acts for Beta, figures, leaves", ""),
        ("acts for Beta, notice, leaves", "jonas"),
        ("acts for suspended Beta, private call, leaves", "jonas"),
        ("is staff, figures, leaves", ""),
        ("subscribes, private call, leaves", "jonas"),
        ("subscribes, public call, made private, leaves", "jonas"),
        # One of its roles remains.
        ("acts for Beta, private call, leaves", "jonas ona"),
        ("acts for Beta, mandatory to Beta, leaves", "ona"),
        ("subscribes, public call, leaves", "jonas ona"),
        ("is staff, edit, leaves", "desk ona"),
        ("is staff, edit, keeps one area", "desk ona"),
        ("is editor, letter to editors, is owner", "ona"),
        ("message, is editor", "jonas ona"),
        ("invitation, Rasa accepts", "rasa"),
        ("invitation, contact Petras", "rasa"),
        ("figures, merged", "ona"),
        ("figures, moves", "nauja"),
        ("is contact, written vote, moves", "jonas nauja"),
        ("is contact, private call, moves", "jonas ona"),
        ("figures, leaves, returns", "ona"),
        # A change of the member's status ends its roles, except for fees.
        ("private call, suspended", ""),
        ("written vote, suspended", ""),
        ("letter, suspended", ""),
        ("figures, ended", ""),
        ("invitation, ended", ""),
        ("notice, suspended", "jonas ona"),
        ("notice, ended", "jonas ona"),
        ("suspended, letter, is editor", "ona"),
        ("suspended, letter, restored", "ona"),
        ("suspended, letter, ended", ""),
        # These need no role.
        ("account, leaves", "ona"),
        ("refusal, leaves", "ona"),
        ("is staff, account, expires", "ona"),
        ("votes, own application, leaves", "ona"),
        ("guest's place, leaves", "ona"),
        ("cancellation, leaves", "ona"),
        # What has no personal link is passed on, once.
        ("mandatory, leaves", "jonas"),
        ("mandatory, is erased", "jonas"),
        ("mandatory, merged, leaves", "jonas"),
        ("acts for Beta, mandatory to both, leaves", "jonas ona"),
        ("acts for suspended Beta, mandatory to both, leaves", "jonas ona"),
        ("contact Petras, letter, failed, contact Rasa", "rasa"),
        ("contact Petras, private call, contact Rasa", ""),
        ("message, leaves", "jonas"),
        ("is alone, message, contact Rasa", "rasa"),
        ("is alone, message, contact Rasa, checked, contact Petras, checked, contact Rasa", "rasa"),
        ("message, suspended", "jonas ona"),
        ("message, all leave", "desk"),
        ("message, ended", "desk"),
        ("message, Jonas got it, ended", ""),
        # The upgrade gives an email the roles of its topic.
        ("private call, upgraded", "jonas ona"),
        ("private call, upgraded, leaves", "jonas"),
        ("votes, call to vote, upgraded, stops voting", ""),
        ("is staff, edit, leaves, expires, upgraded", "desk"),
        ("is staff, account, expires, upgraded", "ona"),
        ("written vote, upgraded, is editor", "jonas"),
        ("cancellation, upgraded, leaves", "ona"),
        ("is staff, acts for Beta, mandatory, upgraded, leaves", "jonas ona"),
    ],
)
def test_who_gets_a_waiting_email(story, recipients):
    assert play(story) == recipients


@pytest.mark.parametrize(
    ("story", "is_missed", "tasks"),
    [
        ("mandatory, leaves", False, 0),
        ("mandatory, all leave", True, 1),
        ("mandatory, suspended", True, 1),
        ("mandatory, failed, aged, leaves", True, 1),
        ("letter, all leave", True, 0),
        ("letter to owners, Jonas got it, leaves", False, 0),
    ],
)
def test_a_letter_that_reaches_nobody_is_missed_and_a_mandatory_one_becomes_a_task(story, is_missed, tasks):
    play(story)
    assert list(Mailing.objects.get().missed_members.all()) == [alfa()] * is_missed
    assert [(task.record, task.assignee, "Tema" in task.text) for task in Task.objects.all()] == [
        (alfa(), desk(), True)
    ] * tasks


def test_the_staff_get_a_buyers_message_with_its_text_and_reply_address():
    play("message, all leave")
    passed_on = OutgoingMail.objects.unsent().get()
    assert passed_on.full_subject == "Please pass on to the member – New enquiry: Užsakymas"
    assert (passed_on.content.reply_to, "Tekstas" in passed_on.text) == ("buyer@example.org", True)


def test_a_recalled_email_loses_its_personal_link_and_can_be_queued_again():
    assert play("is alone, private call, leaves") == ""
    assert not Content.objects.filter(mails__isnull=False).exists()
    represent(alfa(), "ona")
    announce(Post.objects.get())
    assert waiting() == ["ona"]


def test_she_hears_of_her_removal_even_if_she_then_loses_the_desk():
    CHANGES["is staff"]()
    set_roles(alfa(), account("ona"), [], account("jonas"))
    CHANGES["is no staff"]()
    assert waiting(kind="people_changed") == ["jonas", "ona"]


def test_delivery_checks_an_email_that_is_sent_again(settings):
    EMAILS["private call"]()
    OutgoingMail.objects.update(status="failed")
    CHANGES["leaves"]()
    assert resend(OutgoingMail.objects.all()) == 2
    with mail_server(settings) as sink:
        deliver_due()
    assert [to for to, _content in sink.received] == [["jonas@example.org"]]
    assert OutgoingMail.objects.get(to="ona@example.org").recalled


def test_a_buyers_message_that_bounced_goes_to_the_corrected_address(settings):
    name_contact("petrs")
    message()
    with mail_server(settings) as sink:
        sink.at_recipient = "550 no such person"
        deliver_due()
        sink.at_recipient = "250 OK"
        name_contact("petras")
        deliver_due()
    assert [to for to, _content in sink.received] == [["petras@example.org"]]


def test_the_check_needs_no_query_for_each_email(django_assert_max_num_queries):
    for number in range(20):
        send_notices([fees.fee(factories.member(contact_email=f"narys{number}@example.org"))], desk())
    queue_notification("mail/emails/test", [Recipient(desk().email, "lt")], {}, topic="test")
    with django_assert_max_num_queries(20):
        assert len(waiting()) == 21


def test_an_email_whose_check_raises_an_error_fails_alone(settings, caplog):
    queue_notification("mail/emails/test", ona(), {}, topic="test", facts={"amount": "1"})
    message()
    Representative.objects.filter(user=account("jonas")).delete()
    faulty = OutgoingMail.objects.filter(topic="test")
    with mail_server(settings):
        assert deliver_due() == 1
        assert OutgoingMail.objects.get(to="jonas@example.org").recalled
        assert "nepavyko patikrinti" in faulty.get(status="failed").error
        assert "KeyError" in caplog.text
        caplog.clear()
        deliver_due()
        assert "KeyError" not in caplog.text
        assert resend(faulty) == 1
        assert (deliver_due(), faulty.get().status) == (0, "failed")


def test_a_database_that_fails_during_the_check_fails_no_email(monkeypatch):
    def time_out(addresses):
        raise OperationalError

    message()
    monkeypatch.setattr("members.mail.recalling_emails.roles_by_address", time_out)
    with pytest.raises(OperationalError):
        deliver_due()
    assert set(OutgoingMail.objects.values_list("status", flat=True)) == {"queued"}


@pytest.mark.parametrize("roles", [["owners:12"], ["desk:fee"], ["owner:Alfa"], "owner", {"ona@example.org": ["votr"]}])
def test_a_misspelt_role_raises_an_error(roles):
    with pytest.raises(ValueError, match="is no role"):
        queue_notification("mail/emails/test", ona(), {}, topic="test", roles=roles)


def test_a_guest_who_holds_no_role_gets_the_email():
    queue_notification("mail/emails/test", [Recipient("guest@example.org", "lt")], {}, topic="test", roles=["person"])
    assert waiting() == ["guest"]
