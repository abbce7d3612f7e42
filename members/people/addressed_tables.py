"""The contact entries, invitations and queued emails that follow an account to a new address (see `moving.py`)."""

from collections.abc import Collection

from django.contrib.admin.models import CHANGE, LogEntry
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext_noop

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import remaining_roles, roles_by_address
from members.models import Member, MemberInvitation, User
from members.people.moving import TABLES, AddressedTable, organisations_at

CONTACT_FOLLOWED = gettext_noop("The contact person changed their email address.")
CONTACT_RESTORED = gettext_noop("The contact person undid the change of their email address.")
# The emails of these topics prove that somebody reads a mailbox, or warn its reader, so they never go to another.
MAILBOX_TOPICS = ("", "account", "subscription", "registration")


class ContactEntries(AddressedTable[Member]):
    """The members' contact persons."""

    model = Member
    address_field = "contact_email"
    gives_access = True

    def organisations_at(self, user: User, address: str) -> list[str]:
        """Include the members in which the user has no role."""
        return [member.name for member in self.rows_at(address)]

    def own_rows(self, user: User, address: str) -> QuerySet[Member]:
        """Leave out members in which the user has no role, because the entry would give the new address access."""
        return self.rows_at(address).filter(pk__in=user.representations.values("member"))

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Also say so in the members' timelines."""
        self._move_and_log(user, pks, old, new, CONTACT_FOLLOWED)

    def move_back(self, user: User, pks: Collection[int], current: str, restored: str) -> None:
        """Say in the members' timelines that this is an undo."""
        self._move_and_log(user, pks, current, restored, CONTACT_RESTORED)

    def _move_and_log(self, user: User, pks: Collection[int], old: str, new: str, message: str) -> None:
        members = list(self.rows_at(old).filter(pk__in=pks))
        if members:
            super().move(user, pks, old, new)
            LogEntry.objects.log_actions(user.pk, members, CHANGE, message)


class Invitations(AddressedTable[MemberInvitation]):
    """The unanswered invitations to a role in a member."""

    model = MemberInvitation
    gives_access = True

    def rows_at(self, address: str) -> QuerySet[MemberInvitation]:
        return super().rows_at(address).filter(accepted_at=None, revoked_at=None)

    def own_rows(self, user: User, address: str) -> list[MemberInvitation]:
        """Return the invitations to the user's own members, or none if the address remains an organisation's."""
        if organisations_at(user, address):
            return []
        return list(self.rows_at(address).filter(organisation__in=user.representations.values("member")))

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Revoke an invitation instead if the new mailbox already has one from the same member."""
        mailbox = canonical_email_address(new)
        unanswered = MemberInvitation.objects.filter(accepted_at=None, revoked_at=None)
        already_invited = unanswered.filter(mailbox=mailbox).exclude(email__iexact=old).values("organisation")
        theirs = self.rows_at(old).filter(pk__in=pks)
        theirs.filter(organisation__in=already_invited).update(revoked_at=timezone.now())
        theirs.update(email=new, mailbox=mailbox)


@transaction.atomic
def correct_contact_entries(user: User, wrong_address: str) -> None:
    """Give the user's contact entries, and those members' invitations, the address that staff have corrected."""
    lock_table(Member)
    member_pks = [member.pk for member in ContactEntries().own_rows(user, wrong_address)]
    Member.objects.filter(pk__in=member_pks).update(contact_email=user.email)
    invitations = Invitations().rows_at(wrong_address).filter(organisation__in=member_pks)
    Invitations().move(user, [invitation.pk for invitation in invitations], wrong_address, user.email)


class QueuedEmails(AddressedTable[OutgoingMail]):
    """The emails that have not left the outbox yet."""

    model = OutgoingMail
    address_field = "to"

    def rows_at(self, address: str) -> QuerySet[OutgoingMail]:
        return super().rows_at(address).filter(status=OutgoingMail.Status.QUEUED)

    def own_rows(self, user: User, address: str) -> list[OutgoingMail]:
        """Return only the emails whose roles have left with the user, if anything stays for the address's readers."""
        mails = [mail for mail in self.rows_at(address) if Label(mail.topic).name not in MAILBOX_TOPICS]
        if not any(table.rows_at(address).exists() for table in TABLES if table is not self):
            return mails
        held = roles_by_address([address])[address.lower()]
        return [mail for mail in mails if mail.roles and not remaining_roles(mail, held)]
