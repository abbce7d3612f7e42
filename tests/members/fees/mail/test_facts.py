"""Tests that an email about fees goes only while the books say the same, and that what is owed returns to the desk."""

from datetime import timedelta
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from members.desk.merging import merge_members
from members.fees import ledger, notices
from members.fees.access import notify_of_remaining_debt
from members.fees.desk.rows import load_fee_rows
from members.fees.reminders import fees_not_reminded_lately, send_reminders
from members.models import Billing, Departure, Fee, FeeSettings, Member, MembershipStep, Payment, PaymentNotice
from members.upgrading import convert_old_rows
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.mail.waiting import waiting
from tests.support.members.access import account, represent

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def member_with_a_fee(coordinator):
    fees.fee_settings()
    member = factories.member("Alfa")
    represent(member, "ona")
    fees.fee(member)


def fee():
    return Fee.objects.earliest("pk")


def send_notices():
    notices.send_notices(notices.fees_awaiting_first_notice(), fees.staff_member())


def change_amount(amount):
    ledger.change_amount(fee(), Decimal(amount))
    notices.notify_of_new_amounts(fee().member, [fee()], fees.staff_member())


def undo_payment():
    payment = Payment.objects.filter(reverses=None).latest("pk")
    reversal = ledger.build_reversal(payment, Payment.Cause.MISTAKE, day=payment.day, by=payment.recorded_by)
    ledger.record_payments([reversal])


def end_membership():
    Member.objects.update(status="former")
    fee().member.steps.create(
        kind=MembershipStep.Kind.END, day=timezone.localdate(), reason="Išeina", by=fees.staff_member()
    )
    notify_of_remaining_debt(fee().member)


def put_on_hold():
    day = timezone.localdate() + timedelta(days=9)
    decision = {"choice": "waive", "amounts": {str(fee().pk): "600.00"}}
    Departure.objects.create(member=fee().member, asked_by=account("ona"), day=day, reason="Išeina")
    confirmation = {"confirmed_day": day, "confirmed_reason": "Išeina", "confirmed_by": fees.staff_member()}
    Departure.objects.update(**confirmation, confirmed_at=timezone.now(), about_fees=decision)


def deliver(**filters):
    waiting()
    OutgoingMail.objects.filter(status="queued", **filters).update(status="sent", sent_at=timezone.now())


def upgrade():
    """Store the emails as versions 1.2.0 and 1.3.0 did, and migrate twice."""
    for mail in OutgoingMail.objects.filter(facts__isnull=False):
        labels = "".join(f"fee:{stated['pk']} " for stated in mail.facts["fees"])
        OutgoingMail.objects.filter(pk=mail.pk).update(roles=None, facts=None, occasion=f"{labels}0a1b")
    for _time in range(2):
        convert_old_rows()


STEPS = {
    "notice": send_notices,
    "again": lambda: notices.resend_notice(fee(), fees.staff_member()),
    "overdue": lambda: fees.notice(fee(), due_in=-5),
    "last day passes": lambda: Fee.objects.update(due_on=timezone.localdate() - timedelta(days=1)),
    "reminder": lambda: send_reminders([fee().member_id]),
    "deferred": lambda: Fee.objects.filter(kind="yearly").update(deferred_until=timezone.localdate() + timedelta(9)),
    "overdue entry fee": lambda: fees.notice(fees.fee(fee().member, "150", kind="entry"), due_in=-5),
    "entry fee": lambda: fees.fee(fee().member, "150", kind="entry"),
    "paid": lambda: fees.payment(fee(), fee().left),
    "part paid": lambda: fees.payment(fee(), "200"),
    "undone": undo_payment,
    "raised": lambda: change_amount(700),
    "lowered back": lambda: change_amount(600),
    "lowered to the paid": lambda: change_amount(200),
    "waived": lambda: change_amount(0),
    "new account": lambda: FeeSettings.objects.update(iban="LT601010012345678901"),
    "new payee": lambda: FeeSettings.objects.update(payee="VšĮ Nauja"),
    "replaced": lambda: notices.replace_notices_with_old_account(fees.staff_member()),
    "renamed": lambda: Member.objects.update(legal_name="UAB Kita"),
    "merged": lambda: merge_members(factories.member("Kita"), fee().member, {}, fees.staff_member()),
    "on hold": put_on_hold,
    "stays": lambda: Departure.objects.all().delete(),
    "ended": end_membership,
    "readmitted": lambda: Member.objects.update(status="active"),
    "second owner": lambda: represent(fee().member, "jonas"),
    "Ona leaves": lambda: account("ona").representations.all().delete(),
    "Rasa is contact": lambda: Member.objects.update(contact_email="rasa@example.org"),
    "billing email": lambda: Billing.objects.create(member=fee().member, email="buhalterija@example.org"),
    "failed": lambda: OutgoingMail.objects.filter(status="queued").update(status="failed"),
    "uncertain": lambda: OutgoingMail.objects.filter(status="queued").update(status="uncertain"),
    "delivered": deliver,
    "Jonas got it": lambda: deliver(to="jonas@example.org"),
    "checked": waiting,
    "upgraded": upgrade,
}


def play(story):
    """Take the story's steps, and return the kinds of the emails about fees that will go."""
    for step in story.split(", "):
        STEPS[step]()
    waiting()
    return " ".join(mail.kind for mail in OutgoingMail.objects.unsent().filter(topic__startswith="fee:"))


@pytest.mark.parametrize(
    ("story", "goes", "to_send", "to_remind_of"),
    [
        ("notice", "notice", 0, 0),
        ("notice, entry fee", "notice", 150, 0),
        ("notice, paid, undone", "notice", 0, 0),
        ("notice, paid", "", 0, 0),
        ("notice, failed, paid", "", 0, 0),
        ("notice, uncertain, paid", "", 0, 0),
        ("notice, part paid", "", 400, 0),
        ("notice, paid, checked, undone", "", 600, 0),
        ("entry fee, notice, paid", "", 150, 0),
        ("notice, raised", "notice", 0, 0),
        ("notice, raised, lowered back", "notice", 0, 0),
        ("notice, new account", "", 600, 0),
        ("notice, renamed", "", 600, 0),
        ("notice, merged", "", 600, 0),
        ("notice, on hold", "", 0, 0),
        ("notice, on hold, checked, stays", "", 600, 0),
        ("notice, Ona leaves", "", 600, 0),
        ("Ona leaves, Rasa is contact, notice, failed, billing email", "", 600, 0),
        ("notice, billing email", "notice", 0, 0),
        # The member has this notice already.
        ("notice, delivered, again, part paid", "", 0, 0),
        ("second owner, notice, Jonas got it, failed, part paid", "", 0, 0),
        ("notice, delivered, again, paid, checked, undone", "", 0, 0),
        # It has only a notice for another amount.
        ("notice, delivered, raised, part paid", "", 500, 0),
        ("overdue, reminder", "reminder", 0, 0),
        ("overdue, reminder, paid", "", 0, 0),
        ("overdue, reminder, deferred", "", 0, 0),
        ("overdue, overdue entry fee, reminder, deferred", "", 0, 150),
        ("overdue, overdue entry fee, deferred, reminder", "reminder", 0, 0),
        ("notice, deferred", "notice", 0, 0),
        ("overdue, reminder, part paid", "", 0, 400),
        ("overdue, reminder, new account", "", 0, 0),
        ("overdue, reminder, new account, replaced", "notice", 0, 600),
        ("overdue, new account, replaced, new payee, checked, replaced", "notice", 0, 600),
        ("notice, new account, replaced", "notice", 0, 0),
        ("notice, delivered, new account, replaced, delivered, again, part paid", "", 0, 0),
        # It has only a notice with the old account.
        ("notice, delivered, new account, replaced, part paid", "", 400, 0),
        ("overdue, new account, replaced, part paid", "", 400, 0),
        ("overdue, reminder, on hold, checked, stays", "", 0, 600),
        ("overdue, reminder, Ona leaves", "", 0, 600),
        ("second owner, overdue, reminder, Ona leaves", "reminder", 0, 0),
        ("second owner, overdue, reminder, Jonas got it, part paid", "", 0, 0),
        ("overdue, again, part paid", "", 0, 400),
        # Nobody is reminded of a notice that they never got.
        ("notice, part paid, checked, last day passes", "", 400, 0),
        ("notice, delivered, waived", "nothing_left", 0, 0),
        ("notice, delivered, waived, raised", "notice", 0, 0),
        ("notice, delivered, part paid, lowered to the paid, undone", "", 200, 0),
        ("notice, delivered, part paid, waived, undone", "", 0, 0),
        ("notice, delivered, ended", "remaining_debt", 0, 0),
        ("notice, delivered, ended, part paid", "", 0, 0),
        ("notice, delivered, ended, new account", "", 0, 0),
        ("notice, delivered, ended, readmitted", "", 0, 0),
        ("notice, delivered, ended, merged", "", 0, 0),
        ("entry fee, notice, upgraded", "notice", 0, 0),
        ("entry fee, notice, upgraded, paid", "", 150, 0),
        ("notice, part paid, upgraded", "", 400, 0),
        ("notice, upgraded, Ona leaves", "", 600, 0),
        ("notice, delivered, again, upgraded, part paid", "", 0, 0),
        ("overdue, reminder, upgraded", "reminder", 0, 0),
        ("notice, delivered, waived, upgraded", "nothing_left", 0, 0),
        ("notice, delivered, part paid, lowered to the paid, undone, upgraded", "", 200, 0),
    ],
)
def test_what_goes_and_what_returns_to_the_desk(story, goes, to_send, to_remind_of):
    assert play(story) == goes
    assert sum(one.left for one in notices.fees_awaiting_first_notice()) == to_send
    assert sum(one.left for one in fees_not_reminded_lately()) == to_remind_of


@pytest.mark.parametrize(
    ("story", "tasks"),
    [
        ("second owner, notice, delivered, waived, entry fee, notice", 1),
        ("notice, delivered, waived, Ona leaves", 1),
        ("second owner, notice, delivered, waived, Ona leaves", 0),
        ("notice, delivered, waived, raised", 0),
    ],
)
def test_the_desk_is_asked_to_say_that_nothing_is_left_if_that_email_reached_nobody(story, tasks):
    play(story)
    assert Task.objects.count() == tasks


def test_the_desk_sends_a_recalled_notice_with_the_whole_time_to_pay(coordinator):
    desk = browser_of(coordinator)
    play("notice, part paid, checked, last day passes")
    assert PaymentNotice.objects.count() == 1
    assert waits(desk)["fees-to-send"]
    url = reverse("admin:fee-notice", args=[fee().pk])
    desk.post(url, filled_in(desk.get(url), "seen"))
    assert waiting(kind="notice") == ["ona"]
    assert (fee().notice.to_pay, fee().due_on) == (400, timezone.localdate() + timedelta(days=30))
    assert not waits(desk).get("fees-to-send")


@pytest.mark.parametrize(
    ("story", "is_sent"),
    [
        ("entry fee, notice", False),
        ("entry fee, notice, delivered", True),
        ("entry fee, notice, delivered, upgraded", True),
    ],
)
def test_the_desk_says_that_a_notice_was_sent_only_once_it_has_left(story, is_sent):
    play(story)
    assert [bool(row.notice_emailed_at) for row in load_fee_rows(Fee.objects.all())] == [is_sent, is_sent]
