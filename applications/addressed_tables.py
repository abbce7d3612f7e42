"""The contact entries that follow an applicant to a new email address (see `members/people/moving.py`)."""

from collections.abc import Collection

from django.db.models import Q, QuerySet

from applications.models import Application
from members.models import Member, User
from members.people.addressed_tables import ContactEntries
from members.people.moving import AddressedTable, Move
from members.people.names import names_somebody_else


class ApplicationContacts(AddressedTable[Application]):
    """The applications' contact emails, which get copies of emails and pass to the member."""

    model = Application
    address_field = "contact_email"
    gives_access = True

    def own_rows(self, user: User, address: str) -> list[Application]:
        """Return the user's applications that name nobody else as the contact person."""
        theirs = self.rows_at(address).filter(applicant=user)
        return [application for application in theirs if not names_somebody_else(application.contact_name, user)]

    def own_rows_on_undo(self, user: User, address: str) -> list[Application]:
        """Ignore the name, because an intruder may have submitted the application, and its owner cannot edit it."""
        return list(self.rows_at(address).filter(applicant=user))

    def move_back(self, move: Move, pks: Collection[int]) -> None:
        """Also move back the contact entry of a member to which an admission has copied the address since."""
        admitted_pks = {row.member_id for row in self.rows_at(move.new).filter(pk__in=pks) if row.member_id}
        super().move_back(move, pks)
        ContactEntries().move_back(move, admitted_pks.difference(move.rows_of(Member)["found"]))

    def emails_about(self, rows: QuerySet[Application]) -> Q:
        """Match the emails about these applications."""
        return Q(topic__in=[application.topic for application in rows])
