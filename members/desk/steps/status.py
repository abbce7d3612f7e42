"""The steps that suspend, end and restore a membership."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from typing import Any, ClassVar

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.admitting_body import FOUNDERS
from cluster_portal.base.dates import short_date
from cluster_portal.desk.steps import Preview
from cluster_portal.identity.current import identity
from cluster_portal.operations.retention import retention_days_by_rule
from members.desk.steps.base import MemberStep, describe_last_day
from members.desk.steps.founders import RevokeFounderStatus, describe_passing_obstacles
from members.fees.access import readmission_undone_by
from members.fees.desk.membership import AsksAboutFeesOnLeaving, ChargesReadmissionFees
from members.models import Member, MembershipStep, Representative, User
from members.people.access import describe_returning_people
from members.people.own_access import alerting_on_self_granted_access
from members.retention import PHOTO_RULE

Ending = MembershipStep.Ending
Kind = MembershipStep.Kind
Status = Member.Status
# Each hook returns what else follows from suspending or ending a membership. `contents.py` adds them.
DEACTIVATION_EFFECTS: list[Callable[[Member], list[str]]] = []


def _emails_voters(member: Member) -> bool:
    """Return whether a change of status is announced. A seat that ends is announced only if it had voters."""
    if member.loses_seat_on_return:
        return member.representatives.filter(role=Representative.Role.VOTER).exists()
    return member.is_founder


class StatusStep(MemberStep):
    """The base of steps that change a member's status from one of `sources` to `status`.

    The coordinator's status cannot be changed.
    """

    sources: ClassVar[tuple[str, ...]]
    status: ClassVar[str]

    @property
    def ends_access(self) -> bool:
        """Return whether the member's new status is suspended or former, so that its people lose access."""
        return self.status != Status.ACTIVE

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if member.is_coordinator:
            return _("The member coordinates the cluster: appoint another coordinator first.")
        if member.status in cls.sources:
            return ""
        return _("Nothing was changed: the status is now “%(status)s”.") % {"status": member.get_status_display()}

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        if cls.status == Status.ACTIVE:
            sentences = cls._describe_activation_effects(member)
        else:
            sentences = cls._describe_deactivation_effects(member)
        if _emails_voters(member):
            sentences.append(_("Its representatives and the voters of all founders get an email about its vote."))
        sentences.append(_("You can undo this later."))
        return sentences

    @classmethod
    def _describe_activation_effects(cls, member: Member) -> list[str]:
        sentences = [_("The page is shown again in the directory and the open data.")]
        roles = member.representatives.all()
        if member.loses_seat_on_return:
            roles = roles.exclude(role=Representative.Role.VOTER)
        if not roles.exists():
            sentences.append(_("The member gets access to members-only pages and the announcements again."))
        elif member.status == Status.SUSPENDED:
            # The representatives of a suspended member can already edit its page.
            sentences.append(_("Its representatives get the cluster’s announcements again."))
        else:
            sentences.append(_("Its representatives may edit the page and get the cluster’s announcements again."))
        if member.status == Status.FORMER:
            sentences += describe_returning_people(member, roles)
            sentences.append(_("Any partner search that was closed when it left stays closed until you open it again."))
            last_steps = member.steps.filter(kind__in=MembershipStep.OF_STATUS)[:2]
            if [step.kind for step in last_steps] == [Kind.END, Kind.SUSPEND]:
                sentences.append(_("It was suspended when it left. If that should continue, suspend it again."))
        sentences.append(_("Anybody whose registration for an event was cancelled must register again."))
        if member.loses_seat_on_return:
            sentences.append(
                _("It does not become a founder again. If it has been re-elected, give it a seat afterwards.")
            )
            sentences += RevokeFounderStatus.describe_removal_of_voters(member)
        elif member.is_founder:
            sentences.append(_("As a founder it can vote again, also in any open vote in which it is counted."))
        return sentences

    @classmethod
    def _describe_deactivation_effects(cls, member: Member) -> list[str]:
        sentences = [_("The page disappears from the directory, the search and the open data, but is not deleted.")]
        sentences.append(_("The member loses access to members-only pages and gets no announcements."))
        if member.representatives.exists():
            if cls.status == Status.SUSPENDED:
                sentences.append(_("Its representatives may still edit the page."))
            else:
                sentences.append(_("Its representatives can no longer edit the page."))
        if cls.status == Status.FORMER:
            if member.public_contact:
                sentences.append(_("The name of its public contact person is erased for good."))
            if member.is_founder and identity().admitting_body != FOUNDERS:
                sentences.append(_("A readmission will not give it its seat back."))
            if member.photos.exists():
                message = _("Its photographs are deleted after %(days)d days, unless it returns before then.")
                sentences.append(message % {"days": retention_days_by_rule()[PHOTO_RULE]})
        if member.is_founder:
            sentences.append(
                _(
                    "As a founder it can no longer vote. Where a vote is under way it is still counted among those "
                    "entitled; a vote already cast stays."
                )
            )
        for describe in DEACTIVATION_EFFECTS:
            sentences += describe(member)
        return sentences

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Save the member with this action's status, which is active, suspended or former.

        A former member that is readmitted gets `day` as its new joining date, unless that is the day on which it left.
        Undoing a readmission brings the earlier joining date back.
        """
        readmission = readmission_undone_by(member.pk, day)
        if member.status == Status.FORMER:
            ending = member.steps.filter(kind=Kind.END, day=day).first()
            if ending is None:
                member.joined_on = day
            elif readmission:
                # This restores a readmission that was undone.
                member.joined_on = ending.joined_on
        if cls.status == Status.FORMER:
            if readmission and member.joined_on == day:
                member.joined_on = readmission.joined_on
            # The name was given for a page that is now gone, and the representatives can no longer remove it.
            member.public_contact = ""
        member.status = cls.status
        member.save()


class Suspension(StatusStep):
    kind = Kind.SUSPEND
    sources = (Status.ACTIVE,)
    status = Status.SUSPENDED
    title = gettext_lazy("Suspend the membership")
    done = gettext_lazy("The membership is suspended.")


class EndOfSuspension(StatusStep):
    kind = Kind.RETURN
    sources = (Status.SUSPENDED,)
    status = Status.ACTIVE
    title = gettext_lazy("End the suspension")
    done = gettext_lazy("The membership is active again.")


class EndOfMembership(AsksAboutFeesOnLeaving, StatusStep):
    kind = Kind.END
    sources = (Status.ACTIVE, Status.SUSPENDED)
    status = Status.FORMER
    title = gettext_lazy("End the membership")
    done = gettext_lazy("The membership has ended.")
    template = "admin/members/member/end.html"

    ending = forms.ChoiceField(
        label=gettext_lazy("How the membership ends"),
        choices=[
            (Ending.LEFT, gettext_lazy("The member leaves of its own accord")),
            (Ending.EXCLUDED, gettext_lazy("The member is expelled")),
        ],
        required=False,
        widget=forms.RadioSelect,
        help_text=gettext_lazy("The desk and the member itself see this, and the voters if it applies again."),
        error_messages={"invalid_choice": gettext_lazy("Choose how the membership ends.")},
    )
    field_order = ["ending"]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self["day"].help_text = _("The first day without membership. If the last day is 31 December, enter 1 January.")
        last = MembershipStep.last_effective_status_change(self.record)
        if last and last.kind == Kind.READMIT:
            message = _("To undo a readmission that was a mistake or had a wrong date, enter its date (%(day)s).")
            self["day"].help_text += " " + message % {"day": short_date(last.day)}

    @property
    def chosen_ending(self) -> str:
        """Return whether the member leaves or is excluded, or an empty string. The form need not be valid."""
        return str(self["ending"].value() or "")

    @property
    def is_by_letter(self) -> bool:
        return self.announced is None or self.announced.is_by_letter

    def clean(self) -> dict[str, Any]:
        """Preview a letter's future day before saving it, because the last day is easily entered instead."""
        cleaned = super().clean()
        day = cleaned.get("day")
        schedules_letter = self.is_by_letter and day and day > timezone.localdate() and "_preview" not in self.data
        if schedules_letter and self.data.get("previewed") not in (None, str(day)):
            message = _("Nothing is saved yet. Check the days, and confirm again.")
            raise forms.ValidationError(f"{describe_last_day(cleaned['day'])} {message}")
        return cleaned

    def preview(self) -> Preview:
        preview = super().preview()
        opening = []
        if self.announced and not self.is_by_letter:
            details = {
                "person": self.announced.asked_by,
                "day": short_date(self.announced.day),
                "reason": self.announced.reason,
            }
            opening.append(_("%(person)s has announced that the member leaves from %(day)s: %(reason)s") % details)
        if not readmission_undone_by(self.record.pk, self.entered_day_or_today):
            opening.append(describe_last_day(self.entered_day_or_today))
        if self.entered_day_or_today > timezone.localdate():
            opening.append(
                _(
                    "Until then the member keeps its rights, and the departure can be cancelled. The rest happens only"
                    " when the membership ends, as far as it still applies."
                )
            )
        return replace(preview, sentences=[*opening, *preview.sentences])


class Readmission(ChargesReadmissionFees, StatusStep):
    kind = Kind.READMIT
    sources = (Status.FORMER,)
    status = Status.ACTIVE
    title = gettext_lazy("Readmit the member")
    done = gettext_lazy("The organisation is a member again.")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        ending = MembershipStep.last_effective_status_change(self.record)
        if ending and ending.kind == Kind.END:
            message = _(
                "It joins again on the day that you give. If its membership was ended by mistake, give the day of"
                " that, %(day)s: then its day of joining stays as it was."
            )
            self["day"].help_text = message % {"day": short_date(ending.day)}
            # Today's date would turn the undoing of a mistake into a new membership, with new fees.
            self["day"].initial = None
            self.fields["day"].required = True

    def obstacles(self) -> list[str]:
        reasons = super().obstacles()
        if self.record.loses_seat_on_return:
            reasons += describe_passing_obstacles(self.record)
        return reasons

    def describe_missing_email(self) -> list[str]:
        if self.record.loses_seat_on_return and _emails_voters(self.record):
            return []
        return super().describe_missing_email()

    def take(self, by: User) -> str:
        # A voter who is the contact person becomes an editor when the seat ends.
        with alerting_on_self_granted_access(by):
            return str(super().take(by))

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        if member.loses_seat_on_return:
            RevokeFounderStatus.make(member, day)
        super().make(member, day)
