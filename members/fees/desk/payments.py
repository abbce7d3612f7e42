"""The steps that record payments by hand."""

from hashlib import sha256
from typing import Any, cast

from django import forms
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.dates import day_until_now, short_date
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.money import CENT, ZERO, AmountField, euros
from cluster_portal.desk.steps import Preview
from members.fees import ledger
from members.fees.desk.base import FeeStep, YearStep
from members.fees.desk.choices import UnpaidFeesField, unpaid_fees
from members.fees.notices import format_short_member_list
from members.fees.recorded_money import ask_if_recorded, statement_payments
from members.fees.statements.questions import may_have_paid_warnings, open_question_warnings
from members.models import Fee, Member, Payment, User
from members.models.fees import FeeQuerySet


def day_until_today_field(label: LazyText, help_text: LazyText = "", *, required: bool = True) -> forms.DateField:
    return DatePickerField(
        label=label, help_text=help_text, required=required, initial=timezone.localdate, validators=[day_until_now]
    )


class RecordPayment(FeeStep):
    """Record a payment for one fee. The form proposes all that is left, so the usual case needs no typing."""

    title = gettext_lazy("Record a payment")
    button = gettext_lazy("Record the payment")
    stale = gettext_lazy("The fee has just been paid or changed, so nothing was recorded. Check what is left to pay.")
    prompts = {
        "amount": gettext_lazy("Enter the amount that was received."),
        "day": gettext_lazy("Enter the day on which the money was received."),
    }

    amount = AmountField(
        label=gettext_lazy("Amount received, €"),
        help_text=gettext_lazy("If it is less, the rest stays owed. If it is more, the rest is an overpayment."),
        least=CENT,
    )
    day = day_until_today_field(gettext_lazy("Received on"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["amount"] = self.record.left or None
        if not self.is_bound:
            ask_if_recorded(self, [Payment(fee=self.record, amount=self.record.left, day=timezone.localdate())])

    def clean(self) -> dict[str, Any]:
        amount = self.cleaned_data.get("amount", ZERO)
        day = self.cleaned_data.get("day", timezone.localdate())
        ask_if_recorded(self, [Payment(fee=self.record, amount=amount, day=day)])
        return super().clean()

    def preview(self) -> Preview:
        """Say what is left to pay and what has been recorded, so that no payment is typed in a second time."""
        fee = self.record
        if fee.left:
            sentences = [_("%(amount)s is left to pay.") % {"amount": euros(fee.left)}]
        else:
            sentences = [_("Nothing is left to pay, so this payment will be an overpayment.")]
        for payment in fee.payments.filter(reverses=None).prefetch_related("reversals"):
            if payment.remaining:
                facts = {"amount": euros(payment.remaining), "when": short_date(payment.day)}
                sentences.append(_("Already recorded: %(amount)s, received on %(when)s.") % facts)
        sentences += open_question_warnings(fee.member_id)
        sentences.append(_("Nobody is emailed about this."))
        sentences.append(_("If a bank statement shows this payment later, you are asked whether it is the same money."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        fee = self.record
        amount = self.cleaned_data["amount"]
        ledger.record_payments([Payment(fee=fee, amount=amount, day=self.cleaned_data["day"], recorded_by=by)])
        fee.refresh_from_db()
        sentences = [_("A payment of %(amount)s is recorded: %(fee)s.") % {"amount": euros(amount), "fee": fee}]
        if fee.left:
            sentences.append(_("%(amount)s is left to pay.") % {"amount": euros(fee.left)})
        elif (owed := ledger.balance(fee.member)) < 0:
            sentences.append(_("The member has overpaid %(amount)s.") % {"amount": euros(-owed)})
        return " ".join(sentences)


class MarkSeveralPaid(YearStep):
    """Record that several fees were paid in full, as a cluster does that starts to keep its fees here in mid-year."""

    title = gettext_lazy("Mark several fees as paid")
    button = gettext_lazy("Mark as paid")
    stale = gettext_lazy("Some fees have just been paid or changed, so nothing was recorded. Check the list again.")
    prompts = {
        "fees": gettext_lazy("Tick the fees that have been paid."),
        "day": gettext_lazy("Enter the day on which the money was received."),
    }

    fees = UnpaidFeesField(queryset=None, label=gettext_lazy("Paid in full"))
    day = day_until_today_field(
        gettext_lazy("Received on or before"), gettext_lazy("This day is recorded for all the ticked fees.")
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = cast(UnpaidFeesField, self.fields["fees"])
        field.queryset = self.unpaid_fees_of_year()
        # A ticked fee that somebody else has just settled is no longer a choice.
        field.error_messages["invalid_choice"] = self.stale

    def unpaid_fees_of_year(self) -> FeeQuerySet:
        return unpaid_fees().filter(year=self.year).exclude(member__in=self._left_out_members())

    def _left_out_members(self) -> QuerySet[Member]:
        recorded = statement_payments().filter(Q(fee__year=self.year) | Q(day__year=self.year))
        unpaid = Fee.objects.unpaid().filter(year=self.year, member__in=recorded.values("fee__member"))
        return Member.objects.filter(pk__in=unpaid.values("member"))

    def _describe_left_out_members(self) -> list[str]:
        members = list(self._left_out_members())
        if not members:
            return []
        message = _(
            "These members are left out, because a bank statement has recorded money of theirs in that year:"
            " %(members)s. Record any other payment on its fee’s page."
        )
        return [message % {"members": format_short_member_list(members)}]

    def clean(self) -> dict[str, Any]:
        if day := self.cleaned_data.get("day"):
            ticked = self.cleaned_data.get("fees", [])
            ask_if_recorded(self, [Payment(fee=fee, amount=fee.left, day=day) for fee in ticked])
        return super().clean()

    def state(self) -> str:
        return sha256(repr(list(self.unpaid_fees_of_year().values_list("pk", "amount", "paid"))).encode()).hexdigest()

    def obstacles(self) -> list[str]:
        if self.unpaid_fees_of_year().exists():
            return []
        return self._describe_left_out_members() or [_("No fee of this year is unpaid.")]

    def preview(self) -> Preview:
        return Preview(
            [
                _("For each ticked fee, a payment of all that is left is recorded."),
                _("Nobody is emailed about this."),
                _("If a bank statement shows these payments later, you are asked whether they are the same money."),
                *self._describe_left_out_members(),
                *may_have_paid_warnings(self.unpaid_fees_of_year()),
            ]
        )

    def take(self, by: User) -> str:
        day = self.cleaned_data["day"]
        payments = [Payment(fee=fee, amount=fee.left, day=day, recorded_by=by) for fee in self.cleaned_data["fees"]]
        ledger.record_payments(payments)
        total = sum((payment.amount for payment in payments), ZERO)
        message = ngettext(
            "%(count)d fee is marked as paid: %(total)s in all.",
            "%(count)d fees are marked as paid: %(total)s in all.",
            len(payments),
        )
        return message % {"count": len(payments), "total": euros(total)}
