"""The key by which a payment is recognised in every statement that shows it.

Keys are stored, so nothing here may ever change: with other keys, every saved payment would count a second time.
"""

import hashlib
import json
from dataclasses import dataclass
from datetime import date, datetime, time
from decimal import Decimal

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

# Some banks start a whole day at 00:00:01.
START_OF_DAY = time(0, 1)


def first_occurrence_key(
    account: str, reference: str, day: date, amount: Decimal, payer_iban: str, position: int
) -> str:
    """Return the key of the day's first payment with these facts.

    `position` counts from 1 in a batch whose parts share a reference. It is 0 for any other payment, so that a part
    with a reference of its own keeps its key in a file that lists it alone. Debits count down from -1.
    """
    facts = [account, reference, day.isoformat(), f"{amount:.2f}", payer_iban, position]
    return hashlib.sha256(json.dumps(facts).encode()).hexdigest()


def next_occurrence_key(key: str) -> str:
    """Return the key of the next payment of that day that has all the same facts."""
    return hashlib.sha256(key.encode()).hexdigest()


@dataclass(frozen=True, eq=False)
class Coverage:
    """What one statement in a file covers. A file can hold several, which may overlap or follow each other."""

    name: str
    is_notification: bool
    page: int
    start: datetime | None
    end: datetime | None

    def starts_during(self, day: date) -> bool:
        """Return whether the statement's period starts after the beginning of this day."""
        return self.start is not None and self.start.date() == day and self.start.time() > START_OF_DAY

    def may_omit_payments_of(self, day: date) -> bool:
        """Return whether earlier payments of this day may be missing, so that equal ones cannot be counted."""
        return self.is_notification or self.page > 1 or self.starts_during(day)

    def continues_statement(self, earlier: Coverage, day: date) -> bool:
        """Return whether the statement goes on with this day where the earlier one stopped, and repeats nothing."""
        if self.page > earlier.page:
            return True
        if self.is_notification:
            return self.name != earlier.name
        if self.start is None or earlier.end is None:
            return False
        return self.starts_during(day) and earlier.end <= self.start

    def may_differ_from(self, earlier: Coverage, day: date) -> bool:
        """Return whether the statement need not repeat the earlier one: a period is missing, or the order reversed."""
        if self.is_notification:
            return False
        has_periods = (self.start or self.end) and (earlier.start or earlier.end)
        return not has_periods or earlier.continues_statement(self, day)


class EqualPaymentCounter:
    """A counter that gives each of a file's equal payments its own key, and a repeated payment the same key again."""

    def __init__(self) -> None:
        self.latest: dict[str, tuple[Coverage, str]] = {}

    def assign_key(self, first: str, coverage: Coverage, day: date, *, has_reference: bool) -> str:
        """Return the key of the file's next payment, given its `first_occurrence_key` and its statement.

        Raise ValidationError if the file does not show whether it repeats an earlier payment.
        """
        key = first
        if first in self.latest:
            earlier, earlier_key = self.latest[first]
            # A reference that comes again in another statement names the same payment.
            if coverage is earlier or (not has_reference and coverage.continues_statement(earlier, day)):
                key = next_occurrence_key(earlier_key)
            elif not has_reference and coverage.may_differ_from(earlier, day):
                message = _(
                    "The file has several statements with an equal transfer, and does not show whether it was made once"
                    " or twice. Download one statement for the whole period, and upload that."
                )
                raise ValidationError(message)
        self.latest[first] = (coverage, key)
        return key
