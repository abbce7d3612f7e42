"""What becomes of a notice to leave: the membership ends on the confirmed day, or staff cancel it."""

from contextlib import suppress

import pghistory
from django import forms
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.database import lock_table
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import Account
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import MailPreview
from members.desk.steps.applying import apply_membership_step
from members.desk.steps.base import NO_ADDRESS
from members.desk.steps.status import EndOfMembership
from members.fees.access import apply_departure_fee_choice, notify_of_remaining_debt, update_notices_for_departure
from members.models import Departure, Member, MembershipStep, User
from members.people.emails import email_departure_cancelled


def end_due_memberships() -> int:
    """End the memberships whose confirmed departure date has come, and return how many were ended.

    The representatives get no email about the ending, because they got one when the departure was confirmed. A
    member that still owes something is told so.
    """
    due = Departure.objects.waiting().filter(confirmed_day__lte=timezone.localdate())
    if not due.exists():
        return 0
    ended = 0
    with transaction.atomic():
        # The lock stops a member from withdrawing its departure in the meantime.
        lock_table(Member)
        for departure in due.select_related("member", "confirmed_by"):
            # The step is refused if the member has become the coordinator. The desk's start page then lists it.
            with suppress(StepRefused), pghistory.context(user=departure.confirmed_by_id):
                apply_membership_step(
                    EndOfMembership,
                    departure.member,
                    by=departure.confirmed_by,
                    day=departure.confirmed_day,
                    reason=departure.confirmed_reason,
                    ending=MembershipStep.Ending.LEFT,
                )
                leaves_on = require_not_none(departure.confirmed_day)
                apply_departure_fee_choice(departure, leaves_on, require_not_none(departure.confirmed_by))
                notify_of_remaining_debt(departure.member)
                ended += 1
    return ended


class CancelDeparture(Step[Member]):
    title = gettext_lazy("Cancel the departure")

    tells = forms.BooleanField(label=gettext_lazy("Email the member"), required=False, initial=True)

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if Departure.waiting_of(member):
            return ""
        if member.status == Member.Status.FORMER:
            return _("The membership has already ended. To undo that, choose “Readmit the member”.")
        return _("There is no departure to cancel.")

    def adapt_to(self, user: Account) -> None:
        """Render the email here, because it names the user. Without a recipient, remove its checkbox."""
        self.emails = MailPreview()
        email_departure_cancelled(self.record, user, put=self.emails)
        if not self.emails.letters:
            del self.fields["tells"]

    def preview(self) -> Preview:
        sentences = [_("The member stays in the cluster, as if it had given no notice.")]
        if not self.emails.letters:
            sentences.append(str(NO_ADDRESS))
        return Preview(sentences, letters=self.emails.letters)

    def take(self, by: User) -> str:
        require_not_none(Departure.waiting_of(self.record)).withdraw(by)
        if self.cleaned_data.get("tells"):
            email_departure_cancelled(self.record, by)
        update_notices_for_departure(self.record, by)
        return _("The departure is cancelled: the member stays.")
