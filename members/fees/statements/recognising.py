"""Telling from the purpose and the payer of a bank's entry which fees and members it points to."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cache
from itertools import accumulate

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.country.lt.search import LEGAL_FORMS
from members.fees.statements.findings import Clues, MatchReason
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.reading import StatementEntry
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
_LEGAL_FORM = re.compile(LEGAL_FORMS.replace(r"\m", r"\b").replace(r"\M", r"\b"))
_LETTERS_OR_DIGITS = re.compile(r"[^\W\d_]+|[0-9]+")
# An invoice's number is looked for in up to this many parts, as in "SF A 2027/15". A short one could be anything.
_INVOICE_PARTS = 5
_INVOICE_LENGTH_MIN = 5


def normalise_text(text: str) -> str:
    """Return the text in lower case, without diacritics and with single spaces."""
    text = " ".join(text.split())
    if text.isascii():
        return text.lower()
    return fold_case_and_accents(text)


def letters_and_digits(text: str) -> str:
    """Return only the letters and digits of the text, in which the formats of one bank agree."""
    return "".join(_LETTERS_OR_DIGITS.findall(normalise_text(text)))


def name_words_without_legal_form(name: str) -> frozenset[str]:
    """Return the words of an organisation's name without its legal form, which may stand first, last or nowhere."""
    words = " ".join(_LETTERS_OR_DIGITS.findall(normalise_text(name)))
    return frozenset(_LEGAL_FORM.sub("", words).split())


class Recogniser:
    """The numbers, codes, accounts and names by which the fees and their members are known."""

    def __init__(self, books: LedgerSnapshot) -> None:
        """Index the books, so that no entry needs a search through them."""
        self.books = books
        # Payers and purposes recur in a long statement, and parsing them is slow.
        self.numbers_in = cache(self._find_fees_by_notice_number)
        self.words_of = cache(name_words_without_legal_form)
        self.invoices: dict[str, list[Fee]] = defaultdict(list)
        # These three lead to the primary keys of members.
        self.codes: dict[str, set[int]] = defaultdict(set)
        self.names: dict[frozenset[str], set[int]] = defaultdict(set)
        self.ibans: dict[str, set[int]] = defaultdict(set)
        for fee in books.fees.values():
            if len(number := letters_and_digits(fee.invoice_number)) >= _INVOICE_LENGTH_MIN:
                self.invoices[number].append(fee)
        for member in books.members.values():
            if member.company_code:
                self.codes[member.company_code].add(member.pk)
            for words in filter(None, map(name_words_without_legal_form, (member.name, member.legal_name))):
                self.names[words].add(member.pk)
        for key, entry in books.entries.items():
            if entry.payer_iban and entry.amount > 0:
                self.ibans[entry.payer_iban] |= {fee.member_id for fee in books.fees_paid_by_entry(key)}

    def find_fee_and_member_clues(self, entry: StatementEntry) -> Clues:
        """Return the fees that the entry names, and every member that it points to."""
        purpose = normalise_text(entry.purpose)
        named, similar = self.numbers_in(purpose)
        invoiced = list(dict.fromkeys(self._find_fees_by_invoice_number(purpose)))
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
        pointed_to[MatchReason.INVOICE] = _member_pks_of_fees(invoiced)
        pointed_to[MatchReason.ON_BEHALF] = debtors
        pointed_to[MatchReason.CODE] = [*in_purpose, *by_code]
        pointed_to[MatchReason.NAME] = sorted(by_name)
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

    def _find_fees_by_invoice_number(self, purpose: str) -> Iterator[Fee]:
        """Yield the fees whose invoice the purpose names, however the parts of the number are separated."""
        if not self.invoices:
            return
        parts = _LETTERS_OR_DIGITS.findall(purpose)
        for start in range(len(parts)):
            for number in accumulate(parts[start : start + _INVOICE_PARTS]):
                yield from self.invoices.get(number, ())


def _member_pks_of_fees(fees: Iterable[Fee]) -> list[int]:
    """Return the primary key of each fee's member."""
    return [fee.member_id for fee in fees]
