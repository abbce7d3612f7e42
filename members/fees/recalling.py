"""Takes back the emails about fees that have gone out of date while they wait in the outbox.

A recalled email is never sent, and the desk cannot resend it.
"""

import re
from collections.abc import Collection, Iterable
from uuid import uuid4

from cluster_portal.mail.models import REMINDER, OutgoingMail, OutgoingMailQuerySet
from members.models import Fee

# This is the `OutgoingMail.kind` of an email that has notices.
NOTICE = "notice"
# This is the kind of the email which says that a notice need not be paid.
NOTHING_LEFT = "nothing_left"
GONE = [OutgoingMail.Status.SENDING, OutgoingMail.Status.SENT, OutgoingMail.Status.UNCERTAIN]


def fee_topic(fee_pk: int) -> str:
    """Return the topic of the emails about a fee. An email about several fees of a member has that of the first."""
    return f"fee:{fee_pk}"


def new_occasion(fees: Iterable[Fee]) -> str:
    """Return the key of a new email about these fees. It lists their topics, for `unsent_notices` to read."""
    return " ".join([*(fee_topic(fee.pk) for fee in fees), str(uuid4())])


def emails_about(member_pks: Collection[int]) -> OutgoingMailQuerySet:
    """Return the emails about any fee of these members."""
    fee_pks = Fee._base_manager.filter(member__in=member_pks).values_list("pk", flat=True)
    return OutgoingMail.objects.filter(topic__in=[fee_topic(pk) for pk in fee_pks])


def recall_emails(fees: Iterable[Fee]) -> None:
    """Recall every unsent email about the fees of these fees' members, without a replacement."""
    member_pks = {fee.member_id for fee in fees}
    recall_reminders(member_pks)
    emails_about(member_pks).recall()


def unsent_notices(member_pk: int) -> list[tuple[OutgoingMailQuerySet, set[int]]]:
    """Return each unsent email with notices of the member: its copy for each recipient, and the keys of its fees."""
    unsent = emails_about([member_pk]).filter(kind=NOTICE, recalled=False)
    unsent = unsent.exclude(status__in=[OutgoingMail.Status.SENT, OutgoingMail.Status.DISCARDED])
    return [
        (unsent.filter(occasion=occasion), _read_fee_pks(occasion))
        for occasion in set(unsent.values_list("occasion", flat=True))
    ]


def find_undelivered_fees(member_pks: Collection[int]) -> tuple[set[int], set[int]]:
    """Return two sets with primary keys of these members' fees.

    The first has the fees whose notice can still be sent or resent. The second has those whose last email with a notice
    was recalled before it reached anybody.
    """
    waiting_pks = set()
    last_occasions = {}
    not_cancelled = set()
    emails = emails_about(member_pks).filter(kind=NOTICE).order_by("pk")
    for occasion, status, is_recalled in emails.values_list("occasion", "status", "recalled"):
        fee_pks = _read_fee_pks(occasion)
        last_occasions.update(dict.fromkeys(fee_pks, occasion))
        if not is_recalled or status in GONE:
            not_cancelled.add(occasion)
        if not is_recalled and status not in (OutgoingMail.Status.SENT, OutgoingMail.Status.DISCARDED):
            waiting_pks.update(fee_pks)
    return waiting_pks, {pk for pk, occasion in last_occasions.items() if occasion not in not_cancelled}


def recall_failed_copies(member_pk: int, fee_pks: set[int]) -> set[int]:
    """Recall the failed copies of emails with these fees' notices, if the email has reached its other recipients.

    Return the primary keys of all the fees in those emails.
    """
    delivered_pks: set[int] = set()
    for copies, carried_pks in unsent_notices(member_pk):
        if not carried_pks & fee_pks or copies.filter(status=OutgoingMail.Status.QUEUED).exists():
            continue
        if OutgoingMail.objects.filter(
            occasion__in=copies.values("occasion"), status=OutgoingMail.Status.SENT
        ).exists():
            copies.recall()
            delivered_pks |= carried_pks
    return delivered_pks


def _read_fee_pks(occasion: str) -> set[int]:
    """Return the primary keys of the fees that `new_occasion` has listed."""
    return {int(pk) for pk in re.findall(r"fee:(\d+)", occasion)}


def recall_reminders(member_pks: Collection[int]) -> None:
    """Recall the reminders of these members that have not been sent, because the balance in them has changed.

    A reminder that reached nobody no longer counts as the fee's last one.
    """
    waiting = emails_about(member_pks).filter(kind=REMINDER, recalled=False)
    topics = set(waiting.exclude(status=OutgoingMail.Status.SENT).values_list("topic", flat=True))
    if not topics:
        return
    waiting.recall()
    fees = Fee._base_manager.filter(member__in=member_pks).values_list("pk", "member")
    for member_pk in {member_pk for fee_pk, member_pk in fees if fee_topic(fee_pk) in topics}:
        reminded = Fee._base_manager.filter(member=member_pk, reminded_at__isnull=False)
        last_gone = emails_about([member_pk]).filter(kind=REMINDER, status__in=GONE).order_by("pk").last()
        if last_gone:
            reminded.filter(reminded_at__gt=last_gone.created_at).update(reminded_at=last_gone.created_at)
        else:
            reminded.update(reminded_at=None)
