"""Moves what is stored under an account's email address to its new address, and back when that change is undone.

Several people may read one mailbox, and an intruder can rename an account. So a move records which rows it took along
and which it found at the new address, and an undo goes by that record. Names matter only for rows added since.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Generic, TypedDict, TypeVar

from django.db import models, transaction
from django.db.models import Q, QuerySet

from cluster_portal.mail.models import Subscription
from cluster_portal.mail.moving_choices import (
    SavedChoice,
    merge_choices,
    restore_choices,
    saved_choices,
    with_later_refusals,
)
from members.models import AccountChange, Member, User
from members.people.names import may_be_same_person

Row = TypeVar("Row", bound=models.Model)


class RecordedRows(TypedDict):
    """The primary keys of the rows of one table that moved, were left at the old address, or were found at the new.

    A found row with which a moved one was merged is in `moved` too, so that an undo takes it back.
    """

    moved: list[int]
    left: list[int]
    found: list[int]


class MoveRecord(TypedDict):
    """The rows by their model's label, and each address's choices of emails before the move."""

    rows: dict[str, RecordedRows]
    choices: dict[str, list[SavedChoice]]
    # The account's own choices, if they were not applied because the new mailbox is shared.
    set_aside: list[SavedChoice] | None


@dataclass(frozen=True)
class Move:
    """A past change of an account's address. Versions before 1.3.0 stored no record."""

    user: User
    old: str
    new: str
    made_at: datetime
    record: MoveRecord | None

    @property
    def set_aside(self) -> list[SavedChoice] | None:
        """The account's own choices of emails if the move led to a shared mailbox, or else None."""
        return self.record["set_aside"] if self.record else None

    def rows_of(self, model: type[models.Model]) -> RecordedRows:
        """Return what the move recorded about the model's rows."""
        tables = self.record["rows"] if self.record else {}
        return tables.get(model._meta.label, RecordedRows(moved=[], left=[], found=[]))


class AddressedTable(Generic[Row]):
    """A table whose rows belong to an email address, and follow an account that changes its address."""

    model: type[Row]
    address_field = "email"
    # Whether a row gives its address access. Versions before 1.3.0 moved no such rows, and a user who goes back to
    # their previous address takes one only if `own_rows` includes it.
    gives_access = False

    def rows_at(self, address: str) -> QuerySet[Row]:
        """Return the rows of all readers of this mailbox."""
        return self.model._default_manager.filter(**{f"{self.address_field}__iexact": address})

    def own_rows(self, user: User, address: str) -> Collection[Row]:
        """Return the rows at this address that seem to be the user's."""
        raise NotImplementedError

    def own_rows_on_undo(self, user: User, address: str) -> Collection[Row]:
        """Return the rows at this address that an undo takes along if they were added after the move."""
        return self.own_rows(user, address)

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Give the new address to those of the rows that still have the old one."""
        self.rows_at(old).filter(pk__in=pks).update(**{self.address_field: new})

    def move_back(self, move: Move, pks: Collection[int]) -> None:
        """Return these rows to the address from before the move."""
        self.move(move.user, pks, move.new, move.old)

    def duplicates_at(self, address: str, rows: Collection[Row]) -> list[Row]:
        """Return the rows at this address with which a move merges these. An undo takes them back too."""
        return []

    def emails_about(self, rows: QuerySet[Row]) -> Q:
        """Return the condition for the queued emails that a mailbox keeps because it keeps these rows."""
        return Q(pk__in=[])


# `contents.py` fills the list. Its order is that of the locks, and each table's rule may read the tables before it.
TABLES: list[AddressedTable] = []


def is_shared_mailbox(user: User, address: str) -> bool:
    """Return whether the address is a member's contact address, under a name not known to be the user's."""
    contacts = Member.objects.filter(contact_email__iexact=address).values_list("contact_name", flat=True)
    return any(not may_be_same_person(contact, user.get_full_name()) for contact in contacts)


def may_be_another_reader(name: str, user: User, address: str) -> bool:
    """Return whether the name may be that of somebody who shares the mailbox with the user."""
    return not may_be_same_person(name, user.get_full_name()) and is_shared_mailbox(user, address)


@transaction.atomic
def move_data_to_new_address(user: User, old: str, new: str) -> MoveRecord:
    """Move the user's rows and choices of emails to their new address, and return the record that an undo needs."""
    record = MoveRecord(rows={}, choices={address: saved_choices(address) for address in (old, new)}, set_aside=None)
    # This is decided first, because the user's own contact entries will arrive there.
    joins_shared_mailbox = is_shared_mailbox(user, new)
    previous = _undoable_move_to(user, old)
    for table in TABLES:
        found = [row.pk for row in table.rows_at(new)]
        own = table.own_rows(user, old)
        if previous and previous.old == new:
            own = _rows_that_return(table, own, previous)
        elif previous and previous.set_aside is not None:
            # What the account found at a shared mailbox stays there, whatever its name suggests.
            own = [row for row in own if row.pk not in previous.rows_of(table.model)["found"]]
        moved = [row.pk for row in (*own, *table.duplicates_at(new, own))]
        table.move(user, moved, old, new)
        left = [row.pk for row in table.rows_at(old)]
        record["rows"][table.model._meta.label] = RecordedRows(moved=moved, left=left, found=found)
    choices = _take_own_choices(user, old, previous)
    if joins_shared_mailbox:
        record["set_aside"] = choices
    else:
        merge_choices(new, choices)
    return record


def _undoable_move_to(user: User, address: str) -> Move | None:
    """Return the user's latest move, which led to this address, if it can still be undone."""
    last = user.account_changes.filter(what=AccountChange.What.EMAIL_CHANGED, stopped_at=None).first()
    if last and last.can_be_stopped:
        return Move(user, last.old_address, address, last.changed_at, last.move_record)
    return None


def _rows_that_return(table: AddressedTable[Row], own: Collection[Row], previous: Move) -> set[Row]:
    """Return the rows that follow a user who goes back: what they brought or added, but not what they found."""
    recorded = previous.rows_of(table.model)
    rows = {row for row in own if row.pk not in recorded["found"]}
    if not table.gives_access:
        rows.update(table.rows_at(previous.new).filter(pk__in=recorded["moved"]))
    return rows


def _take_own_choices(user: User, old: str, previous: Move | None) -> list[SavedChoice]:
    """Return the account's choices of emails, and remove them from the old address unless others read it."""
    if previous and previous.record and previous.set_aside is not None:
        return with_later_refusals(previous.set_aside, old, previous.record["choices"].get(old, []))
    choices = saved_choices(old)
    if not is_shared_mailbox(user, old):
        Subscription.objects.filter(address=old.lower()).delete()
    return choices


@transaction.atomic
def move_data_back(user: User, change: AccountChange) -> None:
    """Reverse the user's moves since this change, the latest first. The user must still have the latest address."""
    next_move = None
    for move in _moves_since(user, change):
        for table in TABLES:
            table.move_back(move, move.rows_of(table.model)["moved"])
        if move.new != change.old_address:
            _move_added_rows(move, next_move, change.old_address)
        if move.record:
            for address, choices in move.record["choices"].items():
                restore_choices(address, choices, move.made_at)
        elif is_shared_mailbox(user, move.new):
            merge_choices(move.old, saved_choices(move.new))
        else:
            Subscription.objects.move(move.new, move.old)
        next_move = move


def _moves_since(user: User, change: AccountChange) -> list[Move]:
    """Return the moves that led from the address before this change to the user's present one, the latest first."""
    changes = user.account_changes.filter(changed_at__gte=change.changed_at, stopped_at=None)
    moves = []
    address = user.email
    for later in changes.order_by("-changed_at", "-pk"):
        if later.old_address != address:
            moves.append(Move(user, later.old_address, address, later.changed_at, later.move_record))
            address = later.old_address
    return moves


def _move_added_rows(move: Move, next_move: Move | None, restored_address: str) -> None:
    """Move the rows that the user added while their account had the address to which this move led."""
    for table in TABLES:
        if move.record is None and table.gives_access:
            continue
        found = set(move.rows_of(table.model)["found"])
        added = {row.pk for row in table.own_rows_on_undo(move.user, move.new)} - found
        if next_move:
            # What came to a mailbox after the account had left it is somebody else's.
            on_leaving = next_move.rows_of(table.model)
            added &= {*on_leaving["moved"], *on_leaving["left"]}
        table.move_back(replace(move, old=restored_address), added)


def erase_recorded_choices(address: str) -> int:
    """Erase the address's choices from the records of moves, so that no undo restores them. Return from how many."""
    changes = list(AccountChange.objects.filter(move_record__choices__has_key=address.lower()))
    for change in changes:
        if change.move_record:
            del change.move_record["choices"][address.lower()]
            change.save(update_fields=["move_record"])
    return len(changes)
