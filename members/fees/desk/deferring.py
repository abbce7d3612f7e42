"""The step that notes a later day by which a member has agreed to pay."""

from datetime import date, timedelta
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.dates import day_in_words, short_date
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.money import euros
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.steps import Preview
from members.fees.desk.base import FeeStep
from members.models import Fee, User

# Without a limit, a mistyped year would stop the fee's reminders for good.
DEFERRAL_MAX = timedelta(days=365)


class DeferFee(FeeStep):
    """Note, change or clear the agreed day to pay. The fee's notice and its `due_on` stay as they are."""

    title = gettext_lazy("Allow more time to pay")
    button = gettext_lazy("Save")

    deferred_until = DatePickerField(label=gettext_lazy("The member will pay by"), required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.can_withdraw:
            self.initial["deferred_until"] = self.record.deferred_until
            self.fields["deferred_until"].help_text = _("Empty the field to withdraw the extra time.")

    @property
    def can_withdraw(self) -> bool:
        """Return whether there is extra time that no notice has stated yet."""
        fee = self.record
        return fee.deferred_until is not None and fee.deferred_until != fee.due_on

    def state(self) -> str:
        return f"{super().state()} {self.record.deferred_until}"

    @classmethod
    def obstacle(cls, record: Fee) -> str:
        if record.left:
            return ""
        return _("Nothing is left to pay of this fee.")

    def clean_deferred_until(self) -> date | None:
        """Accept a day in the coming year that is after the notice's last day, or none if there is one to clear."""
        day: date | None = self.cleaned_data["deferred_until"]
        if day is None and self.can_withdraw:
            return None
        today = timezone.localdate()
        first = today
        if self.record.due_on:
            first = max(today, self.record.due_on + timedelta(days=1))
        last = today + DEFERRAL_MAX
        if day is None or not first <= day <= last:
            message = _("Choose a day from %(first)s to %(last)s.")
            raise forms.ValidationError(message % {"first": short_date(first), "last": short_date(last)})
        return day

    def preview(self) -> Preview:
        message = _("Until that day, the unpaid %(amount)s is not overdue, and reminders leave it out.")
        return Preview([message % {"amount": euros(self.record.left)}, _("No new notice or email is sent.")])

    def take(self, by: User) -> str:
        """Save the day. A reminder that still waits in the outbox is recalled by the check of its facts."""
        fee = self.record
        save_fields(fee, deferred_until=self.cleaned_data["deferred_until"])
        if fee.deferred_until is None:
            return _("%(fee)s: the extra time is withdrawn.") % {"fee": fee}
        return _("%(fee)s: to be paid by %(day)s") % {"fee": fee, "day": day_in_words(fee.deferred_until)}
