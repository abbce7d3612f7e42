"""The step that undoes a payment."""

from decimal import Decimal
from typing import Any, cast

from django import forms
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.money import CENT, AmountField, euros
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.steps import Preview, Step
from members.fees import ledger
from members.fees.desk.choices import UnpaidFeeField, unpaid_fees
from members.models import Fee, Payment, User


class UndoPayment(Step[Payment]):
    """Reverse a payment or a part of it, or move it to another fee."""

    MOVED = "moved"

    title = gettext_lazy("Undo the payment")
    stale = gettext_lazy("The payment has just been changed, so nothing was done. Check what remains of it.")
    is_final = True
    prompts = {
        "cause": gettext_lazy("Choose what has happened."),
        "amount": gettext_lazy("Enter the amount to undo."),
        "other_fee": gettext_lazy("Choose the fee"),
    }

    cause = forms.ChoiceField(
        label=gettext_lazy("What has happened?"),
        widget=forms.RadioSelect,
        choices=[
            (Payment.Cause.MISTAKE.value, gettext_lazy("It was recorded by mistake")),
            (Payment.Cause.RETURNED.value, gettext_lazy("The money went back to the payer")),
            (MOVED, gettext_lazy("It belongs to another fee")),
        ],
    )
    other_fee = UnpaidFeeField(queryset=None, label=gettext_lazy("If so, to which fee"), required=False)
    amount = AmountField(
        label=gettext_lazy("Amount to undo, €"),
        help_text=gettext_lazy("Enter less to undo only a part, such as an overpayment that you have returned."),
        least=CENT,
    )

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the step's page, or lock the ledger and take the step."""
        if request.method == "POST":
            ledger.lock_ledger()
        payment = get_object_or_404(Payment, pk=pk, reverses=None, fee__in=Fee.objects.all())
        return fee_admin.run_step(request, cls(submitted_data(request), record=payment))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Prefill the amount with all that remains of the payment, and list the unpaid fees that it can move to."""
        super().__init__(*args, **kwargs)
        self.initial["amount"] = self.record.remaining
        cast(UnpaidFeeField, self.fields["other_fee"]).queryset = unpaid_fees().exclude(pk=self.record.fee_id)

    @classmethod
    def obstacle(cls, payment: Payment) -> str:
        """Return a refusal if the payment has been undone in full, or else ""."""
        if payment.remaining:
            return ""
        return _("This payment has already been undone.")

    def state(self) -> str:
        """Return what remains of the payment, so that a double press does not undo a part twice."""
        return str(self.record.remaining)

    def clean_amount(self) -> Decimal:
        """Return the amount to undo. Raise ValidationError if it is more than remains of the payment."""
        amount: Decimal = self.cleaned_data["amount"]
        if amount > self.record.remaining:
            message = _("The amount cannot be more than %(most)s.")
            raise forms.ValidationError(message % {"most": euros(self.record.remaining)})
        return amount

    def clean(self) -> dict[str, Any]:
        """Require the other fee if the payment is moved, and refuse one that would be ignored."""
        cleaned = super().clean()
        is_moved = cleaned.get("cause") == self.MOVED
        if is_moved and not cleaned.get("other_fee") and "other_fee" not in self.errors:
            self.add_error("other_fee", _("Choose the fee to which the payment belongs."))
        elif cleaned.get("cause") and not is_moved and cleaned.get("other_fee"):
            self.add_error("cause", _("You have chosen a fee. Either move the payment to it, or clear that choice."))
        return cleaned

    def preview(self) -> Preview:
        """Say what undoing does to the fee and to later statements."""
        sentences = [
            _("The amount no longer counts for this fee. The payment and its reversal both stay in the history."),
            _("No email is sent."),
        ]
        if self.record.bank_entry:
            sentences.append(
                _("If it was recorded by mistake, you can assign it again by uploading its bank statement once more.")
            )
        return Preview(sentences)

    def take(self, by: User) -> str:
        """Reverse the amount, and record it for the other fee if it is moved."""
        payment = self.record
        amount = self.cleaned_data["amount"]
        other_fee = self.cleaned_data["other_fee"]
        if self.cleaned_data["cause"] == Payment.Cause.RETURNED:
            today = timezone.localdate()
            rows = [ledger.reversal_of(payment, Payment.Cause.RETURNED, day=today, by=by, amount=amount)]
        else:
            # A mistake is cancelled on its own day, so that no period shows money that never came.
            rows = [ledger.reversal_of(payment, Payment.Cause.MISTAKE, day=payment.day, by=by, amount=amount)]
        if other_fee:
            rows.append(
                Payment(fee=other_fee, amount=amount, day=payment.day, bank_entry=payment.bank_entry, recorded_by=by)
            )
        ledger.record(rows)
        if other_fee:
            return _("A payment of %(amount)s is moved: %(fee)s.") % {"amount": euros(amount), "fee": other_fee}
        return _("A payment of %(amount)s is undone.") % {"amount": euros(amount)}

    def back_url(self) -> str:
        """Return the URL of the overview of the payment's fee."""
        return Subject(Fee, self.record.fee_id).address

    def extra_context(self) -> dict[str, Any]:
        """Give the template the fee and the payer, to show below the title."""
        lines = [str(self.record.fee)]
        if self.record.bank_entry and self.record.bank_entry.payer_name:
            lines.append(self.record.bank_entry.payer_name)
        return {"also": lines}
