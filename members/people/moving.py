"""Moves what is stored under an account's email address to its new address, and back when that change is undone.

A registration or an answer that a person made while logged in has their `account`, and always follows it.

A contact or billing address belongs to its member or application. Names do not tell two colleagues apart, so whoever
leaves such an address is asked whether colleagues still read it:

- "Yes" leaves it to the organisation. That gives no access: after the person's removal, its reader needs a role.
- "No" moves it, but only in their own applications and in the members in which they have a role.
- Without an answer or a role, or while an earlier change can be undone, it stays and the coordinators get a task.

Whatever else the old address has follows only if that address is no longer an organisation's. A correction by staff
moves the contact entries of the person's members. Removal and erasure go by the stored answer, and compare names only
where there is none. The person's exact name is erased in any case.

A move records which rows it took along and which it found at the new address. An undo goes by that record, because an
intruder can change everything else about an account. It also returns what the account has added since.
"""

from collections.abc import Collection
from typing import TypedDict

from django.db import models, transaction
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import Subscription
from cluster_portal.mail.moving_choices import SavedChoice, merge_choices, restore_choices, saved_choices
from members.models import AccountChange, User
from members.staff_tasks import add_task

TASK = _("Check who reads %(email)s. %(person)s has moved to another address, but this one is still in use: %(names)s.")


class RecordedRows(TypedDict):
    """The primary keys of the rows of one table that moved, were left at the old address, or were found at the new.

    A found row with which a moved one was merged is in `moved` too, so that an undo takes it back.
    """

    moved: list[int]
    left: list[int]
    found: list[int]


class MoveRecord(TypedDict):
    """What a move stores. Only `is_shared` is kept once the move can no longer be undone."""

    # The rows by their model's label, and each address's choices of emails before the move.
    rows: dict[str, RecordedRows]
    choices: dict[str, list[SavedChoice]]
    # The answer to whether colleagues still read the old address, or None.
    is_shared: bool | None


class AddressedTable[Row: models.Model]:
    """A table whose rows belong to an email address, and follow an account that changes its address."""

    model: type[Row]
    address_field = "email"
    # Whether a row gives its address access.
    gives_access = False

    def rows_at(self, address: str) -> QuerySet[Row]:
        """Return the rows of all readers of this mailbox."""
        return self.model._default_manager.filter(**{f"{self.address_field}__iexact": address})

    def organisations_at(self, user: User, address: str) -> list[str]:
        """Return the names of the organisations whose address this table says it is. Such rows move only on request."""
        return []

    def own_rows(self, user: User, address: str) -> Collection[Row]:
        """Return the rows at this address that may follow the user."""
        raise NotImplementedError

    def move(self, user: User, pks: Collection[int], old: str, new: str) -> None:
        """Give the new address to those of the rows that still have the old one."""
        self.rows_at(old).filter(pk__in=pks).update(**{self.address_field: new})

    def move_back(self, user: User, pks: Collection[int], current: str, restored: str) -> None:
        """Move the rows as part of an undo."""
        self.move(user, pks, current, restored)

    def duplicates_at(self, address: str, rows: Collection[Row]) -> list[Row]:
        """Return the rows at this address with which a move merges these. An undo takes them back too."""
        return []


# `contents.py` fills the list. Its order is that of the locks, and each table's rule may read the tables before it.
TABLES: list[AddressedTable] = []


def organisations_at(user: User, address: str) -> set[str]:
    """Return the names of the members and of the user's applications that have this contact or billing address."""
    return {name for table in TABLES for name in table.organisations_at(user, address)}


def has_moved_recently(user: User) -> bool:
    """Return whether a change of the user's address can still be undone, so that the account may be an intruder's."""
    return any(move.can_be_stopped for move in user.account_changes.filter(what=AccountChange.What.EMAIL_CHANGED))


@transaction.atomic
def move_data_to_new_address(user: User, old: str, new: str, *, is_shared: bool | None = None) -> MoveRecord:
    """Move the user's rows and choices of emails to their new address, and return the record that an undo needs.

    `is_shared` is the user's answer to whether colleagues still read the old address, or None if they gave none. It
    counts only for an organisation's address.
    """
    if not organisations_at(user, old):
        is_shared = None
    choices = {address: saved_choices(address) for address in (old, new)}
    record = MoveRecord(rows={}, choices=choices, is_shared=is_shared)
    organisations_follow = is_shared is False and not has_moved_recently(user)
    # The account's refusals would unsubscribe the other readers of an organisation's address.
    if not organisations_at(user, new):
        merge_choices(new, choices[old])
    for table in TABLES:
        found = [row.pk for row in table.rows_at(new)]
        moved = []
        if organisations_follow or not table.organisations_at(user, old):
            own = table.own_rows(user, old)
            moved = [row.pk for row in (*own, *table.duplicates_at(new, own))]
            table.move(user, moved, old, new)
        left = [row.pk for row in table.rows_at(old)]
        record["rows"][table.model._meta.label] = RecordedRows(moved=moved, left=left, found=found)
    remaining = organisations_at(user, old)
    if not remaining:
        Subscription.objects.filter(address=old.lower()).delete()
    elif not is_shared:
        # The task is attached to the user, whom it names, so that their erasure deletes it.
        add_task(user, TASK, {"email": old, "person": user, "names": ", ".join(sorted(remaining))}, *DeskArea.values)
    return record


@transaction.atomic
def move_data_back(user: User, change: AccountChange) -> None:
    """Reverse the user's moves since this change, the latest first. The user must still have the latest address."""
    address = user.email
    next_record = None
    # Other changes, such as that of a password, have no record.
    moves = user.account_changes.filter(changed_at__gte=change.changed_at, stopped_at=None, move_record__isnull=False)
    for move in moves.order_by("-changed_at", "-pk"):
        record = require_not_none(move.move_record)
        for table in TABLES:
            table.move_back(user, _recorded_rows(record, table)["moved"], address, move.old_address)
            if address != change.old_address:
                added = _added_rows(table, user, address, record, next_record)
                table.move_back(user, added, address, change.old_address)
        for chooser, choices in record["choices"].items():
            restore_choices(chooser, choices, move.changed_at)
        address = move.old_address
        next_record = record


def _recorded_rows(record: MoveRecord, table: AddressedTable) -> RecordedRows:
    return record["rows"].get(table.model._meta.label, RecordedRows(moved=[], left=[], found=[]))


def _added_rows(
    table: AddressedTable, user: User, address: str, record: MoveRecord, next_record: MoveRecord | None
) -> set[int]:
    """Return the primary keys of the user's rows that were added at the address to which the recorded move led."""
    added = {row.pk for row in table.own_rows(user, address)}
    # What came to a mailbox after the account had left it is somebody else's. Access is taken back all the same,
    # because an admission copies the contact address that an intruder has left in an application.
    if next_record and not table.gives_access:
        on_leaving = _recorded_rows(next_record, table)
        added &= {*on_leaving["moved"], *on_leaving["left"]}
    return added.difference(_recorded_rows(record, table)["found"])


def erase_recorded_choices(address: str) -> int:
    """Erase the address's choices from the records of moves, so that no undo restores them. Return from how many."""
    changes = list(AccountChange.objects.filter(move_record__choices__has_key=address.lower()))
    for change in changes:
        if change.move_record:
            del change.move_record["choices"][address.lower()]
            change.save(update_fields=["move_record"])
    return len(changes)
