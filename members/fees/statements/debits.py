"""Choosing the ordinary debits that may be refunds of fees. The others, such as wages, are forgotten at the upload."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal

from cluster_portal.base.money import ZERO
from members.fees.statements.findings import Clues, MatchReason
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.reading import Statement, StatementEntry
from members.fees.statements.recognising import Recogniser
from members.fees.statements.wording import MEMBERSHIP_FEE, REFUND, WAGE, normalise_text


def keep_possible_refunds(statement: Statement) -> Statement:
    """Return the statement without its `debits`. Those that may be refunds follow its other entries."""
    if not statement.debits:
        return statement
    books = LedgerSnapshot()
    recogniser = Recogniser(books)
    overpaid = _members_that_may_have_overpaid(statement.entries, recogniser)
    asked_before = {*books.entries, *books.dismissed, *(row.key for row in books.unanswered)}
    possible_refunds = [
        debit
        for debit in statement.debits
        if debit.key in asked_before
        or _may_be_refund(debit, recogniser.find_fee_and_member_clues(debit), overpaid, books)
    ]
    return replace(statement, entries=[*statement.entries, *possible_refunds], debits=[])


def _may_be_refund(debit: StatementEntry, clues: Clues, overpaid: set[int], books: LedgerSnapshot) -> bool:
    """Return whether the debit names a notice, goes to one of the `overpaid` members, or calls itself a refund."""
    if clues.ground is MatchReason.NOTICE:
        return True
    purpose = normalise_text(debit.purpose)
    # An employee may once have paid a member's fee, so that the account is known as that member's.
    if WAGE.search(purpose):
        return False
    if not overpaid.isdisjoint(clues.payers):
        return True
    # A second payment may have been recorded for next year's fee, and then no fee looks overpaid.
    says_so = REFUND.search(purpose) or MEMBERSHIP_FEE.search(purpose)
    return bool(says_so) and any(member_pk in books.fees_of for member_pk in clues.members)


def _members_that_may_have_overpaid(entries: Sequence[StatementEntry], recogniser: Recogniser) -> set[int]:
    """Return the members that have paid more for some fee than its amount, if all credits in question are fees."""
    books = recogniser.books
    overpaid = {fee.member_id for fee, paid in books.paid_for.items() if paid > fee.amount}
    keys = {entry.key for entry in entries}
    credits = [(row.amount, Clues(members=[row.member_id])) for row in books.unanswered if row.key not in keys]
    for entry in entries:
        if entry.key not in books.entries:
            credits.append((entry.amount, recogniser.find_fee_and_member_clues(entry)))
    added: dict[int, Decimal] = defaultdict(Decimal)
    for amount, clues in credits:
        for member_pk in clues.members:
            named = [fee for fee in clues.fees if fee.member_id == member_pk]
            for fee in (named or books.unpaid_fees_or_latest(member_pk))[:1]:
                added[fee.pk] += max(amount, ZERO)
                if added[fee.pk] > fee.left:
                    overpaid.add(member_pk)
    return overpaid
