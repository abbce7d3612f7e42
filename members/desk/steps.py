"""The membership steps: changing founder or coordinator status, suspending, ending and readmitting."""

from contextlib import suppress
from datetime import date
from typing import TYPE_CHECKING, Any, ClassVar

import pghistory
from django import forms
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import short_date
from cluster_portal.base.required import required
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import Letter, MailPreview
from members import emails
from members.fees.desk.membership import AsksAboutFees, ProposesFirstFees
from members.fees.leaving import carry_out_decision
from members.models import Departure, Member, MembershipStep, Representative, User
from members.people import shutting_out

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

Kind = MembershipStep.Kind
Status = Member.Status


class MemberStep(Step):
    """The base of membership steps. Its form asks for a date, a reason and whether to email the representatives.

    A subclass sets `kind`, `title` and `done`, and implements `obstacle`, `effects` and `make`.
    """

    kind: ClassVar[str]

    prompts = {"reason": gettext_lazy("Give the reason: it stays on record."), "day": gettext_lazy("Choose the day.")}

    day = forms.DateField(
        label=gettext_lazy("From which day"),
        required=False,
        widget=forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"}),
    )
    reason = forms.CharField(label=gettext_lazy("Reason"), max_length=500, required=False)
    tells = forms.BooleanField(label=gettext_lazy("Email its representatives"), required=False, initial=True)

    def __init__(self, *args: Any, record: Member, **kwargs: Any) -> None:
        """Create the form for a change of membership, such as a suspension, dated today by default.

        When ending the membership of a member that has given notice to leave, the date and reason come from that
        notice. The checkbox for emailing the member's representatives is removed if there is no email to send.
        """
        # The departure that the member has announced. Only the step that ends a membership uses it.
        self.announced = pending_departure(record, self.kind)
        super().__init__(*args, record=record, **kwargs)
        self.initial["day"] = timezone.localdate()
        latest_day = timezone.localdate()
        if self.announced:
            self.initial["day"] = self.announced.confirmed_day or self.announced.day
            self.initial["reason"] = self.announced.confirmed_reason or self.announced.reason
            latest_day += Departure.AHEAD
        self.fields["day"].widget.attrs["max"] = latest_day.isoformat()
        self.fields["reason"].required = self.kind in MembershipStep.WITH_REASON
        self.letters = self.email()
        if not self.letters:
            del self.fields["tells"]

    @property
    def ends_access(self) -> bool:
        """Return whether this action takes access away from the member's people. This base class returns False."""
        return False

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user what this change of membership will do. Subclasses implement it."""
        raise NotImplementedError

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Apply this change of membership from `day` and save the member. Subclasses implement it.

        The caller must hold the member's row lock.
        """
        raise NotImplementedError

    def state(self) -> str:
        """Return the time at which the member's notice to leave last changed, as ISO text, or "" without a notice.

        That is when staff confirmed the notice or, if they have not, when it was given. The form compares this value on
        submit, to notice a change that was made while the page was open.
        """
        if not self.announced:
            return ""
        changed_at = self.announced.confirmed_at or self.announced.asked_at
        return changed_at.isoformat()

    def why_stale(self) -> str:
        """Return the error saying that the member's notice to leave was withdrawn, changed or confirmed meanwhile."""
        if not self.announced:
            return _(
                "While this page was open, the member’s representatives withdrew their notice: the member stays. Its"
                " membership has not been ended."
            )
        if not self.announced.confirmed_at:
            return _("The member’s representatives have meanwhile changed what they ask for. Look at it again.")
        confirmed = _("Since you opened this page, %(person)s has confirmed that the membership ends on %(day)s.")
        return confirmed % {"person": self.announced.confirmed_by, "day": short_date(self.announced.confirmed_day)}

    def clean_day(self) -> date:
        """Return the entered date, or today if the field was left empty."""
        return self.cleaned_data["day"] or timezone.localdate()

    def clean(self) -> dict[str, Any]:
        """Refuse a date on which this change of membership cannot take effect.

        The check for an outdated page runs first, because the allowed dates depend on the member's notice to leave.
        """
        cleaned = super().clean()
        if "day" in cleaned:
            error = date_error(self.record, self.kind, cleaned["day"])
            if error:
                self.add_error("day", error)
        return cleaned

    def preview(self) -> Preview:
        """Describe the effects of this change of membership and the emails it sends, for the confirmation page."""
        sentences = self.effects(self.record)
        if self.ends_access:
            loss = shutting_out.loss_of_membership(self.record, leaves=self.kind == Kind.END)
            sentences += shutting_out.preview(loss)
        if self.announced:
            details = {
                "person": self.announced.asked_by,
                "day": short_date(self.announced.day),
                "reason": self.announced.reason,
            }
            future_note = _(
                "If the date is in the future, all of this happens on that day. Until then the member’s representatives"
                " can withdraw it, and you can confirm another day."
            )
            announcement = _("%(person)s has announced that the member leaves from %(day)s: %(reason)s")
            sentences = [announcement % details, *sentences, future_note]
        return Preview(sentences, letters=self.letters)

    def email(self) -> list[Letter]:
        """Render, without sending, the emails about this change of membership for the member's representatives.

        They use the form's current date and reason. The list is empty unless the change affects the member's status.
        """
        if self.kind not in MembershipStep.OF_STATUS:
            return []
        try:
            day = self.fields["day"].clean(self["day"].value())
        except forms.ValidationError:
            day = None
        step = MembershipStep(
            member=self.record,
            kind=self.kind,
            day=day or timezone.localdate(),
            reason=self["reason"].value() or _("(the reason that you give)"),
        )
        preview = MailPreview()
        emails.membership_step(step, put=preview)
        return preview.letters

    def take(self, by: User) -> "StrOrPromise":
        """Apply the change of membership with the form's date and reason, and return the success message.

        The member's representatives are emailed if the user chose that. A future date only schedules the end of the
        membership.
        """
        day = self.cleaned_data["day"]
        take_step(
            self.record,
            self.kind,
            by=by,
            day=day,
            reason=self.cleaned_data["reason"],
            tells=self.cleaned_data.get("tells", False),
        )
        if day > timezone.localdate():
            return _("Confirmed: the membership ends on %(day)s.") % {"day": short_date(day)}
        return self.done


class Founding(MemberStep):
    """The step that makes an active member a founder."""

    kind = Kind.FOUND
    title = gettext_lazy("Make it a founder")
    done = gettext_lazy("The member is a founder now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        """Return why the member cannot become a founder, or an empty string if it can."""
        if member.is_founder:
            return _("Nothing was changed: the member is a founder already.")
        if member.status != Status.ACTIVE:
            return _("Only an active member can become a founder.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user, before confirming, what making the member a founder will do."""
        return [
            _(
                "The member has one vote on every application that is put to the vote from now on, and counts for the"
                " quorum of each."
            ),
            _(
                "Where a vote is under way nothing changes: who is entitled and how many must vote was fixed when it"
                " opened."
            ),
            _("The pages, the directory and the open data name it as a founder."),
            _("A person may vote for it 24 hours after you have given them the role of voter."),
            _("The change is kept in the member’s history with your name, and can be undone."),
        ]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Make the member a founder."""
        member.is_founder = True
        member.save()


class EndOfFounding(MemberStep):
    """The step that turns a founder into an ordinary member and removes its voters."""

    kind = Kind.END_FOUNDING
    title = gettext_lazy("End its founder status")
    done = gettext_lazy("The member is no longer a founder.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        """Return why the member cannot stop being a founder, or an empty string if it can."""
        if not member.is_founder:
            return _("Nothing was changed: the member is not a founder.")
        if member.is_coordinator:
            return _("The coordinator must be a founder: appoint another coordinator first.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """Return sentences that explain to the user that the founder loses its vote, and which people lose access."""
        sentences = [
            _("It stays a member, but has no vote on the applications that are put to the vote from now on."),
            _(
                "Where a vote is under way it is still counted among those entitled, but it can no longer vote; a vote "
                "already cast stays."
            ),
        ]
        voter_count = member.representatives.filter(role=Representative.Role.VOTER).count()
        if voter_count:
            message = ngettext(
                "%(count)d person loses the role of voter.", "%(count)d people lose the role of voter.", voter_count
            )
            sentences.append(message % {"count": voter_count})
        else:
            sentences.append(_("Nobody has the role of voter in it."))
        with_other_role = member.representatives.exclude(role=Representative.Role.VOTER).values("user")
        for person in User.objects.filter(representations__member=member).exclude(pk__in=with_other_role):
            sentences += shutting_out.preview_of_removal(member, person)
        sentences += [
            _("The pages, the directory and the open data no longer name it as a founder."),
            _(
                "The change is kept in the member’s history with your name; to undo it, make it a founder and choose"
                " voters again."
            ),
        ]
        return sentences

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """End the member's founder status and delete its voter roles."""
        member.is_founder = False
        member.save()
        with shutting_out.removing(member.representatives.all()):
            member.representatives.filter(role=Representative.Role.VOTER).delete()


class Appointment(MemberStep):
    """The step that makes an active founder the coordinator in place of the current one."""

    kind = Kind.COORDINATE
    title = gettext_lazy("Appoint it as coordinator")
    done = gettext_lazy("The member coordinates the cluster now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        """Return why the member cannot become the coordinator, or an empty string if it can."""
        if member.is_coordinator:
            return _("Nothing was changed: the member coordinates the cluster already.")
        if not member.is_active_founder:
            return _("Only an active founder can coordinate the cluster.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user, before confirming, what making the member coordinator will do."""
        sentences = [_("The pages and the open data name it as the coordinator, who answers for personal data.")]
        for current in Member.objects.filter(is_coordinator=True):
            sentences.append(_("%(name)s no longer coordinates; it stays a founder with its vote.") % {"name": current})
        sentences += [
            _(
                "No vote changes, neither those under way nor later ones: the coordinator has one vote, as every"
                " founder has."
            ),
            _("Who may work at this desk stays as it is: that right is each person’s own."),
            _("The change is kept in the histories of both with your name, and can be undone."),
        ]
        return sentences

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Make this member the cluster's coordinating organisation, and take that status from the current one."""
        for current in Member.objects.filter(is_coordinator=True):
            current.is_coordinator = False
            current.save()
        member.is_coordinator = True
        member.save()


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
        """Return why the member cannot get the new status, or an empty string if it can."""
        if member.is_coordinator:
            return _("The member coordinates the cluster: appoint another coordinator first.")
        if member.status in cls.sources:
            return ""
        return _("Nothing was changed: the status is now “%(status)s”.") % {"status": member.get_status_display()}

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user what suspending, ending or restoring this membership will do."""
        if cls.status == Status.ACTIVE:
            sentences = cls._effects_of_activation(member)
        else:
            sentences = cls._effects_of_deactivation(member)
        if member.is_founder:
            sentences.append(_("Its representatives and the voters of all founders get an email about its vote."))
        if not member.representatives.exists():
            sentences.append(_("It has no representatives."))
        sentences.append(_("The change is kept in the member’s history with your name, and can be undone."))
        return sentences

    @classmethod
    def _effects_of_activation(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user what reactivating a suspended or former member will do."""
        sentences = [_("The page is shown again in the directory and the open data.")]
        if member.status == Status.SUSPENDED:
            # The representatives of a suspended member can already edit its page.
            sentences.append(_("Its representatives get the cluster’s announcements again."))
        else:
            sentences.append(_("Its representatives may edit the page and get the cluster’s announcements again."))
        if member.status == Status.FORMER:
            ending = member.steps.filter(kind=Kind.END).first()
            if ending:
                message = _(
                    "It joins again on the day that you give. If its membership was ended by mistake, give the day of"
                    " that, %(day)s: then its day of joining stays as it was."
                )
                sentences.append(message % {"day": short_date(ending.day)})
        if member.is_founder:
            sentences.append(_("As a founder it votes on every application that is put to the vote from now on."))
        return sentences

    @classmethod
    def _effects_of_deactivation(cls, member: Member) -> list[str]:
        """Return the sentences that tell the user what suspending or ending this membership will do."""
        sentences = [_("The page disappears from the directory, the search and the open data, but is not deleted.")]
        if cls.status == Status.SUSPENDED:
            sentences.append(_("Its representatives may still edit the page, but get no announcements."))
        else:
            sentences.append(_("Its representatives can no longer edit the page and get no announcements."))
        if member.is_founder:
            sentences.append(
                _(
                    "As a founder it can no longer vote. Where a vote is under way it is still counted among those "
                    "entitled; a vote already cast stays."
                )
            )
        return sentences

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Save the member with this action's status, which is active, suspended or former.

        A former member that is readmitted gets `day` as its new joining date, unless that is the day on which it left.
        """
        if member.status == Status.FORMER and not member.steps.filter(kind=Kind.END, day=day).exists():
            member.joined_on = day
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


class EndOfMembership(AsksAboutFees, StatusStep):
    kind = Kind.END
    sources = (Status.ACTIVE, Status.SUSPENDED)
    status = Status.FORMER
    title = gettext_lazy("End the membership")
    done = gettext_lazy("The membership has ended.")


class Readmission(ProposesFirstFees, StatusStep):
    kind = Kind.READMIT
    sources = (Status.FORMER,)
    status = Status.ACTIVE
    title = gettext_lazy("Readmit the member")
    done = gettext_lazy("The organisation is a member again.")


# The steps by kind, in the order of their buttons. The kind is also part of the step's URL.
STEPS: dict[str, type[MemberStep]] = {
    step.kind: step
    for step in (Founding, EndOfFounding, Appointment, Suspension, EndOfSuspension, EndOfMembership, Readmission)
}


def legal_steps(member: Member) -> list[tuple[str, type[MemberStep]]]:
    """Return the changes of membership, such as suspension, that are possible now, as (kind, form class) pairs."""
    return [(kind, step) for kind, step in STEPS.items() if not step.obstacle(member)]


def pending_departure(member: Member, kind: str) -> Departure | None:
    """Return the member's pending notice to leave, or None if it has none.

    `kind` is the change of membership being made. The result is None for every kind but "end".
    """
    if kind != Kind.END:
        return None
    return Departure.waiting_of(member)


def take_step(
    member: Member, kind: str, by: User | None = None, day: date | None = None, reason: str = "", tells: bool = False
) -> None:
    """Apply and record the change of membership `kind`, such as "suspend", from `day` (today by default).

    If `tells` is true, the member's representatives get an email. A change of a founder's status is always announced to
    the founders' voters. If the member has given notice to leave, `day` may be in the future. The notice is then only
    confirmed, and `end_confirmed` ends the membership on that day.

    This locks the member table and runs in one transaction. Raise StepRefused if the member's state or the date does
    not allow the change.
    """
    day = day or timezone.localdate()
    with transaction.atomic():
        # The whole table is locked because only one member may be the coordinator.
        lock_table(Member)
        locked = Member.objects.select_for_update().get(pk=member.pk)
        refusal = STEPS[kind].obstacle(locked) or date_error(locked, kind, day)
        if refusal:
            raise StepRefused(refusal)
        step = MembershipStep(member=locked, kind=kind, day=day, reason=reason, joined_on=locked.joined_on, by=by)
        departure = pending_departure(locked, kind)
        if departure and day > timezone.localdate():
            departure.confirmed_day = day
            departure.confirmed_reason = reason
            departure.confirmed_by = by
            departure.confirmed_at = step.made_at
            departure.save()
        else:
            step.save()
            # Collect the people who may lose access first, because the step may remove some of them.
            loss = shutting_out.loss_of_membership(locked, leaves=kind == Kind.END)
            STEPS[kind].make(locked, day)
            if locked.status != Status.ACTIVE:
                shutting_out.shut_out(loss)
            if departure:
                departure.decide(Departure.Outcome.ACCEPTED, by)
                departure.save()
            if kind in MembershipStep.OF_STATUS and locked.is_founder:
                emails.founder_status_changed(locked, by)
        if tells:
            emails.membership_step(step)


def end_confirmed() -> int:
    """End the memberships whose confirmed departure date has come, and return how many were ended.

    The representatives get no email about the ending, because they got one when the departure was confirmed.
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
                take_step(
                    departure.member,
                    Kind.END,
                    by=departure.confirmed_by,
                    day=departure.confirmed_day,
                    reason=departure.confirmed_reason,
                )
                carry_out_decision(departure, required(departure.confirmed_day), departure.confirmed_by)
                ended += 1
    return ended


def date_error(member: Member, kind: str, day: date) -> str:
    """Return why the change of membership `kind` cannot take effect on `day`, or an empty string if it can."""
    today = timezone.localdate()
    if pending_departure(member, kind):
        if day > today + Departure.AHEAD:
            return _("Choose a day no later than a year from now.")
    elif kind == Kind.END and day > today:
        return _(
            "The date is in the future: a membership can be ended in advance only if the member has announced that it"
            " is leaving."
        )
    elif day > today:
        return _("The date cannot be in the future.")
    if member.joined_on and day < member.joined_on:
        message = _("The member joined on %(day)s: enter that date or a later one.")
        return message % {"day": short_date(member.joined_on)}
    last = member.steps.filter(kind__in=MembershipStep.OF_STATUS).first()
    if last and day < last.day:
        return _("The previous step is dated %(day)s: enter that date or a later one.") % {"day": short_date(last.day)}
    return ""
