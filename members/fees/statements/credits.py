"""The ways to record a credit: as a new payment, or as one that was first recorded by hand."""

from collections.abc import Sequence
from datetime import timedelta
from decimal import Decimal
from itertools import combinations

from cluster_portal.base.money import ZERO
from members.fees.statements.books import Books
from members.fees.statements.findings import Booking, Doubt, EntryFinding, Ground, Receipt
from members.models import Fee

WEEK = timedelta(days=7)
MONTH = timedelta(days=31)
YEAR = timedelta(days=366)
# A credit is compared with this many payments that were recorded by hand, the nearest in time.
COMPARED = 4

HandPayments = tuple[Receipt, ...]


def book_credits(credits: Sequence[EntryFinding], books: Books) -> None:
    """Fill each credit's `bookings` with the ways to record it, and preselect one where that is safe.

    A credit can be a new payment, or the bank's record of payments that staff have entered by hand. Each credit must
    already have been matched to its `fees`.
    """
    possible = {credit: _possible(credit, books) for credit in credits}
    clear = _clear_pairs({credit: _offers(credit, payments) for credit, payments in possible.items()})
    used = {payment for payments in clear.values() for payment in payments}
    left = {fee: fee.left for fee in books.fees.values()}
    # A payment for several fees comes last, so that it is split by what the other credits leave to pay.
    for credit in sorted(credits, key=lambda credit: len(credit.fees)):
        its_payments = clear.get(credit, ())
        # The payments of other credits are taken out first, so that they hide none that this credit could be.
        free = [payment for payment in possible[credit] if payment in its_payments or payment not in used]
        for payments in _offers(credit, free):
            credit.bookings.append(_booking(credit, left, payments))
            if len(payments) == 1 and payments[0].remaining > credit.amount:
                credit.bookings.append(_booking(credit, left, payments, is_part=True))
        credit.bookings.append(_booking(credit, left))
        _preselect(credit, its_payments)
        if credit.preselected and not credit.preselected.replaces and not credit.reversal:
            for fee, amount in credit.preselected.shares:
                left[fee] -= amount


def _preselect(credit: EntryFinding, clear: HandPayments) -> None:
    """Preselect the payments that the credit clearly is, or else the only booking of a credit whose fees are sure."""
    if credit.doubt:
        return
    if clear:
        booking = next(booking for booking in credit.bookings if booking.replaces == clear)
    elif len(credit.bookings) == 1 and credit.ground in (Ground.NOTICE, Ground.ASSIGNED):
        booking = credit.bookings[0]
    else:
        return
    if booking.left and len({fee.member_id for fee in credit.fees}) > 1:
        # The ledger evens out the fees of one member, but only the payer knows which member was to get more or less.
        credit.doubt = Doubt.UNCLEAR_SPLIT
    else:
        credit.preselected = booking


def _possible(credit: EntryFinding, books: Books) -> list[Receipt]:
    """Return the payments recorded by hand that the credit could be, the nearest in time first."""
    members = dict.fromkeys(fee.member_id for fee in credit.fees)
    possible = [payment for pk in members for payment in books.by_hand.get(pk, ()) if _could_be(credit, payment)]
    return sorted(possible, key=lambda payment: _distance(credit, payment))


def _offers(credit: EntryFinding, possible: Sequence[Receipt]) -> list[HandPayments]:
    """Return the groups of payments recorded by hand that the credit may stand for, from the nearest in time.

    If some have the credit's amount, the only others that are offered are those of which it could be a part.
    """
    nearest = possible[:COMPARED]
    groups = [group for size in range(1, len(nearest) + 1) for group in combinations(nearest, size)]
    equal = [group for group in groups if _received(group) == credit.amount]
    if equal:
        return equal + [(payment,) for payment in nearest if payment.remaining > credit.amount]
    return [group for group in groups if len(group) in (1, len(nearest))]


def _could_be(credit: EntryFinding, payment: Receipt) -> bool:
    """Return whether the credit could be this payment, whose day may be a guess and whose fee may be the wrong one."""
    if not payment.remaining and credit.entry.day > payment.returned_on:
        return False
    came_later = _delay(credit, payment) > MONTH
    if _is_for_its_fees(credit, payment):
        return not (came_later and _is_owed(credit))
    if came_later:
        return False
    if credit.ground is Ground.NOTICE and _is_owed(credit):
        return _distance(credit, payment) <= MONTH
    return _distance(credit, payment) <= YEAR


def _clearly_is(credit: EntryFinding, payment: Receipt) -> bool:
    """Return whether the credit is this payment beyond reasonable doubt, given that the amounts agree."""
    if payment.returned or _delay(credit, payment) > WEEK:
        return False
    is_near = _distance(credit, payment) <= WEEK
    if credit.ground is Ground.NOTICE:
        return _is_for_its_fees(credit, payment) and (is_near or not _is_owed(credit))
    is_of_that_year = all(fee.year == credit.entry.day.year for fee in payment.standing)
    return is_near or (is_of_that_year and not _is_owed(credit))


def _clear_pairs(offers: dict[EntryFinding, list[HandPayments]]) -> dict[EntryFinding, HandPayments]:
    """Return the payments that each credit clearly is. Of two equal credits, only the likelier one gets a payment."""

    def unlikeliness(pair: tuple[EntryFinding, HandPayments]) -> tuple[bool, bool, int, timedelta]:
        """Return the pair's sort key. Unreversed credits come first, then sure ones, fewer payments, nearer days."""
        credit, payments = pair
        is_suggested = credit.ground is not Ground.NOTICE
        return bool(credit.reversal), is_suggested, len(payments), _distance(credit, payments[0])

    pairs = [
        (credit, payments)
        for credit, offered in offers.items()
        for payments in offered
        if not credit.doubt
        and _received(payments) == credit.amount
        and all(_clearly_is(credit, payment) for payment in payments)
    ]
    clear = {}
    used: set[Receipt] = set()
    for credit, payments in sorted(pairs, key=unlikeliness):
        if credit not in clear and used.isdisjoint(payments):
            clear[credit] = payments
            used.update(payments)
    return clear


def _booking(
    credit: EntryFinding, left: dict[Fee, Decimal], replaces: HandPayments = (), *, is_part: bool = False
) -> Booking:
    """Return the booking that fills the credit's fees in their order. The last one gets whatever exceeds them."""
    fees = credit.fees
    if replaces and len(fees) == 1 and credit.ground is not Ground.NOTICE:
        # The fee was only a guess, and whoever recorded the payment by hand knew better.
        fees = list(dict.fromkeys(fee for payment in replaces for fee in payment.standing))
    room = {fee: left[fee] for fee in fees}
    for payment in replaces:
        for fee, amount in payment.standing.items():
            if fee in room:
                room[fee] = min(fee.amount, room[fee] + (credit.amount if is_part else amount))
    shares = []
    rest = credit.amount
    for fee in fees:
        share = rest if fee == fees[-1] else min(rest, max(room[fee], ZERO))
        rest -= share
        if share:
            shares.append((fee, share))
    return Booking(shares, sum(room.values(), ZERO) - credit.amount, replaces, is_part)


def _received(payments: HandPayments) -> Decimal:
    """Return how much came in with these payments."""
    return sum((payment.received for payment in payments), ZERO)


def _is_owed(credit: EntryFinding) -> bool:
    """Return whether at least the credit's amount is left to pay of its fees."""
    return credit.amount <= sum(fee.left for fee in credit.fees)


def _is_for_its_fees(credit: EntryFinding, payment: Receipt) -> bool:
    """Return whether the payment was recorded for one of the credit's fees."""
    return any(fee in payment.standing for fee in credit.fees)


def _distance(credit: EntryFinding, payment: Receipt) -> timedelta:
    """Return the time between the day of the credit and that of the payment."""
    return abs(credit.entry.day - payment.day)


def _delay(credit: EntryFinding, payment: Receipt) -> timedelta:
    """Return how long after the payment was recorded the credit came. People record money once it has been sent."""
    return credit.entry.day - max(payment.day, payment.recorded_on)
