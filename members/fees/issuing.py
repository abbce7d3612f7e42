"""Numbers payment notices and queues their emails.

The caller of a function that saves or queues anything must hold the ledger's lock.
"""

from collections.abc import Collection, Sequence
from datetime import date, timedelta
from itertools import count

from django.utils import timezone

from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.required import require_not_none
from members.fees.collectable import collectable_fees
from members.fees.mail.emails import email_notices
from members.fees.mail.outdated import unsent_notice_emails
from members.fees.mail.recipients import Payer
from members.models import Fee, FeeSettings, PaymentNotice, User


def last_day_to_pay() -> date:
    """Return the last day to pay a notice that is issued today."""
    return timezone.localdate() + timedelta(days=require_not_none(FeeSettings.current()).days_to_pay)


def draft_notices(fees: Sequence[Fee]) -> list[PaymentNotice]:
    """Return an unsaved notice for each fee, with the next numbers of the fee's year. The fees need a `due_on`."""
    account = require_not_none(FeeSettings.current())
    years = {fee.year for fee in fees}
    sequences = {year: count(peek_next_number(PaymentNotice, "sequence", year=year)) for year in years}
    return [
        PaymentNotice(
            fee=fee,
            year=fee.year,
            sequence=next(sequences[fee.year]),
            amount=fee.amount,
            to_pay=fee.left,
            due_on=require_not_none(fee.due_on),
            payee=account.payee,
            iban=account.iban,
            member_name=fee.member.legal_name or fee.member.name,
            company_code=fee.member.company_code,
        )
        for fee in fees
    ]


def current_or_draft_notice(fee: Fee) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, or an unsaved replacement if its details are out of date."""
    notice = fee.notice
    [draft] = draft_notices([fee])
    facts = ("amount", "to_pay", "due_on", "payee", "iban", "member_name", "company_code")
    if notice and all(getattr(notice, fact) == getattr(draft, fact) for fact in facts):
        return notice
    return draft


def reissue_notice_if_outdated(fee_pk: int, by: User) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, after replacing it if it is out of date."""
    notice = current_or_draft_notice(Fee.objects.select_related("member").get(pk=fee_pk))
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
    for copies, carried_pks in unsent_notice_emails(payer.member.pk):
        if (carried_pks & fee_pks or _is_any_notice_outdated(carried_pks)) and copies.recall():
            recalled_pks |= carried_pks
    if recalled_pks:
        asked_for = collectable_fees().filter(pk__in=fee_pks | recalled_pks)
        notices = [reissue_notice_if_outdated(fee_pk, by) for fee_pk in asked_for.values_list("pk", flat=True)]
        Fee.objects.filter(pk__in=recalled_pks).exclude(pk__in=asked_for).update(is_notice_cancelled=True)
    if resumed_pks := [notice.fee_id for notice in notices if notice.fee.is_notice_cancelled]:
        Fee.objects.filter(pk__in=resumed_pks).update(is_notice_cancelled=False)
    if notices:
        email_notices(payer, notices)


def _is_any_notice_outdated(fee_pks: Collection[int]) -> bool:
    """Return whether the notice of any of these fees is out of date or needless. The fees must have been sent."""
    fees = collectable_fees().filter(pk__in=fee_pks).select_related("member")
    return len(fees) < len(fee_pks) or any(current_or_draft_notice(fee).pk is None for fee in fees)
