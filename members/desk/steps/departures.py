"""The scheduled end of memberships whose notice to leave the coordinator has confirmed."""

from contextlib import suppress

import pghistory
from django.db import transaction
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.steps import StepRefused
from members.desk.steps.applying import apply_membership_step
from members.desk.steps.status import EndOfMembership
from members.fees.access import apply_departure_fee_choice, notify_of_remaining_debt
from members.models import Departure, Member, MembershipStep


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
                apply_departure_fee_choice(departure, require_not_none(departure.confirmed_day), departure.confirmed_by)
                notify_of_remaining_debt(departure.member)
                ended += 1
    return ended
