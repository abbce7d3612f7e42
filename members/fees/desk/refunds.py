"""The steps that undo a refund, a bank's reversal, and a credit that was taken for refunded money."""

from collections import defaultdict
from decimal import Decimal

from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from cluster_portal.base.dates import short_date
from cluster_portal.base.money import euros
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.steps import Preview, Step
from members.fees import ledger, refunds
from members.models import BankEntry, Fee, Member, Payment, User

COUNTS_AGAIN = gettext_lazy("%(fee)s: %(amount)s counts as paid again.")
ASKED_AGAIN = gettext_lazy("The bank’s entry is an open question again. To answer it, upload its statement once more.")


class UndoRefund(Step[Payment]):
    """Cancel a refund that was recorded by mistake, or a bank's reversal that was deducted from the wrong payment."""

    title = gettext_lazy("Undo the return of the money")

    @classmethod
    def obstacle(cls, refund: Payment) -> str:
        if not refunds.uncancelled_refunds().filter(pk=refund.pk).exists():
            return _("This has already been undone.")
        if reversal := refunds.reversal_cut_short_by(refund):
            message = _("The bank has since reversed the same payment (%(reversal)s). Undo that reversal first.")
            return message % {"reversal": reversal}
        return ""

    def preview(self) -> Preview:
        """Say which fees get their money back, and who has then overpaid."""
        sentences = []
        by_member: dict[Member, Decimal] = defaultdict(Decimal)
        for fee, amount in refunds.amounts_restored_by_cancelling(self.record).items():
            sentences.append(COUNTS_AGAIN % {"fee": fee, "amount": euros(amount)})
            by_member[fee.member] += amount
        if not sentences:
            sentences.append(_("No balance changes, because the payment itself has been undone as a mistake."))
        for member, amount in by_member.items():
            if (overpaid := amount - ledger.balance(member)) > 0:
                message = _("%(member)s will have overpaid %(amount)s.")
                sentences.append(message % {"member": member, "amount": euros(overpaid)})
        if by_member and require_not_none(self.record.reverses).reversals.filter(cause=Payment.Cause.MISTAKE).exists():
            sentences.append(
                _("Another part of the payment was undone or moved. Check whether this one should be too.")
            )
        message = _("A bank statement shows that this money went back: %(amount)s, %(day)s.")
        confirming = refunds.reversals_dismissed_for_refund(self.record)
        sentences += [message % {"amount": euros(-one.amount), "day": short_date(one.day)} for one in confirming]
        if self.record.bank_entry or confirming:
            sentences.append(str(ASKED_AGAIN))
        else:
            sentences.append(_("If only its amount or day was wrong, enter it again with “Undo” beside the payment."))
        sentences.append(_("Nobody is emailed about this."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        refunds.cancel_refund(self.record, by=by)
        message = _("The return of the money is undone.")
        if self.record.bank_entry:
            return f"{message} {ASKED_AGAIN}"
        return message

    def back_url(self) -> str:
        return Subject(Fee, self.record.fee_id).url

    def extra_context(self) -> dict[str, list[str]]:
        return {"also": [str(self.record.fee)]}


class UndoRefundedCredit(Step[Fee]):
    """Undo the answer that a credit is the same money as a payment by hand that has gone back."""

    title = gettext_lazy("Undo the answer about this credit")
    log_message = gettext_noop("An answer about an entry of a bank statement was undone.")

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the page for a bank's entry, or lock the ledger and take the step. A second press does nothing."""
        fee_admin.lock_on_post(request)
        credit = refunds.refunded_credits().filter(pk=pk).first()
        if credit is None:
            return redirect("admin:fees-statement")
        fee = credit.replacements.all()[0].payment.fee
        return fee_admin.run_step(request, cls(submitted_data(request), record=fee, credit=credit))

    def __init__(self, data: QueryDict | None, *, record: Fee, credit: BankEntry) -> None:
        """Create the form for a credit that has replaced a payment of the fee `record`."""
        self.credit = credit
        super().__init__(data, record=record)

    def preview(self) -> Preview:
        sentences = [_("The payment by hand and its return stay in the books, as money apart from this credit.")]
        for link in self.credit.replacements.filter(amount__gt=0):
            sentences.append(COUNTS_AGAIN % {"fee": link.payment.fee, "amount": euros(link.amount)})
        return Preview([*sentences, ASKED_AGAIN])

    def take(self, by: User) -> str:
        """Separate the credit from the payment by hand."""
        refunds.reopen_refunded_credit(self.credit, by=by)
        return str(ASKED_AGAIN)

    def success_url(self) -> str:
        """Return the URL of the page on which the statement is uploaded again."""
        return reverse("admin:fees-statement")

    def extra_context(self) -> dict[str, list[str]]:
        return {"also": [text for text in (str(self.credit), self.credit.payer_name) if text]}
