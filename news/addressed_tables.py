"""The registrations and answers that follow an account to a new email address (see `members/people/moving.py`)."""

from collections.abc import Collection

from django.db.models import Q, QuerySet

from members.models import User
from members.people.moving import AddressedTable, may_be_another_reader
from news.calls.emails import call_series_key
from news.events.emails import event_series_key
from news.events.namesakes import is_same_name
from news.events.registering import move_registrations_to_address
from news.models import CallAnswer, Registration


class Registrations(AddressedTable[Registration]):
    """The registrations for events."""

    model = Registration

    def own_rows(self, user: User, address: str) -> list[Registration]:
        """Include the colleagues whom the user has registered, unless the mailbox is shared."""
        return [row for row in self.rows_at(address) if not may_be_another_reader(row.name, user, address)]

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Also merge the registrations of a person whom both addresses have registered."""
        move_registrations_to_address(self.rows_at(old).filter(pk__in=pks), new)

    def duplicates_at(self, address: str, rows: Collection[Registration]) -> list[Registration]:
        """Return the address's registrations of the same people for the same events, which may hold their places."""
        listed = [row for row in rows if row.status != Registration.State.CANCELLED]
        return [
            other
            for other in self.rows_at(address).exclude(status=Registration.State.CANCELLED)
            if any(row.post_id == other.post_id and is_same_name(row.name, other.name) for row in listed)
        ]

    def emails_about(self, rows: QuerySet[Registration]) -> Q:
        """Match the emails to these events' participants."""
        return Q(series__in=[event_series_key(row.post) for row in rows.select_related("post")])


class Answers(AddressedTable[CallAnswer]):
    """The answers to calls, each of which has the address of the person who last wrote it."""

    model = CallAnswer

    def own_rows(self, user: User, address: str) -> list[CallAnswer]:
        """Leave out what another reader of a shared mailbox wrote."""
        return [row for row in self.rows_at(address) if not may_be_another_reader(row.name, user, address)]

    def emails_about(self, rows: QuerySet[CallAnswer]) -> Q:
        """Match the emails to those who answered these calls."""
        return Q(series__in=[call_series_key(row.post) for row in rows.select_related("post")])
