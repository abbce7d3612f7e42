"""The step that erases a payer's details at the payer's request."""

from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.steps import Preview, Step
from members.fees.payer_erasure import entries_of_same_payer, erase_payers
from members.models import BankEntry, Fee, Payment, User


class ErasePayer(Step[Fee]):
    """Erase the name, account and purpose from all bank entries of the payer of one payment."""

    title = gettext_lazy("Erase the payer’s details")
    is_final = True
    log_message = gettext_noop("The payer’s details are erased.")

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the page for the payment with this primary key, or lock the ledger and take the step."""
        fee_admin.lock_on_post(request)
        payment = get_object_or_404(Payment, pk=pk)
        if payment.bank_entry is None:
            raise Http404
        return fee_admin.run_step(request, cls(submitted_data(request), record=payment.fee, entry=payment.bank_entry))

    def __init__(self, data: QueryDict | None, *, record: Fee, entry: BankEntry) -> None:
        """Create the form for the payer of a bank entry that was assigned to the fee `record`."""
        self.entry = entry
        self.entries = entries_of_same_payer(entry)
        super().__init__(data, record=record)

    def obstacles(self) -> list[str]:
        if self.entries.exists():
            return []
        return [_("The payer’s details have already been erased.")]

    def preview(self) -> Preview:
        message = _("The payer’s name, account and reference are erased from all of this payer’s payments (%(count)d).")
        return Preview(
            [
                message % {"count": self.entries.count()},
                _("The amounts and days stay, so no balance changes."),
            ]
        )

    def take(self, by: User) -> str:
        erase_payers(self.entries)
        return _("The payer’s details are erased.")

    def extra_context(self) -> dict[str, list[str]]:
        return {"also": [text for text in (self.entry.payer_name, self.entry.payer_iban) if text]}
