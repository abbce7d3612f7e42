"""The contact entries and queued emails that follow an account to a new email address (see `moving.py`)."""

from collections.abc import Collection

from django.contrib.admin.models import CHANGE, LogEntry
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_noop

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, MemberInvitation, User
from members.people.moving import TABLES, AddressedTable, Move
from members.people.names import names_somebody_else

CONTACT_FOLLOWED = gettext_noop("The contact person changed their email address.")
CONTACT_RESTORED = gettext_noop("The contact person undid the change of their email address.")
# The emails of these topics prove that somebody reads a mailbox, or warn its reader, so they never go to another.
MAILBOX_TOPICS = ("", "account", "subscription", "registration")


class ContactEntries(AddressedTable[Member]):
    """The members' contact persons."""

    model = Member
    address_field = "contact_email"

    def own_rows(self, user: User, address: str) -> list[Member]:
        """Leave out members in which the user has no role, because the entry would give the new address access."""
        represented = self.rows_at(address).filter(pk__in=user.representations.values("member"))
        return [member for member in represented if not names_somebody_else(member.contact_name, user)]

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Also move their invitations, and say so in the members' timelines."""
        self._move_and_log(user, pks, old, new, CONTACT_FOLLOWED)

    def move_back(self, move: Move, pks: Collection[int]) -> None:
        """Say in the members' timelines that this is an undo."""
        self._move_and_log(move.user, pks, move.new, move.old, CONTACT_RESTORED)

    def _move_and_log(self, user: User, pks: Collection[int], old: str, new: str, message: str) -> None:
        members = list(self.rows_at(old).filter(pk__in=pks))
        if members:
            readdress_contact_entries(members, old, new)
            LogEntry.objects.log_actions(user.pk, members, CHANGE, message)

    def emails_about(self, rows: QuerySet[Member]) -> Q:
        """Match all emails, because any of them may be meant for the contact person."""
        return Q(pk__isnull=False)


@transaction.atomic
def readdress_contact_entries(members: list[Member], old: str, new: str) -> None:
    """Replace the address in these members' contact entries and unanswered invitations."""
    lock_table(Member)
    listing_old = Member.objects.filter(pk__in=[member.pk for member in members], contact_email__iexact=old)
    unanswered = MemberInvitation.objects.filter(organisation__in=listing_old, accepted_at=None, revoked_at=None)
    mailbox = canonical_email_address(new)
    already_invited = unanswered.filter(mailbox=mailbox).exclude(email__iexact=old).values("organisation")
    theirs = unanswered.filter(email__iexact=old)
    theirs.filter(organisation__in=already_invited).update(revoked_at=timezone.now())
    theirs.update(email=new, mailbox=mailbox)
    listing_old.update(contact_email=new)


class QueuedEmails(AddressedTable[OutgoingMail]):
    """The emails that have not left the outbox yet."""

    model = OutgoingMail
    address_field = "to"

    def rows_at(self, address: str) -> QuerySet[OutgoingMail]:
        """Return only the queued emails."""
        return super().rows_at(address).filter(status=OutgoingMail.Status.QUEUED)

    def own_rows(self, user: User, address: str) -> list[OutgoingMail]:
        """Leave out the emails about the mailbox itself, and about whatever stays with its other readers."""
        queued = self.rows_at(address)
        for table in TABLES:
            staying = table.rows_at(address)
            if staying.exists():
                queued = queued.exclude(table.emails_about(staying))
        return [mail for mail in queued if mail.topic.partition(":")[0] not in MAILBOX_TOPICS]
