"""Numbers payment notices. The caller of a function that saves one must hold the ledger's lock."""

from collections.abc import Sequence
from datetime import date, timedelta
from itertools import count

from django.utils import timezone

from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.base.saving import save_fields
from cluster_portal.identity.issuer import current_issuer
from members.models import Fee, FeeSettings, PaymentNotice, User


def last_day_to_pay(agreed_day: date | None = None) -> date:
    """Return the last day to pay a notice that is issued today: the usual one, or the agreed day if that is later."""
    usual_day = timezone.localdate() + timedelta(days=require_not_none(FeeSettings.current()).days_to_pay)
    return max(usual_day, agreed_day or usual_day)


def draft_notices(fees: Sequence[Fee]) -> list[PaymentNotice]:
    """Return an unsaved notice for each fee, with the next numbers of the fee's year. The fees need a `due_on`."""
    account = require_not_none(FeeSettings.current())
    issuer = current_issuer()
    years = {fee.year for fee in fees}
    sequences = {year: count(peek_next_number(PaymentNotice, "sequence", year=year)) for year in years}
    return [
        PaymentNotice(
            fee=fee,
            year=fee.year,
            sequence=next(sequences[fee.year]),
            amount=fee.amount,
            to_pay=fee.left,
            due_on=require_not_none(fee.last_day),
            payee=account.payee,
            iban=account.iban,
            member_name=fee.member.legal_name or fee.member.name,
            company_code=fee.member.company_code,
            issuer=issuer,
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
        save_fields(notice.fee, due_on=notice.due_on)
    return notice
