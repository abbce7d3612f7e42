"""The steps of a membership: making founders and the coordinator, suspending, ending, readmitting."""

from contextlib import suppress
from datetime import date, timedelta
from typing import Any, ClassVar

import pghistory
from django import forms
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import short_date
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import Letter, MailPreview
from members import emails
from members.models import Departure, Member, MembershipStep, Representative, User
from members.people import shutting_out

Kind, Status = MembershipStep.Kind, Member.Status


class MemberStep(Step):
    """From which day the step is, why, and whether the member's representatives get an email."""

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
        self.announced = Departure.waiting_of(record) if self.kind == Kind.END else None
        super().__init__(*args, record=record, **kwargs)
        self.initial["day"] = timezone.localdate()
        if self.announced:
            self.initial["day"] = self.announced.confirmed_day or self.announced.day
            self.initial["reason"] = self.announced.confirmed_reason or self.announced.reason
        latest = timezone.localdate() + (Departure.AHEAD if self.announced else timedelta())
        self.fields["day"].widget.attrs["max"] = latest.isoformat()
        self.fields["reason"].required = self.kind in MembershipStep.WITH_REASON
        self.letters = self.email()
        if not self.letters:
            del self.fields["tells"]

    @property
    def ends_access(self) -> bool:
        """Whether the member will not be active afterwards. The preview then names the places that are freed."""
        return False

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        """What it will do, in sentences."""
        raise NotImplementedError

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Change the locked record, from that day on."""
        raise NotImplementedError

    def state(self) -> str:
        return (self.announced.confirmed_at or self.announced.asked_at).isoformat() if self.announced else ""

    def why_stale(self) -> str:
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
        return self.cleaned_data["day"] or timezone.localdate()

    def clean(self) -> dict[str, Any]:
        """The day is judged by the announcement that the page has shown."""
        cleaned = super().clean()
        if "day" in cleaned and (why := wrong_day(self.record, self.kind, cleaned["day"])):
            self.add_error("day", why)
        return cleaned

    def preview(self) -> Preview:
        sentences = self.effects(self.record)
        if self.ends_access:
            sentences += shutting_out.preview(shutting_out.loss_of_membership(self.record))
        if self.announced:
            about = {
                "person": self.announced.asked_by,
                "day": short_date(self.announced.day),
                "reason": self.announced.reason,
            }
            ahead = _(
                "If the date is in the future, all of this happens on that day. Until then the member’s representatives"
                " can withdraw it, and you can confirm another day."
            )
            said = _("%(person)s has announced that the member leaves from %(day)s: %(reason)s")
            sentences = [said % about, *sentences, ahead]
        return Preview(sentences, letters=self.letters)

    def email(self) -> list[Letter]:
        """What the representatives would get, with what is typed so far."""
        if self.kind not in MembershipStep.OF_STATUS:
            return []
        typed, day = {name: self[name].value() for name in ("day", "reason")}, timezone.localdate()
        with suppress(forms.ValidationError):
            day = self.fields["day"].clean(typed["day"]) or day
        reason = typed["reason"] or _("(the reason that you give)")
        preview = MailPreview()
        emails.membership_step(MembershipStep(member=self.record, kind=self.kind, day=day, reason=reason), put=preview)
        return preview.letters

    def take(self, by: User) -> Any:
        day, reason = self.cleaned_data["day"], self.cleaned_data["reason"]
        take_step(self.record, self.kind, by, day, reason, self.cleaned_data.get("tells", False))
        if day > timezone.localdate():
            return _("Confirmed: the membership ends on %(day)s.") % {"day": short_date(day)}
        return self.done


class Founding(MemberStep):
    kind = Kind.FOUND
    title, done = gettext_lazy("Make it a founder"), gettext_lazy("The member is a founder now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if member.is_founder:
            return _("Nothing was changed: the member is a founder already.")
        return "" if member.status == Status.ACTIVE else _("Only an active member can become a founder.")

    @classmethod
    def effects(cls, member: Member) -> list[str]:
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
        member.is_founder = True
        member.save()


class EndOfFounding(MemberStep):
    kind = Kind.END_FOUNDING
    title, done = gettext_lazy("End its founder status"), gettext_lazy("The member is no longer a founder.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if not member.is_founder:
            return _("Nothing was changed: the member is not a founder.")
        if member.is_coordinator:
            return _("The coordinator must be a founder: appoint another coordinator first.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        count = member.representatives.filter(role=Representative.Role.VOTER).count()
        staying = member.representatives.exclude(role=Representative.Role.VOTER).values("user")
        removed = User.objects.filter(representations__member=member).exclude(pk__in=staying)
        lose = ngettext("%(count)d person loses the role of voter.", "%(count)d people lose the role of voter.", count)
        return [
            _("It stays a member, but has no vote on the applications that are put to the vote from now on."),
            _(
                "Where a vote is under way it is still counted among those entitled, but it can no longer vote; a vote "
                "already cast stays."
            ),
            lose % {"count": count} if count else _("Nobody has the role of voter in it."),
            *(sentence for person in removed for sentence in shutting_out.preview_of_removal(member, person)),
            _("The pages, the directory and the open data no longer name it as a founder."),
            _(
                "The change is kept in the member’s history with your name; to undo it, make it a founder and choose"
                " voters again."
            ),
        ]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        member.is_founder = False
        member.save()
        with shutting_out.removing(member.representatives.all()):
            member.representatives.filter(role=Representative.Role.VOTER).delete()


class Appointment(MemberStep):
    kind = Kind.COORDINATE
    title, done = gettext_lazy("Appoint it as coordinator"), gettext_lazy("The member coordinates the cluster now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if member.is_coordinator:
            return _("Nothing was changed: the member coordinates the cluster already.")
        return "" if member.is_active_founder else _("Only an active founder can coordinate the cluster.")

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        present = Member.objects.filter(is_coordinator=True)
        return [
            _("The pages and the open data name it as the coordinator, who answers for personal data."),
            *(
                _("%(name)s no longer coordinates; it stays a founder with its vote.") % {"name": one}
                for one in present
            ),
            _(
                "No vote changes, neither those under way nor later ones: the coordinator has one vote, as every"
                " founder has."
            ),
            _("Who may work at this desk stays as it is: that right is each person’s own."),
            _("The change is kept in the histories of both with your name, and can be undone."),
        ]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        for present in Member.objects.filter(is_coordinator=True):
            present.is_coordinator = False
            present.save()
        member.is_coordinator = True
        member.save()


class StatusStep(MemberStep):
    """Gives another status to a member that has one of the `sources`; the coordinator keeps its own."""

    sources: ClassVar[tuple[str, ...]]
    status: ClassVar[str]

    @property
    def ends_access(self) -> bool:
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
            found = [
                _("The page is shown again in the directory and the open data."),
                _("Its representatives get the cluster’s announcements again.")
                if member.status == Status.SUSPENDED  # they could edit the page all the time
                else _("Its representatives may edit the page and get the cluster’s announcements again."),
            ]
            ended = member.steps.filter(kind=Kind.END).first() if member.status == Status.FORMER else None
            if ended:
                again = _(
                    "It joins again on the day that you give. If its membership was ended by mistake, give the day of"
                    " that, %(day)s: then its day of joining stays as it was."
                )
                found.append(again % {"day": short_date(ended.day)})
            vote = _("As a founder it votes on every application that is put to the vote from now on.")
        else:
            found = [
                _("The page disappears from the directory, the search and the open data; nothing is deleted."),
                _("Its representatives may still edit the page, but get no announcements.")
                if cls.status == Status.SUSPENDED
                else _("Its representatives can no longer edit the page and get no announcements."),
            ]
            vote = _(
                "As a founder it can no longer vote. Where a vote is under way it is still counted among those "
                "entitled; a vote already cast stays."
            )
        if member.is_founder:
            found += [vote, _("Its representatives and the voters of all founders get an email about its vote.")]
        if not member.representatives.exists():
            found.append(_("It has no representatives."))
        return [*found, _("The change is kept in the member’s history with your name, and can be undone.")]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        """Who comes back after a gap joins again; who does so on the day of leaving was never away."""
        if member.status == Status.FORMER and not member.steps.filter(kind=Kind.END, day=day).exists():
            member.joined_on = day
        member.status = cls.status
        member.save()


class Suspension(StatusStep):
    kind, sources, status = Kind.SUSPEND, (Status.ACTIVE,), Status.SUSPENDED
    title, done = gettext_lazy("Suspend the membership"), gettext_lazy("The membership is suspended.")


class EndOfSuspension(StatusStep):
    kind, sources, status = Kind.RETURN, (Status.SUSPENDED,), Status.ACTIVE
    title, done = gettext_lazy("End the suspension"), gettext_lazy("The membership is active again.")


class EndOfMembership(StatusStep):
    kind, sources, status = Kind.END, (Status.ACTIVE, Status.SUSPENDED), Status.FORMER
    title, done = gettext_lazy("End the membership"), gettext_lazy("The membership has ended.")


class Readmission(StatusStep):
    kind, sources, status = Kind.READMIT, (Status.FORMER,), Status.ACTIVE
    title, done = gettext_lazy("Readmit the member"), gettext_lazy("The organisation is a member again.")


# In the order of their buttons
STEPS: dict[str, type[MemberStep]] = {
    step.kind: step
    for step in (Founding, EndOfFounding, Appointment, Suspension, EndOfSuspension, EndOfMembership, Readmission)
}


def legal_steps(member: Member) -> list[tuple[str, type[MemberStep]]]:
    """The steps that can be taken now, by the names in their addresses."""
    return [(kind, step) for kind, step in STEPS.items() if not step.obstacle(member)]


def take_step(
    member: Member, kind: str, by: User | None = None, day: date | None = None, reason: str = "", tells: bool = False
) -> None:
    """Take the step as of `day` (today, unless given), all or nothing; `tells` its representatives by email. Where a
    member has announced that it leaves, the day may lie ahead: then it is confirmed, and `end_confirmed` takes the
    step.

    Raises StepRefused where the member's record, or the day, does not allow it.
    """
    day = day or timezone.localdate()
    with transaction.atomic():
        lock_table(Member)  # there is one coordinator among all members
        locked = Member.objects.select_for_update().get(pk=member.pk)
        if why := STEPS[kind].obstacle(locked) or wrong_day(locked, kind, day):
            raise StepRefused(why)
        step = MembershipStep(member=locked, kind=kind, day=day, reason=reason, joined_on=locked.joined_on, by=by)
        announced = Departure.waiting_of(locked) if kind == Kind.END else None
        if announced and day > timezone.localdate():
            announced.confirmed_day, announced.confirmed_reason = day, reason
            announced.confirmed_by, announced.confirmed_at = by, step.made_at
            announced.save()
        else:
            step.save()
            loss = shutting_out.loss_of_membership(locked)  # before the step, which may remove people
            STEPS[kind].make(locked, day)
            if locked.status != Status.ACTIVE:
                shutting_out.shut_out(loss)
            if announced:
                announced.decide(Departure.Outcome.ACCEPTED, by)
                announced.save()
            if kind in MembershipStep.OF_STATUS and locked.is_founder:
                emails.founder_status_changed(locked, by)
        if tells:
            emails.membership_step(step)


def end_confirmed() -> int:
    """End the memberships whose confirmed day has come; returns how many. Their people were told when it
    was confirmed.
    """
    due = Departure.objects.waiting().filter(confirmed_day__lte=timezone.localdate())
    if not due.exists():
        return 0
    ended = 0
    with transaction.atomic():
        lock_table(Member)  # nobody takes it back meanwhile
        for one in due.select_related("member", "confirmed_by"):
            # What is refused now, as the member has become the coordinator, waits on the desk's start page.
            with suppress(StepRefused), pghistory.context(user=one.confirmed_by_id):
                take_step(one.member, Kind.END, one.confirmed_by, one.confirmed_day, one.confirmed_reason)
                ended += 1
    return ended


def wrong_day(member: Member, kind: str, day: date) -> str:
    """Why a step cannot be of that day; empty where it can."""
    today = timezone.localdate()
    if kind == Kind.END and Departure.waiting_of(member):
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
        return _("The member joined on %(day)s: enter that date or a later one.") % {
            "day": short_date(member.joined_on)
        }
    last = member.steps.filter(kind__in=MembershipStep.OF_STATUS).first()
    if last and day < last.day:
        return _("The previous step is dated %(day)s: enter that date or a later one.") % {"day": short_date(last.day)}
    return ""
