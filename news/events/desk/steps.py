"""The coordinator's steps for an event and its participants."""

from collections.abc import Iterable
from typing import Any, cast

from django import forms
from django.conf import settings
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.outbox import (
    Recipient,
    anonymise_emails,
    deactivated_account_addresses,
    deliverable_recipients,
)
from members.models import Member, User
from news.events import emails, registering
from news.events.desk import meeting
from news.events.namesakes import normalise_organisation_name, validate_name
from news.models import Post, Registration
from news.models.registration import NAME_LENGTH, RegistrationQuerySet
from news.respondents import Respondent


def registration_recipients(rows: Iterable[Registration]) -> list[Recipient]:
    """Return one email recipient for each email address in these registrations, except deactivated accounts.

    A recipient's `name` lists all the people who were registered from that email address.
    """
    people = []
    for email, registrations in emails.group_registrations_by_address(rows).items():
        people.append(Recipient(email, registrations[-1].language, ", ".join(map(str, registrations))))
    return deliverable_recipients("", people)


def describe_unreachable_people(rows: Iterable[Registration]) -> list[str]:
    """Return sentences that name the registered people who cannot be emailed, and say why."""
    closed = deactivated_account_addresses()
    names: dict[str, list[str]] = {}
    for row in rows:
        if row.name and not row.email:
            message = gettext("No email address is known, so tell them yourself: %(names)s.")
        elif row.email in closed:
            message = gettext("Their account is closed, so tell them yourself: %(names)s.")
        else:
            continue
        names.setdefault(message, []).append(row.name)
    return [message % {"names": ", ".join(group)} for message, group in names.items()]


class EventStep(Step[Post]):
    """The base class of the steps that need a published event that has not been cancelled."""

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if record.is_hidden or not record.is_event:
            return gettext("This post is not a published event.")
        if record.cancelled_at:
            return gettext("This event has been cancelled.")
        return ""


class MemberSelect(forms.Select):
    """A list of all members, which renders quickly because its options have no groups and no attributes."""

    template_name = "admin/news/event/member_select.html"


class AddAttendee(EventStep):
    """Register somebody who has telephoned or has come to the door."""

    title = _("Add a participant")
    log_message = gettext_noop("A participant was added.")
    button = _("Add to the list")
    prompts = {"name": _("Enter the first and last name.")}

    name = forms.CharField(label=_("First and last name"), max_length=NAME_LENGTH, validators=[validate_name])
    member = forms.ModelChoiceField(
        Member.objects.public().only("name"), label=_("Member"), required=False, widget=MemberSelect
    )
    organisation = forms.CharField(label=_("A guest’s organisation"), max_length=200, required=False)
    email = forms.EmailField(label=_("Email address"), max_length=254, required=False)
    is_here = forms.BooleanField(label=_("Is already here"), required=False, initial=True)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Ask whether the person is here only on the event's day before its start, and only if it has a venue."""
        super().__init__(*args, **kwargs)
        if self.record.has_begun or not (self.record.takes_attendance and self.record.address):
            del self.fields["is_here"]
        if self.record.takes_attendance and self.record.counts_members:
            self._offer_counted_members()

    def _offer_counted_members(self) -> None:
        """Offer also the members that have left since the event, and say how a person counts for a member."""
        field = cast(forms.ModelChoiceField, self.fields["member"])
        member_pks = meeting.active_member_pks(self.record).union(Member.objects.public().values_list("pk", flat=True))
        field.queryset = Member.objects.filter(pk__in=member_pks)
        field.widget.choices = [("", field.empty_label), *meeting.label_members(member_pks).items()]
        field.help_text = gettext(
            "If the person also acts for a second member, add them again for it, without an email address. They then"
            " count as two participants."
        )

    def clean_organisation(self) -> str:
        """Refuse a member's name as a guest's organisation where members are counted, because a guest is not."""
        typed: str = self.cleaned_data["organisation"]
        words = normalise_organisation_name(typed)
        if not self.record.counts_members or self.cleaned_data.get("member") or not words:
            return typed
        for name in Member.objects.filter(pk__in=meeting.active_member_pks(self.record)).values_list("name", flat=True):
            if normalise_organisation_name(name) == words:
                message = gettext("%(name)s is a member. Choose it under “Member”, so that it is counted.")
                raise forms.ValidationError(message % {"name": name})
        return typed

    def preview(self) -> Preview:
        """Say whether the added person will get a place, wait or be marked as present, and whether they are emailed."""
        if self.record.has_begun and self.record.online_url and not self.record.is_over:
            message = _("The event has started, so the person is marked as present and is emailed the link to join.")
            return Preview([message])
        if self.record.has_begun:
            return Preview([_("The event has started, so the person is marked as present and gets no email.")])
        if "is_here" in self.fields:
            message = _(
                "Somebody who is here is marked as present, even if the event is full. "
                "Anybody else is registered as usual."
            )
            return Preview([message])
        if self.record.free_places() == 0:
            place = _("The event is full, so the person joins the waiting list. You can then give them an extra place.")
        else:
            place = _("The person gets a place.")
        emailed = _("With an email address they get the confirmation, the reminder and word of any change.")
        return Preview([place, emailed])

    def take(self, by: User) -> str:
        """Register the person whom the coordinator entered, and return a message with their name and status.

        A person who has an email address and is yet to come is sent a confirmation.
        """
        typed = self.cleaned_data
        person = Respondent(typed["email"].lower())
        row = Registration(
            name=clean_line(typed["name"]),
            email=person.email,
            language=settings.LANGUAGE_CODE,
            member=typed["member"] or person.member(),
        )
        if account := person.account():
            row.language = account.language
        elif row.member:
            row.language = row.member.language
        if row.member is None:
            row.organisation = clean_line(typed["organisation"])
        row = registering.add_by_hand(self.record, row, is_here=typed.get("is_here", False))
        if row.attended:
            return f"{row}: {Registration.State.WALK_IN.label}."
        return f"{row}: {row.get_status_display()}."


class RegistrationStep(EventStep):
    """The base class of the steps for one registration, whose primary key is in the query parameter `who`."""

    initial_from_query = ("who",)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if reason := super().obstacle(record):
            return reason
        if not record.is_ahead:
            return gettext("The event has started.")
        return ""

    def selected_registration(self, among: RegistrationQuerySet) -> Registration:
        """Return the registration named by the query parameter `who`. Raise StepRefused if it is not in `among`."""
        row = among.filter(pk=parse_pk(Registration, self.initial.get("who", ""))).first()
        if row is None:
            raise StepRefused(gettext("This registration has changed in the meantime. Look at the list again."))
        return row

    def next_in_line(self, row: Registration) -> list[Registration]:
        """Return the waiting registration, if any, that gets the place if `row` is cancelled."""
        if not self.record.is_ahead or row.status != Registration.State.COMING:
            return []
        return list(registering.eligible_waiting_list(self.record)[:1])

    def describe_who_gets_place(self, row: Registration) -> list[str]:
        """Return sentences that name the waiting person who gets the place if the registration `row` is cancelled.

        A second sentence warns if that person cannot be emailed. The list is empty if nobody gets a place.
        """
        first = self.next_in_line(row)
        message = gettext("The place goes to %(name)s, who is first on the waiting list.")
        return [message % {"name": one} for one in first] + describe_unreachable_people(first)


class GivePlace(RegistrationStep):
    title = _("Give an extra place")
    log_message = gettext_noop("An extra place was given.")

    def preview(self) -> Preview:
        row = self.selected_registration(registering.eligible_waiting_list(self.record))
        sentence = gettext("The event gets one more place, and it goes to %(name)s.") % {"name": row}
        return Preview([sentence, *describe_unreachable_people([row])], registration_recipients([row]))

    def take(self, by: User) -> str:
        """Add a place to the event for the chosen waiting person, email them, and return the success message."""
        row = self.selected_registration(registering.eligible_waiting_list(self.record))
        registering.give_extra_place(self.record, row)
        return gettext("Given a place: %(names)s.") % {"names": row}


class CancelRegistration(RegistrationStep):
    title = _("Cancel the registration")
    log_message = gettext_noop("A registration was cancelled.")
    is_final = True

    def preview(self) -> Preview:
        row = self.selected_registration(self.record.registrations.active())
        sentence = gettext("%(name)s will be removed from the list.") % {"name": row}
        recipients = registration_recipients([row, *self.next_in_line(row)])
        return Preview([sentence, *self.describe_who_gets_place(row)], recipients)

    def take(self, by: User) -> str:
        """Cancel the registration, email the person, pass their place to the waiting list, and return a message."""
        row = self.selected_registration(self.record.registrations.active())
        registering.cancel(self.record, row.pk)
        return gettext("Registration cancelled: %(name)s.") % {"name": row}


class EraseRegistration(RegistrationStep):
    """Erase a registration's personal data, if the person asks for it or it was added by mistake."""

    title = _("Erase personal data")
    log_message = gettext_noop("A participant’s personal data were erased.")
    is_final = True

    @classmethod
    def obstacle(cls, record: Post) -> str:
        """Return an empty string, because personal data may be erased whatever the event's state."""
        return ""

    def preview(self) -> Preview:
        row = self.selected_registration(self.record.registrations.exclude(name=""))
        message = gettext("The name and address of %(name)s will be erased from this event. This cannot be undone.")
        counted = gettext("Somebody who was present is still counted; anybody else leaves the list and gets no email.")
        return Preview([message % {"name": row}, counted, *self.describe_who_gets_place(row)])

    def take(self, by: User) -> str:
        """Erase the registration's personal data, cancel it unless the person attended, and return a message.

        If the email address has no other registration for the event, it is also erased from the emails to participants.
        """
        rows = self.record.registrations
        row = self.selected_registration(rows.exclude(name=""))
        if not row.attended:
            registering.set_status([row], Registration.State.CANCELLED)
        registering.anonymise_registrations(rows.filter(pk=row.pk))
        if not rows.filter(email=row.email).exists():
            anonymise_emails(emails.emails_to_participants(self.record).filter(to=row.email), FORGOTTEN)
        return gettext("The personal data have been erased.")


class CancelEvent(EventStep):
    title = _("Cancel the event")
    log_message = gettext_noop("The event was cancelled.")
    is_final = True

    reason = textarea_field(_("A few words for the email"), max_length=2000, rows=3, required=False)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if reason := super().obstacle(record):
            return reason
        if record.is_over:
            return gettext("This event is over.")
        return ""

    def preview(self) -> Preview:
        sentences = [
            _("The event’s page and the calendar will say that it is cancelled. This cannot be undone."),
            _("To postpone it instead, change its time: the registrations stay."),
        ]
        rows = self.record.registrations.active()
        return Preview([*sentences, *describe_unreachable_people(rows)], registration_recipients(rows))

    def take(self, by: User) -> str:
        """Cancel the event, email the entered reason to the registered people, and return the success message."""
        registering.call_off(self.record, self.cleaned_data["reason"])
        return gettext("The event has been cancelled.")


# Each key is the last segment of the step's URL.
STEPS: dict[str, type[Step]] = {
    "give-place": GivePlace,
    "cancel-registration": CancelRegistration,
    "erase-registration": EraseRegistration,
    "cancel": CancelEvent,
}
