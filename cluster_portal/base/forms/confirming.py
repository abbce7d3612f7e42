"""Saying what a form would take away before it does so, where the form has no preview."""

from collections.abc import Sequence
from hashlib import sha256

from django import forms
from django.utils.translation import gettext

from cluster_portal.base.forms.editing import ShownStateField, copy_data_with_value
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.text.cleaning import collapse_doubled_quotes


class ConfirmingForm(Prompts, forms.Form):
    confirmed = ShownStateField(label="", required=False)

    def require_confirmation(self, losses: Sequence[str]) -> None:
        """Raise ValidationError with these sentences, unless there are none or the submitted page showed just them."""
        text = collapse_doubled_quotes(" ".join(losses))
        fingerprint = sha256(text.encode()).hexdigest()
        if losses and self.data.get("confirmed") != fingerprint:
            self.data = copy_data_with_value(self.data, "confirmed", fingerprint)
            advice = gettext("Nothing has been changed yet. To confirm, press the same button again.")
            raise forms.ValidationError(f"{text} {advice}", code="unconfirmed")
