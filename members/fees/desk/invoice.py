"""The step that notes the number of the accountant's invoice on a fee."""

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.saving import save_fields
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.navigation import Subject
from members.fees.desk.base import FeeStep
from members.models import Fee, User


class NoteInvoice(FeeStep):
    """Note the number of the invoice that the accountant has issued for a fee. An empty number removes it."""

    title = gettext_lazy("The accountant’s invoice")
    button = gettext_lazy("Save")
    initial_from_record = ("invoice_number",)
    will_do = [
        gettext_lazy("The portal issues no tax invoices. If your accountant has issued one, note its number here."),
        gettext_lazy("The number appears in the workbook, and helps to recognise the payment in a bank statement."),
    ]

    invoice_number = forms.CharField(label=gettext_lazy("Number of the invoice"), max_length=40, required=False)

    def state(self) -> str:
        """Return the stored invoice number, by which an outdated page is detected."""
        return self.record.invoice_number

    def take(self, by: User) -> str:
        save_fields(self.record, invoice_number=clean_line(self.cleaned_data["invoice_number"]))
        return _("The number of the invoice is saved.")

    def back_url(self) -> str:
        """Return the URL of the fee's overview, which shows the invoice number."""
        return Subject(Fee, self.record.pk).url

    def success_url(self) -> str:
        return self.back_url()
