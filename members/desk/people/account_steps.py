"""Desk steps on a person's account: closing or erasing it, resetting its second factor, and its superuser status."""

from typing import Any, ClassVar

from django.contrib import messages
from django.urls import reverse
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.models import Note
from cluster_portal.desk.notes import visibility_filter
from cluster_portal.desk.permissions import Account, DeskArea
from cluster_portal.desk.steps import Preview, Step
from members.accounts import lost_factor
from members.models import ErasureRequest, Representative, User
from members.people import emails
from members.people.access import clean_up_closed_account, describe_person_removal, members_referring_to_person
from members.people.email_addresses import current_and_past_addresses
from members.people.own_access import alerting_on_self_granted_access
from members.people.voters import describe_loss_of_last_voter
from members.privacy import erasure
from members.privacy.anonymising import names_shared_with_others
from members.privacy.table_types import records_about_user_q


class ErasePerson(Step[User]):
    """Erase a person's data, whether or not they have asked for it.

    The step is refused once if the person has made or withdrawn a request since the page was opened.
    """

    title = _("Erase personal data")
    template = "admin/members/user/erase.html"
    is_final = True

    def __init__(self, *args: Any, record: User, erasure_request: ErasureRequest | None) -> None:
        """Create the form that erases the user `record`, given their open request for erasure or None."""
        self.erasure_request = erasure_request
        super().__init__(*args, record=record)

    def adapt_to(self, user: Account) -> None:
        """Find the notes that hold the person's address, apart from those on their own page, which are erased."""
        addresses = current_and_past_addresses(self.record)
        notes = Note.objects.mentioning(*addresses).exclude(records_about_user_q(self.record))
        self.notes = notes.filter(visibility_filter(user))
        self.hidden_note_count = notes.count() - len(self.notes)

    def state(self) -> str:
        """Return when the person asked for erasure, as ISO text, or "" if they have no open request.

        The form compares this value on submit, to notice a request that was made or withdrawn while the page was open.
        """
        if self.erasure_request is None:
            return ""
        return self.erasure_request.asked_at.isoformat()

    def why_stale(self) -> str:
        if self.erasure_request is None:
            return gettext("While this page was open, the person withdrew the request. Nothing has been erased.")
        return gettext("The person has asked for it since you opened this page. Look at it again.")

    def obstacles(self) -> list[str]:
        """Return the reasons why the person's data cannot be erased.

        For a valid submitted form the list is empty, because `take` makes the same checks while it holds its locks.
        """
        if self.is_valid():
            return []
        return erasure.describe_erasure_obstacles(self.record)

    def preview(self) -> Preview:
        # Only the desk is told, because users choose their own names and could find out whom the portal knows.
        message = gettext(
            "Somebody else is also called “%(name)s”. In emails to others and in the log, that name is erased only"
            " beside this person’s address."
        )
        namesakes = [message % {"name": name} for name in sorted(names_shared_with_others(self.record))]
        return Preview([*namesakes, *erasure.describe_erasure_effects(self.record)])

    def take(self, by: User) -> str:
        """Erase the person's data and return the success message.

        If the data are still needed, erase nothing and return the reason, which is then shown as an error.
        """
        try:
            erasure.anonymise(self.record, by)
        except erasure.ErasureBlocked as refusal:
            self.message_level = messages.ERROR
            return str(refusal)
        return gettext("The personal data have been erased.")

    def extra_context(self) -> dict[str, Any]:
        """Return context for the confirmation page: `also` has a line about the person's erasure request.

        The result is empty if they have no open request.
        """
        if self.erasure_request is None:
            return {}
        return {"also": [erasure.describe_request_and_deadline(self.erasure_request)]}


class CloseAccount(Step[User]):
    """Nothing stands in the way of this step, not even a stale page, because it also shuts a stolen account."""

    title = _("Close the account")
    is_final = True

    @classmethod
    def obstacle(cls, record: User) -> str:
        return "" if record.is_active else gettext("The account is closed.")

    def preview(self) -> Preview:
        person = self.record
        sentences = [
            gettext("The person is logged out everywhere, cannot log in and gets no email."),
            gettext("They lose any role of voter, invitations to a role, and places at events that admit no guests."),
            *describe_loss_of_last_voter(person.representations.all()),
        ]
        for member in members_referring_to_person(person):
            sentences += describe_person_removal(member, person, self.user, closes_account=True)
        return Preview([*sentences, gettext("You can reopen the account, but that brings back nothing that is lost.")])

    def take(self, by: User) -> str:
        person = self.record
        save_fields(person, is_active=False)
        # Reopening the account must bring back neither an intruder's session nor, unnoticed, the right to vote.
        end_sessions(person)
        clean_up_closed_account(person)
        person.representations.filter(role=Representative.Role.VOTER).delete()
        return gettext("The account was closed.")


class ReopenAccount(Step[User]):
    title = _("Reopen the account")
    will_do = [_("The person can log in again, with the roles and rights that the account still has.")]

    @classmethod
    def obstacle(cls, record: User) -> str:
        return gettext("Nothing was changed: this is already set.") if record.is_active else ""

    def take(self, by: User) -> str:
        with alerting_on_self_granted_access(by):
            save_fields(self.record, is_active=True)
        return gettext("The account was reopened.")


class ResetSecondFactor(Step[User]):
    """Email a person a link with which they confirm the reset of their two-factor authentication."""

    title = _("Reset two-factor authentication")
    button = _("Send the link")
    log_message = gettext_noop("Asked to reset two-factor authentication.")

    def obstacles(self) -> list[str]:
        return lost_factor.describe_reset_obstacles(self.record, self.user)

    def preview(self) -> Preview:
        make_sure = gettext(
            "First make sure, by phone or in person, that it is really this person who has lost the device."
        )
        emailed = gettext(
            "%(address)s gets an email with a link that is valid for 72 hours. Nothing changes until the person"
            " confirms."
        )
        removed = gettext(
            "Then the passkeys, the authenticator app and the recovery codes are removed, and all sessions end."
        )
        return Preview([make_sure, emailed % {"address": self.record.email}, removed])

    def take(self, by: User) -> str:
        person = self.record
        token = lost_factor.make_reset_token(person, by)
        emails.email_second_factor_reset_link(person, by, reverse("reset-second-factor", args=[token]))
        return gettext("We have emailed %(address)s a link.") % {"address": person.email}


class ChangeSuperuserStatus(Step[User]):
    """The base of the steps that set another person's `is_superuser` to `new_status`."""

    new_status: ClassVar[bool]

    def obstacles(self) -> list[str]:
        person = self.record
        if person.is_superuser == self.new_status:
            return [gettext("Nothing was changed: this is already set.")]
        if person.pk == self.user.pk:
            return [gettext("You cannot remove your own administrator rights; another administrator must do it.")]
        if not person.is_active:
            return [gettext("The account is closed.")]
        return []

    def take(self, by: User) -> str:
        """Grant or revoke the person's superuser status, and return the success message.

        A new superuser also gets permanent staff access to every area of the desk.
        """
        person = self.record
        person.is_superuser = self.new_status
        if person.is_superuser:
            person.is_staff = True
            person.desk_areas = DeskArea.values
            person.desk_until = None
        person.save(update_fields=["is_superuser", "is_staff", "desk_areas", "desk_until"])
        return gettext(self.log_message)


class GrantSuperuser(ChangeSuperuserStatus):
    """Make a person a superuser, with permanent access to every area of the desk."""

    title = _("Make an administrator of the portal")
    log_message = gettext_noop("Made an administrator of the portal.")
    will_do = [
        _("The person may do everything at this desk, as you may: also give and take the right to it."),
        _("The person may reset others’ two-factor authentication and set the portal up."),
    ]
    new_status = True


class RevokeSuperuser(ChangeSuperuserStatus):
    """Take away a person's superuser status. They keep their access to the desk."""

    title = _("Take away the administrator’s rights")
    log_message = gettext_noop("No longer an administrator of the portal.")
    will_do = [_("The person still works at this desk; that right ends under Settings, Colleagues.")]
    new_status = False
