"""The steps that change the amount of a fee and waive it.

Waiving sets the amount to what was paid for the fee. A separate state would be a second way to say the same.
"""

from decimal import Decimal
from typing import Any

from django import forms
from django.utils.formats import date_format
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.money import AmountField, euros
from cluster_portal.desk.steps import Preview
from members.fees import ledger, notices
from members.fees.access import is_dropped_by_departure, unmark_fee_as_dropped
from members.fees.desk.base import FeeStep
from members.fees.issuing import last_day_to_pay
from members.fees.mail.recipients import payer_of
from members.fees.statements.questions import open_question_warnings
from members.models import Fee, Member, User

CHANGED_MEANWHILE = gettext_lazy("The fee has just been paid, sent or changed, so nothing was done. Check it again.")


def _change_amount_and_notify(fee: Fee, amount: Decimal, by: User) -> str:
    """Give the fee a new amount, tell the member if it had a notice, and return the message for the coordinator."""
    if not fee.amount and fee.member.status != Member.Status.FORMER:
        unmark_fee_as_dropped(fee)
    ledger.change_amount(fee, amount)
    sent = notices.notify_of_new_amounts(fee.member, [fee], by)
    if amount:
        message = _("%(fee)s: the amount is now %(amount)s.") % {"fee": fee, "amount": euros(amount)}
    else:
        message = _("%(fee)s: waived.") % {"fee": fee}
    return f"{message} {sent.message or notices.describe_why_fee_on_hold(fee)}".strip()


class ChangeAmount(FeeStep):
    """The step that gives a fee another amount. It also revives a waived fee."""

    title = gettext_lazy("Change the amount")
    stale = CHANGED_MEANWHILE
    prompts = {"amount": gettext_lazy("Enter the amount.")}

    amount = AmountField(label=gettext_lazy("New amount, €"), help_text=gettext_lazy("Enter 0 to waive the fee."))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["amount"] = self.record.amount or None

    def clean(self) -> dict[str, Any]:
        """Refuse the amount that the fee has already, which would only send the member a needless notice."""
        cleaned = super().clean()
        if cleaned.get("amount") == self.record.amount:
            raise forms.ValidationError({"amount": _("The fee has this amount already. Enter another one.")})
        return cleaned

    def preview(self) -> Preview:
        """Describe the fee and what follows from a change. The new amount has not been typed yet."""
        fee = self.record
        if fee.amount:
            sentences = [_("The amount is now %(amount)s.") % {"amount": euros(fee.amount)}]
        else:
            sentences = [_("The fee is waived. With a new amount it is owed again.")]
        if fee.paid:
            message = _("%(paid)s has been paid. If the new amount is less, the difference becomes an overpayment.")
            sentences.append(message % {"paid": euros(fee.paid)})
        sentences += open_question_warnings(fee.member_id)
        if is_dropped_by_departure(fee):
            return Preview([*sentences, notices.describe_why_fee_on_hold(fee)])
        if fee.notice is None:
            return Preview([*sentences, *notices.preview_amount_change(fee, fee.amount).sentences])
        message = _(
            "A new notice replaces notice %(number)s. If nothing is left to pay, the member is told so instead."
        )
        sentences.append(message % {"number": fee.notice.number})
        last_day = date_format(last_day_to_pay(self.record.deferred_until), "DATE_FORMAT")
        sentences.append(_("The new notice has a new last day to pay: %(day)s") % {"day": last_day})
        recipients = payer_of(fee.member_id).recipients
        if not recipients:
            sentences.append(_("No email address is known for this member, so you have to tell it yourself."))
        return Preview(sentences, recipients=recipients)

    def take(self, by: User) -> str:
        return _change_amount_and_notify(self.record, self.cleaned_data["amount"], by)


class WaiveFee(FeeStep):
    """The step that waives what is left of a fee. What was paid for it stays paid, and an overpayment is freed."""

    title = gettext_lazy("Waive the fee")
    stale = CHANGED_MEANWHILE

    @classmethod
    def obstacle(cls, record: Fee) -> str:
        if not record.amount:
            return _("The fee has been waived already.")
        if ledger.paid_without_overpayment(record) == record.amount:
            return _("The fee is paid, so nothing is left to waive.")
        return ""

    def preview(self) -> Preview:
        fee = self.record
        paid = ledger.paid_without_overpayment(fee)
        message = _("The member no longer owes %(left)s.")
        if paid:
            message = _("The member no longer owes the remaining %(left)s. The fee becomes the %(paid)s that is paid.")
        emailed = notices.preview_amount_change(fee, paid)
        sentences = [message % {"left": euros(fee.amount - paid), "paid": euros(paid)}]
        if paid < fee.paid:
            message = _("The member keeps the overpayment of %(amount)s that was set against this fee.")
            sentences.append(message % {"amount": euros(fee.paid - paid)})
        sentences += open_question_warnings(fee.member_id)
        how_to_undo = _("To undo this, change the fee’s amount.")
        return Preview([*sentences, *emailed.sentences, how_to_undo], recipients=emailed.recipients)

    def take(self, by: User) -> str:
        """Waive the unpaid part by lowering the fee's amount to what was paid for it."""
        return _change_amount_and_notify(self.record, ledger.paid_without_overpayment(self.record), by)
