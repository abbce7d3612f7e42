"""Telling from the purpose and the payer of a bank's entry which fees and members it points to."""

import re
from collections import defaultdict
from collections.abc import Iterable
from functools import cache
from itertools import accumulate

from members.fees.statements.findings import Clues, MatchReason
from members.fees.statements.invoices import InvoiceIndex
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.reading import StatementEntry
from members.fees.statements.wording import LETTERS_OR_DIGITS, NameIndex, name_words_without_legal_form, normalise_text
from members.models import Fee
from members.models.fees import NOTICE_PREFIX

# All these patterns are for text in lower case. A bank may break a line anywhere, which leaves a space in a number.
_GAP = r"[\W_]{0,4}"
_PREFIX = _GAP.join(NOTICE_PREFIX.lower())
# The prefix may be glued to a word, as in "mokestisMP". A few letters before it make another series, such as "KOMP".
_START = rf"(?:(?<![a-z])|(?<=nr)|(?<=uz)|(?<=[a-z]{{4}})(?={NOTICE_PREFIX.lower()}))"
_NOTICE = re.compile(rf"{_START}{_PREFIX}{_GAP}(?P<year>(?:[0-9] ?){{4}}){_GAP}(?P<digits>[0-9]+(?: [0-9]+){{0,3}})")
_BARE_NUMBER = re.compile(r"(?<![0-9])(?P<year>20[0-9]{2})(?: ?[^\w\s] ?| ?(?=0))(?P<digits>[0-9]{3,4})(?![0-9])")
# These are the numbers after the first in "MP-2027-010, 011 ir 012".
_FURTHER_NUMBERS = re.compile(r"(?:\W{1,3}(?:ir |and )?[0-9]{3}(?![0-9]))+")
_THREE_DIGITS = re.compile(r"(?<![0-9])(?P<digits>[0-9]{3})(?![0-9])")
_END_OF_AN_AMOUNT = re.compile(r"[.,][0-9]{2}(?![0-9])| ?(?:€|eur)")
_COMPANY_CODE = re.compile(r"(?<![0-9])(?:[0-9]{9}|[0-9]{7})(?![0-9])")
_WORD = re.compile(r"[^\W\d_]+")
_WORDS_BEFORE_ANY_NUMBER = frozenset(["nr", "no", "ir", "and", "pagal", "uz"])
_WORD_FOR_A_NOTICE = re.compile(rf"{NOTICE_PREFIX.lower()}|pranesim.*|mokes.*|notice|fee")


class Recogniser:
    """The numbers, codes, accounts and names by which the fees and their members are known."""

    def __init__(self, books: LedgerSnapshot) -> None:
        """Index the books, so that no entry needs a search through them."""
        self.books = books
        # Payers and purposes recur in a long statement, and parsing them is slow.
        self.numbers_in = cache(self._find_fees_by_notice_number)
        self.words_of = cache(name_words_without_legal_form)
        self.invoices = InvoiceIndex(books.fees.values())
        self.names_in_purposes = NameIndex(books.cluster_names)
        # These four lead to the primary keys of members.
        self.codes: dict[str, set[int]] = defaultdict(set)
        self.names: dict[frozenset[str], set[int]] = defaultdict(set)
        self.former_names: dict[frozenset[str], set[int]] = defaultdict(set)
        self.ibans: dict[str, set[int]] = defaultdict(set)
        for member in books.members.values():
            if member.company_code:
                self.codes[member.company_code].add(member.pk)
            for name in (member.name, member.legal_name):
                self.names_in_purposes.add(name, member.pk)
                if words := name_words_without_legal_form(name):
                    self.names[words].add(member.pk)
        for name, member_pk in books.names_in_history:
            words = self.words_of(name)
            if words and words not in self.names:
                self.former_names[words].add(member_pk)
                self.names_in_purposes.add(name, member_pk)
        for key, entry in books.entries.items():
            if entry.payer_iban and entry.amount > 0:
                self.ibans[entry.payer_iban] |= {fee.member_id for fee in books.fees_paid_by_entry(key)}

    def find_fee_and_member_clues(self, entry: StatementEntry) -> Clues:
        """Return the fees that the entry names, and every member that it points to."""
        purpose = normalise_text(entry.purpose)
        named, similar = self.numbers_in(purpose)
        words = LETTERS_OR_DIGITS.findall(purpose)
        invoiced = self.invoices.find_fees(words)
        # An invoice "2027-051" is not the notice MP-2027-051.
        if invoiced and not named:
            similar = []
        fees = named or similar or invoiced
        pointed_to = {
            MatchReason.NOTICE: _member_pks_of_fees(named),
            MatchReason.LIKE_A_NOTICE: _member_pks_of_fees(similar),
        }
        if similar and entry.amount > sum(fee.left for fee in named):
            fees = named + similar
            pointed_to = {MatchReason.LIKE_A_NOTICE: _member_pks_of_fees(fees)}

        by_code = self.codes.get(entry.payer_code, set())
        by_name = self.names.get(self.words_of(entry.payer_name), set())
        by_iban = self.ibans.get(entry.payer_iban, set())
        in_purpose = [pk for code in _COMPANY_CODE.findall(purpose) for pk in self.codes.get(code, ())]
        debtors = [*self.codes.get(entry.debtor_code, ()), *self.names.get(self.words_of(entry.debtor_name), ())]
        debtors += self.former_names.get(self.words_of(entry.debtor_name), ())
        pointed_to[MatchReason.INVOICE] = _member_pks_of_fees(invoiced)
        pointed_to[MatchReason.ON_BEHALF] = [*debtors, *self.names_in_purposes.find_members(words)]
        pointed_to[MatchReason.CODE] = [*in_purpose, *by_code]
        # Another firm may have taken a former name, so that proposes a member but proves no payer.
        pointed_to[MatchReason.NAME] = sorted(by_name or self.former_names.get(self.words_of(entry.payer_name), set()))
        # An accounting office pays for many members. If the entry names one of them, it does not point to the others.
        if all(by_iban.isdisjoint(members) for members in pointed_to.values()):
            pointed_to[MatchReason.IBAN] = sorted(by_iban)
        return Clues(
            ground=next((ground for ground, members in pointed_to.items() if members), None),
            fees=fees,
            members=list(dict.fromkeys(pk for members in pointed_to.values() for pk in members)),
            payers=by_code | by_iban | {pk for pk in by_name if not self._has_other_company_code(pk, entry.payer_code)},
        )

    def _has_other_company_code(self, member_pk: int, payer_code: str) -> bool:
        """Return whether the company codes show that a payer with the member's name is another organisation."""
        code = self.books.members[member_pk].company_code
        return bool(code and _COMPANY_CODE.fullmatch(payer_code)) and code != payer_code

    def _find_fees_by_notice_number(self, purpose: str) -> tuple[list[Fee], list[Fee]]:
        """Return the fees whose notices a normalised purpose surely names, and those that it may mean besides."""
        named: list[Fee] = []
        similar: list[Fee] = []
        for found in _NOTICE.finditer(purpose):
            year = int(found["year"].replace(" ", ""))
            exact, inexact = self._exact_and_near_notice_matches(year, found)
            if len(exact) == 1:
                named += exact
            else:
                similar += (exact or inexact)[:1]
            listed = _FURTHER_NUMBERS.match(purpose, found.end()) or found
            for further in _THREE_DIGITS.finditer(purpose, found.start("digits"), listed.end()):
                similar += self._exact_and_near_notice_matches(year, further)[0]
        for found in _BARE_NUMBER.finditer(purpose):
            if _may_introduce_a_notice(purpose[: found.start()]):
                similar += self._exact_and_near_notice_matches(int(found["year"]), found)[0]
        return list(dict.fromkeys(named)), [fee for fee in dict.fromkeys(similar) if fee not in named]

    def _exact_and_near_notice_matches(self, year: int, found: re.Match[str]) -> tuple[list[Fee], list[Fee]]:
        """Return the fees whose notice has exactly the digits that were found, and those whose notice nearly has.

        Digits after a space may be the rest of the number or something else, so each group of them may be its end.
        """
        exact: list[Fee] = []
        inexact: list[Fee] = []
        for spaces, digits in enumerate(accumulate(found["digits"].split())):
            fee = self.books.notices.get((year, int(digits)))
            if fee is None:
                continue
            end = found.start("digits") + len(digits) + spaces
            is_amount = not digits.startswith("0") and _END_OF_AN_AMOUNT.match(found.string, end)
            if digits == f"{int(digits):03}" and not is_amount:
                exact.append(fee)
            else:
                inexact.append(fee)
        return exact, inexact


def _may_introduce_a_notice(text: str) -> bool:
    """Return whether a number after this text may be a notice's. Invoices such as "KLA-2027-051" look alike."""
    words = [word for word in _WORD.findall(text) if word not in _WORDS_BEFORE_ANY_NUMBER]
    return not words or bool(_WORD_FOR_A_NOTICE.fullmatch(words[-1]))


def _member_pks_of_fees(fees: Iterable[Fee]) -> list[int]:
    return [fee.member_id for fee in fees]
