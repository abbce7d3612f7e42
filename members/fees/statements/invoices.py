"""Finding the number of the accountant's invoice in a purpose, however the payer has written it."""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from members.fees.statements.wording import LETTERS_OR_DIGITS, normalise_text
from members.models import Fee

# A number is looked for in up to this many parts, as in "SF A 2027/15". A short one could be anything.
PARTS_MAX = 5
LENGTH_MIN = 5
# These words stand before or inside a number, and are no part of it.
LABELS = frozenset(["nr", "no", "serija", "ser"])


def _parts_of_number(fee: Fee) -> list[str]:
    """Return the runs of letters and of digits in the number of the fee's invoice."""
    return [part for part in LETTERS_OR_DIGITS.findall(normalise_text(fee.invoice_number)) if part not in LABELS]


def has_invoice_with_series(fee: Fee) -> bool:
    """Return whether the number of the fee's invoice has letters before its digits, as "KLA-157" has."""
    parts = _parts_of_number(fee)
    return bool(parts) and parts[0].isalpha() and any(map(str.isdigit, parts))


def _without_leading_zeros(parts: Iterable[str]) -> str:
    """Return the spelling in which "KLA-000157" and "KLA 157" are equal."""
    return "-".join(part.lstrip("0") for part in parts)


class InvoiceIndex:
    """The fees by the numbers of their invoices."""

    def __init__(self, fees: Iterable[Fee]) -> None:
        """Index those of the fees that have such a number."""
        self._fees: dict[str, list[Fee]] = defaultdict(list)
        for fee in fees:
            parts = _parts_of_number(fee)
            if len("".join(parts)) >= LENGTH_MIN:
                self._fees["".join(parts)].append(fee)
                # Without a series, "00150" would become any amount of 150.
                if has_invoice_with_series(fee):
                    self._fees[_without_leading_zeros(parts)].append(fee)

    def find_fees(self, words: Sequence[str]) -> list[Fee]:
        """Return the fees whose invoices these words of a purpose name."""
        if not self._fees:
            return []
        parts = [word for word in words if word not in LABELS]
        found: list[Fee] = []
        for start in range(len(parts)):
            for end in range(start + 1, min(start + PARTS_MAX, len(parts)) + 1):
                found += self._fees.get("".join(parts[start:end]), ())
                found += self._fees.get(_without_leading_zeros(parts[start:end]), ())
        return list(dict.fromkeys(found))
