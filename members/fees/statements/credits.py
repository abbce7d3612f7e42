"""The ways to record a credit: as a new payment, or as one that was first recorded by hand."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta
from decimal import Decimal
from itertools import combinations

from cluster_portal.base.money import ZERO
from members.fees.statements.findings import WEEK, Booking, EntryFinding, Receipt
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.models import Fee

YEAR = timedelta(days=366)
# Besides the payments by hand of its own amount, a credit is compared with this many others, the nearest in time.
PAYMENTS_COMPARED_MAX = 6

HandPayments = tuple[Receipt, ...]


def amounts_left_after_matches(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> dict[Fee, Decimal]:
    """Return what is left to pay of each fee once the ticked credits are recorded."""
    left = {fee: fee.left for fee in books.fees.values()}
    for credit in findings:
        if credit.preselected and not credit.is_reversal and not credit.reversal:
            for fee, amount in credit.preselected.shares:
                left[fee] -= amount
    return left


def add_booking_options(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> None:
    """Give each credit that is not ticked the `bookings` from which the coordinator chooses."""
    left = amounts_left_after_matches(findings, books)
    for credit in findings:
        if credit.member_pks and not credit.is_reversal and not credit.is_certain_match:
            targets = _candidate_fees(credit, books, left)
            credit.bookings = list(_bookings_replacing_payments(credit, targets, books, left))
            credit.bookings += [build_credit_booking(credit, fees, left) for fees in targets]
            if not credit.assigned and not credit.reversal:
                credit.bookings += _bookings_of_the_open_part(credit, targets, left)


def _bookings_of_the_open_part(
    credit: EntryFinding, targets: list[list[Fee]], left: dict[Fee, Decimal]
) -> Iterator[Booking]:
    """Yield the bookings that pay what is open and leave out the rest, as for a fee and a seminar in one transfer."""
    for fees in targets:
        shares = [(fee, left[fee]) for fee in fees if left[fee]]
        rest = credit.amount - sum(amount for _fee, amount in shares)
        if shares and rest > 0:
            yield Booking(shares, rest=rest)


def unconfirmed_manual_payments(
    credit: EntryFinding, member_pks: Iterable[int], books: LedgerSnapshot
) -> list[Receipt]:
    """Return the members' payments by hand that no statement has confirmed, unless they were refunded well before."""
    return [
        payment
        for member_pk in member_pks
        for payment in books.by_hand.get(member_pk, ())
        if payment.remaining or (payment.returned and credit.entry.day - payment.returned_on <= WEEK)
    ]


def build_credit_booking(
    credit: EntryFinding,
    fees: Sequence[Fee],
    left: dict[Fee, Decimal],
    replaces: HandPayments = (),
    *,
    is_part: bool = False,
) -> Booking:
    """Return the booking that fills these fees in their order. The last one gets whatever exceeds them."""
    room = {fee: left[fee] for fee in fees}
    for payment in replaces:
        for fee in room.keys() & payment.standing.keys():
            room[fee] = min(fee.amount, room[fee] + (credit.amount if is_part else payment.remaining))
    shares = []
    rest = credit.amount
    for fee in fees:
        share = rest if fee == fees[-1] else min(rest, max(room[fee], ZERO))
        rest -= share
        if share:
            shares.append((fee, share))
    return Booking(shares, sum(room.values(), ZERO) - credit.amount, replaces, is_part)


def is_asked_for(fee: Fee) -> bool:
    """Return whether the member knows of the fee: it has had a notice, or is an earlier debt."""
    return bool(fee.due_on) or fee.kind == Fee.Reason.DEBT


def _candidate_fees(credit: EntryFinding, books: LedgerSnapshot, left: dict[Fee, Decimal]) -> list[list[Fee]]:
    """Return each fee, or list of fees, that the credit may be for."""
    if credit.assigned:
        return [[credit.assigned]]
    named = list(credit.clues.fees)
    targets = []
    if len({fee.member_id for fee, _amount in build_credit_booking(credit, named, left).shares}) > 1:
        targets.append(named)
    for member_pk in credit.member_pks:
        its_named = [fee for fee in named if fee.member_id == member_pk]
        others = [fee for fee in books.fees_of.get(member_pk, ()) if left[fee] and fee not in its_named]
        # A reminder asks for one payment of several fees, and a debt among them may have no number.
        asked_for = its_named + [fee for fee in others if is_asked_for(fee)]
        still_open = [fee for fee in asked_for if left[fee]]
        if asked_for != its_named and len(still_open) > 1 and credit.amount == sum(left[fee] for fee in still_open):
            targets.append(still_open)
        elif not its_named:
            targets += [[fee] for fee in books.unpaid_fees_or_latest(member_pk)]
        elif credit.amount <= sum(left[fee] for fee in its_named):
            targets.append(its_named)
        else:
            # The payer may have copied the number from last year's transfer.
            targets += [its_named, *([fee] for fee in others)]
    return targets


def _bookings_replacing_payments(
    credit: EntryFinding, targets: list[list[Fee]], books: LedgerSnapshot, left: dict[Fee, Decimal]
) -> Iterator[Booking]:
    """Yield the bookings in which the credit is money that was recorded by hand."""
    possible_fees = {fee for fees in targets for fee in fees}
    payments = [
        payment
        for payment in unconfirmed_manual_payments(credit, credit.member_pks, books)
        if credit.entry.day - payment.recorded_on <= YEAR or not possible_fees.isdisjoint(payment.standing)
    ]
    payments.sort(key=lambda payment: abs(payment.day - credit.entry.day))
    for group in _replaceable_payment_groups(payments, credit.amount):
        fees = _fees_for_replacing_credit(credit, group, left)
        if len(group) == 1 and group[0].received > credit.amount:
            yield build_credit_booking(credit, fees, left, group, is_part=True)
        # If the bank's amount is all that came in, no more than that can have gone back.
        if sum(payment.returned for payment in group) <= credit.amount:
            yield build_credit_booking(credit, fees, left, group)


def _replaceable_payment_groups(payments: Sequence[Receipt], amount: Decimal) -> list[HandPayments]:
    """Return the groups of payments by hand that a credit may stand for. Those of its amount come first."""
    groups: list[HandPayments] = [(payment,) for payment in payments if payment.received == amount]
    others = [payment for payment in payments if payment.received != amount][:PAYMENTS_COMPARED_MAX]
    smaller = tuple(payment for payment in others if payment.received < amount)
    for size in range(2, len(smaller) + 1):
        groups += [group for group in combinations(smaller, size) if sum(one.received for one in group) == amount]
    if len(smaller) > 1 and smaller not in groups:
        groups.append(smaller)
    return groups + [(payment,) for payment in others]


def _fees_for_replacing_credit(credit: EntryFinding, payments: HandPayments, left: dict[Fee, Decimal]) -> list[Fee]:
    """Return the fees of a credit that replaces these payments: those that it names if they fit, or else theirs."""
    if credit.assigned and left[credit.assigned]:
        return [credit.assigned]
    theirs = list(dict.fromkeys(fee for payment in payments for fee in payment.standing))
    members = {fee.member_id for fee in theirs}
    # A named fee that other money has paid is probably a wrong number.
    named = [fee for fee in credit.clues.fees if left[fee] or fee in theirs]
    # Another member that the purpose names can only get what exceeds the payments.
    if credit.assigned or credit.amount <= sum(payment.received for payment in payments):
        named = [fee for fee in named if fee.member_id in members]
    if members <= {fee.member_id for fee in named}:
        return named
    return theirs
