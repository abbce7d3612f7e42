"""The form in which an approved applicant returns the signed papers, or says that it has paid."""

from typing import Any

from django import forms
from django.utils.functional import lazy
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.form.documents import describe_too_much_at_once
from applications.models import Application
from applications.terms import Progress
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.uploads.documents import SignedDocumentsField


def signed_papers_field() -> SignedDocumentsField:
    field = SignedDocumentsField(
        label=_("Signed papers"),
        help_text=_("A scan (PDF), photographs or an e-signed document (ASiC-E, ADOC), up to 10 MB each."),
        required=False,
    )
    field.widget.attrs["data-too-much"] = lazy(describe_too_much_at_once, str)()
    return field


class TermsForm(Prompts, forms.Form):
    signed = signed_papers_field()
    has_paid = forms.BooleanField(label=_("We have paid the entry fee"), required=False)

    def __init__(self, application: Application, *args: Any) -> None:
        super().__init__(*args)
        progress = Progress(application)
        # After the first papers, the applicant can still add a page or the right file.
        if not progress.includes_papers:
            del self.fields["signed"]
        if not progress.awaits_fee:
            del self.fields["has_paid"]

    def clean(self) -> None:
        # After a double click, the tick is posted although its field is gone.
        if self.errors or self.cleaned_data.get("signed") or self.data.get("has_paid"):
            return
        if "has_paid" in self.fields:
            self.add_error("has_paid", gettext("Tick this when you have paid."))
        if "signed" in self.fields:
            self.add_error("signed", gettext("Choose a file."))
