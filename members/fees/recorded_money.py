"""The question that keeps money which a bank statement has recorded from being typed in again."""

from collections.abc import Sequence
from datetime import timedelta
from decimal import Decimal
from typing import TYPE_CHECKING, TypedDict

from django import forms
from django.db.models import OuterRef, QuerySet, Subquery, Sum
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from members.fees.statements.findings import MONTH
from members.models import Payment

if TYPE_CHECKING:
    from django_stubs_ext import WithAnnotations

# This is less than a year, so that last year's equal fee raises no question.
TEN_MONTHS = timedelta(days=306)


class Share(TypedDict):
    """How much of a bank's entry counts for a payment's fee. It is negative for a refund."""

    share: Decimal


def statement_payments() -> QuerySet[WithAnnotations[Payment, Share]]:
    """Return the payments and refunds from statements that have not been undone."""
    rows = Payment.objects.filter(bank_entry=OuterRef("bank_entry"), fee=OuterRef("fee"))
    share = Subquery(rows.values("fee").annotate(total=Sum("amount")).values("total"))
    return Payment.objects.filter(bank_entry__isnull=False).annotate(share=share).exclude(share=0)


def ask_if_recorded(form: forms.Form, typed: Sequence[Payment]) -> None:
    """Require a tick if a statement may have recorded one of these unsaved payments or refunds.

    A bound form calls this in `clean`.
    """
    rows = statement_payments().filter(fee__member__in=[one.fee.member_id for one in typed])
    found = [
        f"{row.bank_entry} ({row.fee})"
        for row in rows.select_related("bank_entry", "fee__member")
        if any(_may_repeat(one, row) for one in typed)
    ]
    if not found:
        return
    form.fields["is_other_money"] = forms.BooleanField(
        label=_("This is not money that a bank statement has recorded"),
        help_text=_("Recorded from statements: %(entries)s.") % {"entries": "; ".join(dict.fromkeys(found))},
    )
    if form.is_bound and not form["is_other_money"].data:
        form.add_error("is_other_money", _("If it is the same money, go back: it is recorded already."))


def _may_repeat(typed: Payment, recorded: WithAnnotations[Payment, Share]) -> bool:
    if typed.fee.member_id != recorded.fee.member_id or (typed.amount < 0) != (recorded.share < 0):
        return False
    entry = require_not_none(recorded.bank_entry)
    gap = abs(typed.day - entry.day)
    is_equal = typed.amount in (recorded.share, entry.amount)
    return typed.fee_id == recorded.fee_id or gap <= MONTH or (is_equal and gap <= TEN_MONTHS)
