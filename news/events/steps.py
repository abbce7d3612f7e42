"""The coordinator's steps with an event and with those who come to it."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.conf import settings
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import Recipient, closed_addresses, deliverable_recipients, forget_mails
from members.models import Member, User
from news.events import emails, registering
from news.events.outsiders import registrations_of_outsiders
from news.models import Post, Registration
from news.models.registration import NAME_LENGTH, RegistrationQuerySet
from news.respondents import Respondent
from news.writing import WriteToRespondents


def recipients(rows: Iterable[Registration]) -> list[Recipient]:
    """Each address once, with all the people whom it has named."""
    people = emails.by_address(rows)
    return deliverable_recipients(
        "", (Recipient(to, its[-1].language, ", ".join(map(str, its))) for to, its in people.items())
    )


def unreachable(rows: Iterable[Registration]) -> list[str]:
    """Sentences that name those whom no email reaches, and say why."""
    closed = closed_addresses()
    names: dict[str, list[str]] = {}
    for row in rows:
        if row.name and not row.email:
            words = gettext("No email address is known, so tell them yourself: %(names)s.")
        elif row.email in closed:
            words = gettext("Their account is closed, so tell them yourself: %(names)s.")
        else:
            continue
        names.setdefault(words, []).append(row.name)
    return [words % {"names": ", ".join(group)} for words, group in names.items()]


class EventStep(Step):
    record: Post

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if record.is_hidden or not record.is_event:
            return gettext("This post is not a published event.")
        return gettext("This event has been cancelled.") if record.cancelled_at else ""


class AddAttendee(EventStep):
    """Somebody who has telephoned, or stands at the door."""

    title = _("Add a participant")
    button = _("Add to the list")
    prompts = {"name": _("Enter the first and last name.")}

    name = forms.CharField(label=_("First and last name"), max_length=NAME_LENGTH)
    member = forms.ModelChoiceField(Member.objects.public(), label=_("Member"), required=False)
    organisation = forms.CharField(label=_("A guest’s organisation"), max_length=200, required=False)
    email = forms.EmailField(label=_("Email address"), max_length=254, required=False)

    def preview(self) -> Preview:
        if self.record.has_begun and self.record.online_url and not self.record.is_over:
            words = _("The event has started, so the person is marked as present and is emailed the link to join.")
            return Preview([words])
        if self.record.has_begun:
            return Preview([_("The event has started, so the person is marked as present and gets no email.")])
        full = _("The event is full, so the person joins the waiting list. You can then give them an extra place.")
        emailed = _("With an email address they get the confirmation, the reminder and word of any change.")
        return Preview([full if self.record.free_places() == 0 else _("The person gets a place."), emailed])

    def take(self, by: User) -> str:
        typed = self.cleaned_data
        person = Respondent(typed["email"].lower())
        member, account = typed["member"] or person.member(), person.account()
        row = Registration(
            name=clean_line(typed["name"]),
            email=person.email,
            language=account.language if account else settings.LANGUAGE_CODE,
            member=member,
            organisation="" if member else clean_line(typed["organisation"]),
        )
        row = registering.add_by_hand(self.record, row)
        return f"{row}: {row.get_status_display()}."


class RegistrationStep(EventStep):
    """The address names `who`."""

    from_address = ("who",)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return super().obstacle(record) or ("" if record.is_ahead else gettext("The event has started."))

    def row(self, among: RegistrationQuerySet) -> Registration:
        row = among.filter(pk=parse_pk(Registration, self.initial.get("who", ""))).first()
        if row is None:
            raise StepRefused(gettext("This registration has changed in the meantime. Look at the list again."))
        return row

    def successor(self, row: Registration) -> list[str]:
        """Who gets the place that this one gives up."""
        is_passed_on = self.record.is_ahead and row.status == Registration.State.COMING
        first = list(registering.in_line(self.record)[:1]) if is_passed_on else []
        words = gettext("The place goes to %(name)s, who is first on the waiting list.")
        return [words % {"name": one} for one in first] + unreachable(first)


class GivePlace(RegistrationStep):
    title = _("Give an extra place")

    def preview(self) -> Preview:
        row = self.row(registering.in_line(self.record))
        sentence = gettext("The event gets one more place, and it goes to %(name)s.") % {"name": row}
        return Preview([sentence, *unreachable([row])], recipients([row]))

    def take(self, by: User) -> str:
        row = self.row(registering.in_line(self.record))
        registering.give_extra_place(self.record, row)
        return gettext("Given a place: %(names)s.") % {"names": row}


class CancelRegistration(RegistrationStep):
    title = _("Cancel the registration")
    is_final = True

    def preview(self) -> Preview:
        row = self.row(self.record.registrations.active())
        sentence = gettext("%(name)s will be removed from the list.") % {"name": row}
        return Preview([sentence, *self.successor(row)], recipients([row]))

    def take(self, by: User) -> str:
        row = self.row(self.record.registrations.active())
        registering.cancel(self.record, row.pk)
        return gettext("Registration cancelled: %(name)s.") % {"name": row}


class EraseRegistration(RegistrationStep):
    """For a guest or a colleague who asks for it, and for a line that was added by mistake."""

    title = _("Erase personal data")
    is_final = True

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return ""

    def preview(self) -> Preview:
        row = self.row(self.record.registrations.exclude(name=""))
        words = gettext("The name and address of %(name)s will be erased from this event. This cannot be undone.")
        counted = gettext("Somebody who was present is still counted; anybody else leaves the list and gets no email.")
        return Preview([words % {"name": row}, counted, *self.successor(row)])

    def take(self, by: User) -> str:
        rows = self.record.registrations
        row = self.row(rows.exclude(name=""))
        if not row.attended:
            registering.set_status([row], Registration.State.CANCELLED)
        registering.erase(rows.filter(pk=row.pk))
        if not rows.filter(email=row.email).exists():
            forget_mails(emails.mails_to_registered(self.record).filter(to=row.email), FORGOTTEN)
        return gettext("The personal data have been erased.")


class WriteToAttendees(WriteToRespondents):
    """What to bring, or the slides afterwards; of a cancelled event, the new date."""

    title = _("Write to the participants")

    to_waiting = forms.BooleanField(label=_("To those on the waiting list as well"), required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not self.record.registrations.waiting().exists():
            del self.fields["to_waiting"]

    @classmethod
    def obstacle(cls, record: Post) -> str:
        nobody = gettext("Nobody on the list has an email address.")
        return "" if recipients(record.registrations.listed()) else nobody

    def preview(self) -> Preview:
        words = _(
            "The subject is the event’s title. Everybody gets an email of their own, with the text as you write it."
        )
        rows = self._addressed().participants()
        sentences = [str(words), *unreachable(rows)]
        if outsiders := registrations_of_outsiders(self.record):
            left_out = gettext("They no longer represent an active member, so they get no email: %(names)s.")
            sentences.append(left_out % {"names": ", ".join(map(str, outsiders))})
        return Preview(sentences, recipients(rows))

    def take(self, by: User) -> str:
        rows = self._addressed()
        people = recipients(rows.listed() if self.cleaned_data.get("to_waiting") else rows.participants())
        return self.send(people, "news/emails/event_message", emails.key_of(self.record))

    def _addressed(self) -> RegistrationQuerySet:
        outsiders = [row.pk for row in registrations_of_outsiders(self.record)]
        return self.record.registrations.exclude(pk__in=outsiders)


class CancelEvent(EventStep):
    title = _("Cancel the event")
    is_final = True

    reason = forms.CharField(
        label=_("A few words for the email"), max_length=2000, required=False, widget=forms.Textarea(attrs={"rows": 3})
    )

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return super().obstacle(record) or (gettext("This event is over.") if record.is_over else "")

    def preview(self) -> Preview:
        sentences = [
            _("The event’s page and the calendar will say that it is cancelled. This cannot be undone."),
            _("To postpone it instead, change its time: the registrations stay."),
        ]
        rows = self.record.registrations.active()
        return Preview([*sentences, *unreachable(rows)], recipients(rows))

    def take(self, by: User) -> str:
        registering.call_off(self.record, self.cleaned_data["reason"])
        return gettext("The event has been cancelled.")


# By the last part of their addresses
STEPS: dict[str, type[Step]] = {
    "add-person": AddAttendee,
    "give-place": GivePlace,
    "cancel-registration": CancelRegistration,
    "erase-registration": EraseRegistration,
    "write": WriteToAttendees,
    "cancel": CancelEvent,
}
