"""The step that invites members' contact persons to the portal, and later those who have not answered."""

from copy import copy
from typing import Any

from django import forms
from django.http import QueryDict
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from members.models import Member, Representative, User
from members.people.contact_persons import (
    INVITATIONS_PER_REQUEST,
    classify_contacts,
    describe_invitation_terms,
    fingerprint_contacts,
    render_example_invitations,
    send_invitations,
)
from members.people.trial_people import notes_naming

NAME_FIELDS = ("first_name", "last_name")


class InviteContacts(Step[Identity]):
    """The step that emails either the contact persons who have not been invited, or those who have not answered.

    For a submitted form, the caller must lock the tables of members and roles first.
    """

    title = gettext_lazy("Invite the contact persons")
    button = gettext_lazy("Send the invitations")
    stale = gettext_lazy("The recipients have changed since you opened this page, so nothing was sent. Check them.")
    template = "admin/members/member/invite_contacts.html"

    # The form names its group, so that a second press cannot go on to the other one.
    again = forms.BooleanField(required=False, widget=forms.HiddenInput)
    first_name = forms.CharField(label=gettext_lazy("Your first name"), max_length=150, required=False)
    last_name = forms.CharField(
        label=gettext_lazy("Your last name"),
        help_text=gettext_lazy("Your name is saved in your account. Without it, “the cluster’s coordinator” invites."),
        max_length=150,
        required=False,
    )
    message = textarea_field(
        gettext_lazy("Your own words (optional)"),
        gettext_lazy("They open the email, which is shown below."),
        max_length=2000,
        rows=5,
        required=False,
    )

    def __init__(self, data: QueryDict | None, member: Member | None, sender: User, *, again: bool) -> None:
        """Create the step for one member, or for all if `member` is None.

        It opens as a repetition if `again` asks for that, or if everybody has been invited.
        """
        self.member = member
        members = Member.objects.filter(pk=member.pk) if member else Member.objects.filter(is_example=False)
        self.sender = sender
        self.contacts = classify_contacts(members)
        uninvited = [contact for contact in self.contacts.invitable if not contact.earlier]
        self.unanswered = [one for one in self.contacts.invitable if one.earlier and not one.was_invited_today]
        self.invited_today = [contact for contact in self.contacts.invitable if contact.was_invited_today]
        if data is None:
            self.repeats = bool(self.unanswered) and (again or not uninvited)
        else:
            self.repeats = data.get("again") == "True"
        group = self.unanswered if self.repeats else uninvited
        self.chosen = group[:INVITATIONS_PER_REQUEST]
        self.remaining_count = len(group) - len(self.chosen)
        super().__init__(data, record=identity(), initial={"again": self.repeats})
        if sender.get_full_name():
            for name in NAME_FIELDS:
                del self.fields[name]

    def state(self) -> str:
        return fingerprint_contacts(self.chosen)

    def clean(self) -> dict[str, Any]:
        """Refuse a request that does not say which recipients its page showed, because it could email every member."""
        if "seen" not in self.data:
            raise forms.ValidationError(self.stale, code="stale")
        return super().clean()

    def obstacles(self) -> list[str]:
        if self.chosen:
            return []
        if self.invited_today:
            return [_("The invitations have been sent today. You can repeat them from tomorrow.")]
        return [
            _("There is no contact person to invite. They are invited only where a member has no main representative.")
        ]

    def preview(self) -> Preview:
        count = len(self.chosen)
        if self.repeats:
            summary = ngettext(
                "The invitation is repeated for %(count)d member whose contact person has not answered.",
                "The invitation is repeated for %(count)d members whose contact persons have not answered.",
                count,
            )
        else:
            summary = ngettext(
                "The contact person of %(count)d member is invited to be its main representative.",
                "The contact persons of %(count)d members are invited to be their main representatives.",
                count,
            )
        who_votes = _(
            "The main representative casts the member’s written vote, except for a founder, which has a voter. If"
            " somebody else should vote, such as the director, first give them this role on the member’s page."
        )
        sentences = [summary % {"count": count}, who_votes, describe_invitation_terms(self.sender)]
        noted = set(notes_naming(Representative.Role.OWNER).values_list("object_id", flat=True))
        if names := [contact.member.name for contact in self.chosen if contact.member.pk in noted]:
            message = _("In the trial, somebody else was the main representative of: %(members)s. See their notes.")
            sentences.append(message % {"members": ", ".join(names)})
        if self.remaining_count:
            message = _(
                "Invitations are sent in batches, so this page opens again for the rest (%(count)d). Copy your own"
                " words to use them again."
            )
            sentences.append(message % {"count": self.remaining_count})
        addresses = {contact.recipient.email.lower() for contact in self.chosen}
        if len(addresses) < count:
            sentences.append(_("The contact person of several members gets an email for each."))
        if self.sender.email in addresses:
            sentences.append(_("You are a contact person yourself, so you get an invitation too."))
        if self.invited_today:
            sentences.append(_("Those who have been emailed today get no second email."))
        letters = render_example_invitations(self.chosen, self._named_sender(), message=self["message"].value() or "")
        return Preview(sentences, letters=letters)

    def _named_sender(self) -> User:
        """Return a copy of the sender's account with the name that was typed, if the form asks for one."""
        sender = copy(self.sender)
        for name in NAME_FIELDS:
            if name in self.fields:
                setattr(sender, name, clean_line(self[name].value() or ""))
        return sender

    def take(self, by: User) -> str:
        sender = self._named_sender()
        if sender.get_full_name() != by.get_full_name():
            sender.save(update_fields=NAME_FIELDS)
        send_invitations(self.chosen, sender, message=self.cleaned_data["message"])
        count = len(self.chosen)
        message = ngettext("%(count)d invitation is being sent.", "%(count)d invitations are being sent.", count)
        return message % {"count": count}

    def success_url(self) -> str:
        """Lead on to the next batch, if there is one."""
        if self.remaining_count:
            return reverse("admin:members_member_invite", query={"again": 1} if self.repeats else None)
        return self.back_url()

    def back_url(self) -> str:
        if self.member:
            return reverse("admin:members_member_overview", args=[self.member.pk])
        return reverse("admin:index")
