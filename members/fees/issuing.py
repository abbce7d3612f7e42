"""Numbers payment notices, and keeps those that wait in the outbox up to date.

The caller of a function that saves or queues anything must hold the ledger's lock.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from itertools import count

from django.db.models import Q
from django.utils import timezone

from cluster_portal.base.numbering import number_after_the_last
from cluster_portal.base.required import required
from cluster_portal.identity.current import read_once
from members.fees.asking import fees_to_ask_for
from members.fees.emails import email_notices
from members.fees.recalling import find_undelivered_fees, recall_failed_copies, unsent_notices
from members.fees.recipients import Payer, payers
from members.models import Fee, FeeSettings, PaymentNotice, User


def draft_notices(fees: Sequence[Fee]) -> list[PaymentNotice]:
    """Return an unsaved notice for each fee, with the next numbers of the fee's year. The fees need a `due_on`."""
    account = required(FeeSettings.current())
    years = {fee.year for fee in fees}
    sequences = {year: count(number_after_the_last(PaymentNotice, "sequence", year=year)) for year in years}
    return [
        PaymentNotice(
            fee=fee,
            year=fee.year,
            sequence=next(sequences[fee.year]),
            amount=fee.amount,
            to_pay=fee.left,
            due_on=required(fee.due_on),
            payee=account.payee,
            iban=account.iban,
            member_name=fee.member.legal_name or fee.member.name,
            company_code=fee.member.company_code,
        )
        for fee in fees
    ]


def notice_as_of_today(fee: Fee) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, or an unsaved replacement if its details are out of date."""
    notice = fee.notice
    [draft] = draft_notices([fee])
    facts = ("amount", "to_pay", "payee", "iban", "member_name", "company_code")
    if notice and all(getattr(notice, fact) == getattr(draft, fact) for fact in facts):
        return notice
    return draft


def renew_notice(fee_pk: int, by: User) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, after replacing it if it is out of date."""
    notice = notice_as_of_today(Fee.objects.select_related("member").get(pk=fee_pk))
    if notice.pk is None:
        notice.issued_by = by
        notice.save()
    return notice


def queue_notices(payer: Payer, notices: list[PaymentNotice], by: User) -> None:
    """Email a member these notices, if there are any, and recall its unsent emails that they repeat or that are wrong.

    A recalled email may have had the notices of other unpaid fees too, so the new one takes those over.
    """
    fee_pks = {notice.fee_id for notice in notices}
    recalled_pks: set[int] = set()
    for copies, carried_pks in unsent_notices(payer.member.pk):
        if (carried_pks & fee_pks or _any_out_of_date(carried_pks)) and copies.recall():
            recalled_pks |= carried_pks
    if recalled_pks:
        asked_for = fees_to_ask_for().filter(pk__in=fee_pks | recalled_pks)
        notices = [renew_notice(fee_pk, by) for fee_pk in asked_for.values_list("pk", flat=True)]
    if notices:
        email_notices(payer, notices)


def _any_out_of_date(fee_pks: Collection[int]) -> bool:
    """Return whether the notice of any of these fees is out of date or needless. The fees must have been sent."""
    fees = fees_to_ask_for().filter(pk__in=fee_pks).select_related("member")
    return len(fees) < len(fee_pks) or any(notice_as_of_today(fee).pk is None for fee in fees)


def update_waiting_notices(member_pks: Collection[int], by: User | None = None) -> None:
    """Make these members' notices in the outbox ask for what is left to pay now. If none waits, this takes two queries.

    A notice is cancelled if its fee is paid or on hold, and replaced if another amount is left. If the cause of a
    cancellation is undone before the last day to pay, the notice is queued again. Without `by`, a replacement is issued
    in the name of whoever issued the old notice. An email that failed for only some recipients is not replaced.
    """
    waiting_pks, cancelled_pks = find_undelivered_fees(member_pks)
    if not waiting_pks and not cancelled_pks:
        return
    undelivered = Q(pk__in=waiting_pks) | Q(pk__in=cancelled_pks, due_on__gte=timezone.localdate())
    asked_pks = set(fees_to_ask_for().filter(undelivered).values_list("pk", flat=True))
    wrong_fees = defaultdict(list)
    for fee in Fee.objects.filter(pk__in=waiting_pks | asked_pks).prefetch_related("notices"):
        if fee.pk in cancelled_pks or fee.pk not in asked_pks or fee.left != required(fee.notice).to_pay:
            wrong_fees[fee.member_id].append(fee)
    if not wrong_fees:
        return
    with read_once():
        for member_pk, payer in payers(wrong_fees.keys()).items():
            fees = wrong_fees[member_pk]
            asked_pks -= recall_failed_copies(member_pk, {fee.pk for fee in fees})
            issuer = by or required(fees[0].notice).issued_by
            queue_notices(payer, [renew_notice(fee.pk, issuer) for fee in fees if fee.pk in asked_pks], issuer)
