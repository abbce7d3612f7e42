"""Takes back the emails about fees that have gone out of date while they wait in the outbox.

A recalled email is never sent, and the desk cannot resend it.
"""

from collections.abc import Collection, Iterable
from datetime import datetime

from django.db.models import OuterRef, Q, Subquery

from cluster_portal.mail.models import REMINDER, OutgoingMail, OutgoingMailQuerySet
from members.fees.account import load_member_account
from members.fees.mail.lookups import (
    fee_emails_of_members,
    fee_topic,
    mentioned_fee_pks,
    mentions_fee_filter,
    other_balance_filter,
)
from members.models import Fee, PaymentNotice

# This is the `OutgoingMail.kind` of an email that has notices.
NOTICE = "notice"
# This is the kind of the email which says that a notice need not be paid.
NOTHING_LEFT = "nothing_left"
# This is the kind of the email which tells a former member what it still owes.
REMAINING_DEBT = "remaining_debt"
GONE = [OutgoingMail.Status.SENDING, OutgoingMail.Status.SENT, OutgoingMail.Status.UNCERTAIN]


def recall_emails(fees: Iterable[Fee]) -> None:
    """Recall every unsent email about the fees of these fees' members, without a replacement."""
    member_pks = {fee.member_id for fee in fees}
    recall_reminders(member_pks)
    fee_emails_of_members(member_pks).recall()


def unsent_notice_emails(member_pk: int) -> list[tuple[OutgoingMailQuerySet, set[int]]]:
    """Return each unsent email with notices of the member: its copy for each recipient, and the keys of its fees."""
    unsent = fee_emails_of_members([member_pk]).filter(kind=NOTICE).unsent()
    emails = [unsent.filter(occasion=occasion) for occasion in set(unsent.values_list("occasion", flat=True))]
    return [(copies, mentioned_fee_pks([member_pk], copies)) for copies in emails]


def fee_pks_with_unsent_notices(member_pks: Collection[int]) -> set[int]:
    """Return the primary keys of these members' fees whose notices can still be sent or resent."""
    return mentioned_fee_pks(member_pks, OutgoingMail.objects.filter(kind=NOTICE).unsent())


def was_notice_emailed_since(fee: Fee, moment: datetime) -> bool:
    """Return whether an email with a notice of this fee was queued since the moment, and may have reached somebody."""
    gone = OutgoingMail.objects.filter(kind=NOTICE, status__in=GONE, created_at__gte=moment)
    return fee.pk in mentioned_fee_pks([fee.member_id], gone)


def last_emailed_at_annotation() -> Subquery:
    """Return an annotation for notices: when an email last brought the notice to somebody, or NULL if none has."""
    emails = OutgoingMail.objects.filter(
        mentions_fee_filter("fee", "fee__member"),
        kind=NOTICE,
        status=OutgoingMail.Status.SENT,
        created_at__gte=OuterRef("issued_at"),
    )
    return Subquery(emails.order_by("-sent_at").values("sent_at")[:1])


def notice_known_to_member(fee: Fee) -> PaymentNotice:
    """Return the latest of a sent fee's notices that has left the outbox, or its latest one if none has."""
    newest_first = list(fee.notices.order_by("-pk"))
    return next((notice for notice in newest_first if was_notice_emailed_since(fee, notice.issued_at)), newest_first[0])


def fees_of_recalled_debt_email(member_pk: int, since: datetime) -> set[int]:
    """Return the primary keys of the fees in the member's last email about its debt, if that needs a replacement.

    It needs one if it was recalled before it reached anybody, and no reminder has taken its place.
    """
    emails = fee_emails_of_members([member_pk]).filter(kind__in=[REMAINING_DEBT, REMINDER], created_at__gte=since)
    last = emails.filter(kind=REMAINING_DEBT).order_by("pk").last()
    if last is None:
        return set()
    from_then_on = emails.filter(Q(occasion=last.occasion) | Q(pk__gt=last.pk))
    if from_then_on.filter(Q(recalled=False) | Q(status__in=GONE)).exists():
        return set()
    return mentioned_fee_pks([member_pk], emails.filter(pk=last.pk))


def recall_failed_copies(member_pk: int, fee_pks: set[int]) -> set[int]:
    """Recall the failed copies of emails with these fees' notices, if the email has reached its other recipients.

    Return the primary keys of all the fees in those emails.
    """
    delivered_pks: set[int] = set()
    for copies, carried_pks in unsent_notice_emails(member_pk):
        if not carried_pks & fee_pks or copies.filter(status=OutgoingMail.Status.QUEUED).exists():
            continue
        if OutgoingMail.objects.filter(
            occasion__in=copies.values("occasion"), status=OutgoingMail.Status.SENT
        ).exists():
            copies.recall()
            delivered_pks |= carried_pks
    return delivered_pks


def recall_wrong_nothing_left_emails(member_pks: Collection[int]) -> list[Fee]:
    """Recall the unsent emails which say that nothing is left to pay, if that or their balance is no longer true.

    Return the fees of those that need a replacement.
    """
    emails = fee_emails_of_members(member_pks).filter(kind=NOTHING_LEFT)
    fees = []
    for mail in emails.unsent().order_by("occasion").distinct("occasion"):
        fee = Fee._base_manager.get(pk=mail.topic_pk)
        copies = emails.filter(occasion=mail.occasion)
        if fee.left or copies.filter(other_balance_filter(load_member_account(fee.member).balance)).exists():
            statuses = set(copies.values_list("status", flat=True))
            if OutgoingMail.Status.QUEUED in statuses or statuses.isdisjoint(GONE):
                fees.append(fee)
            copies.recall()
    return fees


def recall_reminders(member_pks: Collection[int]) -> None:
    """Recall these members' unsent reminders and emails about a remaining debt, because their sums have changed.

    A reminder that reached nobody no longer counts as the fee's last one. `update_unsent_emails` replaces an email
    about a remaining debt.
    """
    waiting = fee_emails_of_members(member_pks).filter(kind__in=[REMINDER, REMAINING_DEBT], recalled=False)
    topics = set(waiting.exclude(status=OutgoingMail.Status.SENT).values_list("topic", flat=True))
    if not topics:
        return
    waiting.recall()
    fees = Fee._base_manager.filter(member__in=member_pks).values_list("pk", "member")
    for member_pk in {member_pk for fee_pk, member_pk in fees if fee_topic(fee_pk) in topics}:
        reminded = Fee._base_manager.filter(member=member_pk, reminded_at__isnull=False)
        last_gone = fee_emails_of_members([member_pk]).filter(kind=REMINDER, status__in=GONE).order_by("pk").last()
        if last_gone:
            reminded.filter(reminded_at__gt=last_gone.created_at).update(reminded_at=last_gone.created_at)
        else:
            reminded.update(reminded_at=None)
