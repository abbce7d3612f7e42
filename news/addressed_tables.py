"""The registrations and answers that follow an account to a new email address (see `members/people/moving.py`)."""

from collections.abc import Collection

from django.db.models import Model, QuerySet

from members.models import Member, User
from members.people.moving import AddressedTable, organisations_at
from news.events.namesakes import is_same_name
from news.events.registering import move_registrations_to_address
from news.models import CallAnswer, Registration, TextWriter


class Responses[Row: Model](AddressedTable[Row]):
    """A table whose rows have the key of the account that made them, unless nobody was logged in."""

    def own_rows(self, user: User, address: str) -> QuerySet[Row]:
        """Return only the account's rows if the address remains an organisation's, and otherwise all."""
        if organisations_at(user, address) or Member.objects.filter(email__iexact=address).exists():
            return self.rows_at(address).filter(account=user)
        return self.rows_at(address)


class Registrations(Responses[Registration]):
    model = Registration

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


class Answers(Responses[CallAnswer]):
    """The answers of members, each of which has the address of the person who last wrote it."""

    model = CallAnswer


class TextWriters(Responses[TextWriter]):
    model = TextWriter
