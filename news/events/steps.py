"""The coordinator's steps with an event: adding somebody, cancelling a registration, writing to all, calling it off."""

from typing import Any

from django import forms
from django.conf import settings
from django.utils.translation import gettext, ngettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.admin import key_of
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import Recipient, willing
from members.models import Member, User
from news.events import emails, registering
from news.events.people import Registrant
from news.models import Post, Registration
from news.models.registration import NAME_LENGTH, RegistrationQuerySet


def recipients(rows: RegistrationQuerySet) -> list[Recipient]:
    return willing("", (Recipient(row.email, row.language, row.name) for row in rows.exclude(email="")))


class EventStep(Step):
    record: Post

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if record.is_hidden or not record.is_event:
            return gettext("This post is not a published event.")
        return gettext("This event has been cancelled.") if record.cancelled_at else ""


class AddAttendee(EventStep):
    """Somebody who has telephoned, or stands at the door."""

    title = _("Add somebody")
    button = _("Add to the list")
    template = "admin/news/post/add_attendee.html"
    prompts = {"name": _("Enter the first and last name.")}

    name = forms.CharField(label=_("First and last name"), max_length=NAME_LENGTH)
    organisation = forms.CharField(
        label=_("Organisation"),
        max_length=200,
        required=False,
        help_text=_("Choose a member, or type another name."),
        widget=forms.TextInput(attrs={"list": "members"}),
    )
    email = forms.EmailField(label=_("Email address"), max_length=254, required=False)

    def members(self) -> list[str]:
        return list(Member.objects.public().values_list("name", flat=True))

    def preview(self) -> Preview:
        if self.record.has_begun:
            return Preview([_("The event has started, so the person is marked as present and gets no email.")])
        full = _("The event is full, so the person joins the waiting list. To make room, raise the number of places.")
        emailed = _("With an email address they get the confirmation, the reminder and word of any change.")
        return Preview([full if self.record.free_places() == 0 else _("The person gets a place."), emailed])

    def take(self, by: User) -> str:
        typed = self.cleaned_data
        person = Registrant(typed["email"].lower(), clean_line(typed["name"]))
        language = account.language if (account := person.account()) else settings.LANGUAGE_CODE
        try:
            row = registering.add_by_hand(self.record, person, language, clean_line(typed["organisation"]))
        except registering.RegistrationRefused as refusal:
            raise StepRefused(str(refusal)) from refusal
        return f"{row}: {row.get_status_display()}."


class CancelRegistration(EventStep):
    """The address names `who`."""

    title = _("Cancel the registration")
    is_final = True
    from_address = ("who",)

    def row(self) -> Registration:
        row = self.record.registrations.active().filter(pk=key_of(Registration, self.initial.get("who", ""))).first()
        if row is None:
            raise StepRefused(gettext("This registration has been cancelled already."))
        return row

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return super().obstacle(record) or ("" if record.is_ahead else gettext("The event has started."))

    def preview(self) -> Preview:
        row = self.row()
        sentences = [gettext("%(name)s will be removed from the list.") % {"name": row}]
        if row.status == Registration.State.COMING and (first := self.record.registrations.waiting().first()):
            sentences.append(gettext("The place goes to %(name)s, who is first on the waiting list.") % {"name": first})
        return Preview(sentences, recipients(self.record.registrations.filter(pk=row.pk)))

    def take(self, by: User) -> str:
        row = self.row()
        try:
            registering.cancel(self.record, row.pk)
        except registering.RegistrationRefused as refusal:
            raise StepRefused(str(refusal)) from refusal
        return gettext("Registration cancelled: %(name)s.") % {"name": row}


class WriteToAttendees(Step):
    """What to bring, or the slides afterwards; of a cancelled event, the new date."""

    title = _("Write to the participants")
    button = _("Send the email")
    prompts = {"text": _("Write the text.")}

    text = forms.CharField(label=_("Text"), max_length=5000, widget=forms.Textarea(attrs={"rows": 8}))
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
        return Preview([words], recipients(self.record.registrations.participants()))

    def take(self, by: User) -> str:
        rows = self.record.registrations
        people = recipients(rows.listed() if self.cleaned_data.get("to_waiting") else rows.participants())
        emails.message(self.record, people, self.cleaned_data["text"])
        said = ngettext("%(count)d email is on its way.", "%(count)d emails are on their way.", len(people))
        return said % {"count": len(people)}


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
        return Preview(sentences, recipients(self.record.registrations.active()))

    def take(self, by: User) -> str:
        registering.call_off(self.record, self.cleaned_data["reason"])
        return gettext("The event has been cancelled.")


# By the last part of their addresses
STEPS: dict[str, type[Step]] = {
    "add-person": AddAttendee,
    "cancel-registration": CancelRegistration,
    "write": WriteToAttendees,
    "cancel": CancelEvent,
}
