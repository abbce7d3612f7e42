"""What matching finds out about an entry of a bank statement, and the ways in which the entry can be recorded."""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Sequence, Set
from dataclasses import dataclass, field
from datetime import date, timedelta
from decimal import Decimal
from enum import Enum, StrEnum, auto
from itertools import islice
from typing import NamedTuple

from cluster_portal.base.money import ZERO
from members.fees.statements.reading import StatementEntry
from members.models import BankEntry, Fee

WEEK = timedelta(days=7)
MONTH = timedelta(days=31)


class MatchReason(Enum):
    """The best reason for which an entry points to a member."""

    NOTICE = auto()
    LIKE_A_NOTICE = auto()
    INVOICE = auto()
    ON_BEHALF = auto()
    CODE = auto()
    IBAN = auto()
    NAME = auto()


class Doubt(Enum):
    """Why the coordinator is asked about an entry."""

    LOOKS_RECORDED = auto()
    UNDONE = auto()
    LUMP = auto()
    SEVERAL_MEMBERS = auto()
    NO_FEE = auto()
    PAID_BY_HAND = auto()
    MAY_BE_REVERSED = auto()
    EQUAL_CREDIT = auto()
    NO_NOTICE = auto()
    UNKNOWN_PAYER = auto()
    SHARED_ACCOUNT = auto()
    MORE_THAN_OPEN = auto()
    LEFT_OUT_BEFORE = auto()


class Evidence(Enum):
    """What a credit that is a question looks like."""

    FEE = auto()
    NO_FEE = auto()
    UNCLEAR = auto()


class Dismissal(StrEnum):
    """An answer that records no money, and is remembered. Its value is the one in the review's form."""

    NOT_A_FEE = "not-a-fee"
    DUPLICATE = "duplicate"


@dataclass(frozen=True)
class Clues:
    """What an entry itself says about its fees and its member. Members are given by their primary keys."""

    ground: MatchReason | None = None
    # The purpose names the notices or invoices of these fees.
    fees: Sequence[Fee] = ()
    # The entry points to these members. Those that its purpose names come first.
    members: Sequence[int] = ()
    # The payer has the company code, the name or a known account of these members.
    payers: Set[int] = frozenset()


class PossibleDuplicate(NamedTuple):
    """Money in the books that an entry with an unknown key may repeat."""

    # This is the key of a stored entry, or the primary key of a refund that was recorded by hand.
    identity: str
    day: date
    amount: Decimal
    fees: Sequence[Fee]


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
    # The bank has taken all of it back.
    is_reversed_by_bank: bool = False

    @property
    def amount(self) -> Decimal:
        """Return the credit's whole amount, or what a payment by hand has received."""
        if self.entry:
            return self.entry.amount
        return self.received

    @property
    def remaining(self) -> Decimal:
        """Return what still counts as paid."""
        return sum(self.standing.values(), ZERO)

    @property
    def received(self) -> Decimal:
        """Return what came in, including what went back later."""
        return self.remaining + self.returned

    @property
    def reversible_amount(self) -> Decimal:
        """Return what the bank can take back. For a credit that is not stored yet, that is its whole amount."""
        if isinstance(self.entry, StatementEntry):
            return self.entry.amount
        return self.remaining

    @property
    def member_pks(self) -> set[int]:
        """Return the primary keys of the members for which the money has ever been recorded."""
        return {fee.member_id for fee in self.standing}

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
    # This much of the credit pays for something else, and is dismissed.
    rest: Decimal = ZERO

    @property
    def is_new_payment(self) -> bool:
        """Return whether the whole credit is recorded, as money that is not in the books yet."""
        return not self.replaces and not self.rest

    @property
    def replaces_equal_amount(self) -> bool:
        """Return whether the credit replaces payments by hand that add up to exactly its amount."""
        return sum(payment.received for payment in self.replaces) == sum(amount for _fee, amount in self.shares)


@dataclass(eq=False)
class EntryFinding:
    """An entry that has not been recorded yet."""

    entry: StatementEntry
    # This is the entry's index in the statement.
    position: int
    # This is the entry's amount, less any part of it that is already assigned.
    amount: Decimal
    clues: Clues = field(default_factory=Clues)
    # The coordinator has chosen this fee from the list of all fees.
    assigned: Fee | None = None
    doubt: Doubt | None = None
    evidence: Evidence = Evidence.UNCLEAR
    # The likeliest comes first.
    lookalikes: Sequence[PossibleDuplicate] = ()
    # The coordinator gave this answer when an earlier statement showed the entry.
    dismissal: Dismissal | None = None
    # The bank reverses this credit in the same file. The two are recorded together or not at all.
    reversal: StatementEntry | None = None
    bookings: list[Booking] = field(default_factory=list)
    preselected: Booking | None = None
    # If the credit looks like a fee, this is what the answer "All are fees" records.
    likeliest: Booking | None = None

    @property
    def is_reversal(self) -> bool:
        """Return whether the entry takes money back: the bank's reversal of a credit, or a possible refund."""
        return self.amount < 0

    @property
    def entries(self) -> list[StatementEntry]:
        """Return the entry, and the reversal that has joined it if there is one."""
        return [entry for entry in (self.entry, self.reversal) if entry]

    @property
    def possible_duplicate(self) -> PossibleDuplicate | None:
        """Return the money in the books that the entry most likely repeats, if it may repeat any."""
        return self.lookalikes[0] if self.lookalikes else None

    @property
    def may_be_paid_by_hand(self) -> bool:
        """Return whether one of the credit's bookings replaces a payment that was recorded by hand."""
        return any(booking.replaces for booking in self.bookings)

    @property
    def is_certain_match(self) -> bool:
        """Return whether the entry is a match, which needs no answer from the coordinator."""
        return self.preselected is not None

    @property
    def member_pks(self) -> Sequence[int]:
        """Return the primary keys of the members whose money this may be. An unmatched entry has none."""
        if self.assigned:
            return [self.assigned.member_id]
        return self.clues.members


Choice = tuple[EntryFinding, Booking]


class ClueIndex[Item: Hashable]:
    """Items that can be found by any of their clues without a search, which keeps matching linear."""

    def __init__(self) -> None:
        self._items: dict[Hashable, dict[Item, None]] = defaultdict(dict)
        self._clues: dict[Item, set[Hashable]] = {}

    def add(self, item: Item, clues: Iterable[Hashable]) -> None:
        self._clues[item] = set(clues)
        for clue in self._clues[item]:
            self._items[clue][item] = None

    def remove(self, item: Item) -> None:
        """Take the item out, so that it is not found a second time."""
        for clue in self._clues.pop(item):
            del self._items[clue][item]

    def find_latest_by_clues(self, clues: Iterable[Hashable], most: int) -> list[Item]:
        """Return the items that were added last under the first of these clues that has any."""
        for clue in clues:
            if items := self._items.get(clue):
                return list(islice(reversed(items), most))
        return []
