"""Checking the date of a change of membership, and applying the change."""

from datetime import date
from typing import TYPE_CHECKING

from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import short_date
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.steps import StepRefused
from members.models import Departure, Member, MembershipStep, User
from members.people import access, emails
from members.people.voter_emails import email_founder_status_changed

if TYPE_CHECKING:
    from members.desk.steps.base import MemberStep

Kind = MembershipStep.Kind
Status = Member.Status


def apply_membership_step(
    step_class: type[MemberStep],
    member: Member,
    by: User | None = None,
    day: date | None = None,
    reason: str = "",
    tells: bool = False,
    ending: str = "",
) -> None:
    """Apply and record a change of membership, such as `Suspension`, from `day` (today by default).

    If `tells` is true, the member is told in an email. A change of a founder's status is always announced to
    the founders' voters. If the member leaves of its own accord, `day` may be in the future. Its notice is then only
    confirmed, and `end_due_memberships` ends the membership on that day.

    `ending` is a `MembershipStep.Ending`, or empty if it is not known how the membership ends.

    This locks the member table and runs in one transaction. Raise StepRefused if the member's state or the date does
    not allow the change.
    """
    kind = step_class.kind
    day = day or timezone.localdate()
    with transaction.atomic():
        # The whole table is locked because only one member may be the coordinator.
        lock_table(Member)
        locked = Member.objects.select_for_update().get(pk=member.pk)
        refusal = step_class.obstacle(locked) or describe_invalid_step_date(locked, kind, day, ending)
        if refusal:
            raise StepRefused(refusal)
        if undone := _steps_to_void(locked, kind, day):
            locked.joined_on = undone[-1].joined_on
            _mark_steps_void(undone)
        step = MembershipStep(
            member=locked, kind=kind, ending=ending, day=day, reason=reason, joined_on=locked.joined_on, by=by
        )
        departure = pending_departure(locked, kind)
        if day > timezone.localdate():
            if departure is None:
                departure = Departure(
                    member=locked, day=day, reason=reason, asked_by=require_not_none(by), is_by_letter=True
                )
            departure.confirmed_day = day
            departure.confirmed_reason = reason
            departure.confirmed_by = by
            departure.confirmed_at = step.made_at
            departure.save()
        else:
            step.save()
            # Collect the people who may lose access first, because the step may remove some of them.
            loss = access.access_loss_for_membership(locked, leaves=kind == Kind.END)
            step_class.make(locked, day)
            if locked.status != Status.ACTIVE:
                access.apply_access_loss(loss)
            if departure:
                departure.decide(Departure.Outcome.ACCEPTED, by)
                departure.save()
            if kind in MembershipStep.OF_STATUS and locked.is_founder:
                email_founder_status_changed(locked, by)
        if tells:
            emails.email_membership_changed(step)


def pending_departure(member: Member, kind: str) -> Departure | None:
    """Return the member's pending notice to leave, or None if it has none.

    `kind` is the change of membership being made. The result is None for every kind but "end".
    """
    if kind != Kind.END:
        return None
    return Departure.waiting_of(member)


def describe_invalid_step_date(member: Member, kind: str, day: date, ending: str = "") -> str:
    """Return why the change of membership `kind` cannot take effect on `day`, or an empty string if it can."""
    today = timezone.localdate()
    if ending == MembershipStep.Ending.EXCLUDED and day > today:
        # The member could call it off, as it can a notice of its own.
        return _("A member cannot be expelled in advance. Choose today or an earlier day.")
    if ending == MembershipStep.Ending.LEFT or pending_departure(member, kind):
        if day > today + Departure.AHEAD:
            return _("Choose a day no later than a year from now.")
    elif kind == Kind.END and day > today:
        return _("For a day in the future, choose “The member leaves of its own accord”.")
    elif day > today:
        return _("The date cannot be in the future.")
    if undone := _steps_to_void(member, kind, day):
        joined_on = undone[-1].joined_on
    else:
        joined_on = member.joined_on
    if joined_on and day < joined_on:
        message = _("The member joined on %(day)s: enter that date or a later one.")
        return message % {"day": short_date(joined_on)}
    last = member.steps.filter(kind__in=MembershipStep.OF_STATUS).exclude(pk__in=[step.pk for step in undone]).first()
    if last and day < last.day:
        return _("The previous step is dated %(day)s: enter that date or a later one.") % {"day": short_date(last.day)}
    return ""


def _steps_to_void(member: Member, kind: str, day: date) -> list[MembershipStep]:
    """Return the undone steps that a new step on this day goes before. Only an ending or a readmission can."""
    if kind in (Kind.END, Kind.READMIT):
        return MembershipStep.undone_steps_after_day(member, day)
    return []


def _mark_steps_void(steps: list[MembershipStep]) -> None:
    """Keep these endings and readmissions in the history, but out of every count of members."""
    stored = MembershipStep.objects.filter(pk__in=[step.pk for step in steps])
    stored.filter(kind=Kind.END).update(kind=Kind.VOID_END)
    stored.filter(kind=Kind.READMIT).update(kind=Kind.VOID_READMIT)
