"""What matching finds out about an entry of a bank statement, and the ways in which the entry can be recorded."""

from collections import defaultdict
from collections.abc import Hashable, Iterable
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from enum import Enum, auto
from itertools import islice
from typing import Generic, TypeVar

from cluster_portal.base.money import ZERO
from members.fees.statements.reading import StatementEntry
from members.models import BankEntry, Fee

Item = TypeVar("Item", bound=Hashable)


class Ground(Enum):
    """Why an entry is taken for the payment of certain fees. Only a notice's number is sure."""

    NOTICE = auto()
    LIKE_A_NOTICE = auto()
    INVOICE = auto()
    CODE = auto()
    IBAN = auto()
    NAME = auto()
    ASSIGNED = auto()


class Doubt(Enum):
    """Why an entry is never preselected, whatever its purpose says."""

    UNDONE = auto()
    LOOKS_RECORDED = auto()
    LUMP = auto()
    UNCLEAR_SPLIT = auto()


@dataclass(eq=False)
class Receipt:
    """Money that came in once: either a payment that was recorded by hand, or a bank's credit with all its payments."""

    day: date
    # This is what has been neither undone nor returned, by fee.
    standing: dict[Fee, Decimal]
    entry: BankEntry | StatementEntry | None = None
    hand_payment_pk: int | None = None
    recorded_on: date = date.min
    returned: Decimal = ZERO
    returned_on: date = date.min
    is_reversed_by_bank: bool = False

    @property
    def remaining(self) -> Decimal:
        """Return what still counts as paid."""
        return sum(self.standing.values(), ZERO)

    @property
    def received(self) -> Decimal:
        """Return what came in, including what went back later."""
        return self.remaining + self.returned

    @property
    def identity(self) -> str | int | None:
        """Return the key of the bank's credit, or the primary key of the payment that was recorded by hand."""
        if self.entry:
            return self.entry.key
        return self.hand_payment_pk


@dataclass(frozen=True)
class Booking:
    """One way to record an entry."""

    # The amounts of a reversal are negative.
    shares: list[tuple[Fee, Decimal]]
    # This is what is then left to pay of these fees. It is negative if they are overpaid.
    left: Decimal = ZERO
    # These payments were recorded by hand, and the credit is the same money.
    replaces: tuple[Receipt, ...] = ()
    # The credit is only a part of the payment that it replaces, so the rest of that payment stays.
    is_part: bool = False
    reverses: Receipt | None = None


@dataclass(eq=False)
class EntryFinding:
    """An entry that has not been recorded yet. It is unmatched if it has no bookings."""

    entry: StatementEntry
    # This is the entry's index in the statement.
    position: int
    # This is the entry's amount, less any part of it that is already assigned.
    amount: Decimal
    fees: list[Fee] = field(default_factory=list)
    ground: Ground | None = None
    doubt: Doubt | None = None
    # The bank reverses this credit in the same file. The two are recorded together or not at all.
    reversal: StatementEntry | None = None
    bookings: list[Booking] = field(default_factory=list)
    preselected: Booking | None = None

    @property
    def is_reversal(self) -> bool:
        """Return whether the entry is the bank's reversal of a credit."""
        return self.amount < 0

    @property
    def is_sure(self) -> bool:
        """Return whether the entry is a match, which needs no answer from the coordinator."""
        return self.preselected is not None and (self.is_reversal or self.ground is Ground.NOTICE)


class ClueIndex(Generic[Item]):
    """Items that can be found by any of their clues without a search, which keeps matching linear."""

    def __init__(self) -> None:
        """Create an empty index."""
        self._items: dict[Hashable, dict[Item, None]] = defaultdict(dict)
        self._clues: dict[Item, set[Hashable]] = {}

    def add(self, item: Item, clues: Iterable[Hashable]) -> None:
        """Add the item to the index under each of these clues."""
        self._clues[item] = set(clues)
        for clue in self._clues[item]:
            self._items[clue][item] = None

    def remove(self, item: Item) -> None:
        """Take the item out, so that it is not found a second time."""
        for clue in self._clues.pop(item):
            del self._items[clue][item]

    def latest(self, clues: Iterable[Hashable], most: int) -> list[Item]:
        """Return the items that were added last under the first of these clues that has any."""
        for clue in clues:
            if items := self._items.get(clue):
                return list(islice(reversed(items), most))
        return []
