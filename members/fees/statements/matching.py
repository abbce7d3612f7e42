"""Matching the entries of a bank statement with the fees. It writes nothing: `saving.py` records what was chosen."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from members.fees.statements.credits import add_booking_options
from members.fees.statements.duplicates import find_unrecorded_entries, flag_possible_duplicates
from members.fees.statements.evidence import weigh_evidence
from members.fees.statements.findings import Choice, EntryFinding
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.questions import apply_stored_dismissals
from members.fees.statements.reading import StatementEntry
from members.fees.statements.recognising import Recogniser
from members.fees.statements.reversals import add_reversal_options, pair_reversals_with_credits
from members.fees.statements.ticking import preselect_certain_credits
from members.models import FeeSettings, PaymentNotice


@dataclass(frozen=True)
class Matching:
    """What was found for the new entries of a statement, and how many others had been recorded before."""

    findings: list[EntryFinding]
    recorded: int
    books: LedgerSnapshot

    def preselected(self) -> list[Choice]:
        """Return what is saved if the coordinator changes nothing."""
        return [(finding, finding.preselected) for finding in self.findings if finding.preselected]


def own_ibans() -> set[str]:
    """Return the accounts to which members may pay: the current one, and those on earlier notices."""
    earlier = PaymentNotice.objects.order_by().values_list("iban", flat=True).distinct()
    return {*FeeSettings.objects.values_list("iban", flat=True), *earlier}


def match_entries(entries: Sequence[StatementEntry], assigned: Mapping[str, int] | None = None) -> Matching:
    """Find out what each entry of a statement is. To save the result, take the ledger's lock first.

    `assigned` has the primary keys of the fees that the coordinator has chosen, by the keys of their entries.
    """
    books = LedgerSnapshot()
    recogniser = Recogniser(books)
    findings = sorted(find_unrecorded_entries(entries, books), key=lambda finding: finding.entry.day)
    recorded = len(entries) - len(findings)
    for finding in findings:
        finding.clues = recogniser.find_fee_and_member_clues(finding.entry)
        if assigned:
            finding.assigned = books.fees.get(assigned.get(entries[finding.position].key, 0))
    keys = {entry.key for entry in entries}
    flag_possible_duplicates(findings, [entry for key, entry in books.entries.items() if key not in keys], books)
    apply_stored_dismissals(findings, keys, books)
    joined = pair_reversals_with_credits(findings, recogniser)
    findings = [finding for finding in findings if finding not in joined]
    preselect_certain_credits(findings, books)
    add_booking_options(findings, books)
    add_reversal_options(findings, books)
    weigh_evidence(findings, books)
    return Matching(findings, recorded, books)
