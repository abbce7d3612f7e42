"""Each member's balance over a year, for the accountant. A positive balance is owed, and a negative one overpaid."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal

from django.db.models import Sum

from members.models import Fee, FeeEvent, Member, Payment


@dataclass(frozen=True)
class YearBalance:
    """What a member owed when a year began, what it was charged for that year, and what it paid in it."""

    member: Member
    opening: Decimal
    charged: Decimal
    # Refunds are deducted from this.
    received: Decimal
    # The changes that were made in the year to the fees of earlier years.
    corrections: Decimal

    @property
    def closing(self) -> Decimal:
        """Return the balance at the year's end, which is the next year's opening balance."""
        return self.opening + self.charged - self.received + self.corrections


@dataclass(frozen=True)
class _Correction:
    """A change of a fee's amount that was made after the fee's year had ended."""

    member_pk: int
    fee_year: int
    made_in: int
    difference: Decimal


def load_year_balances(year: int) -> list[YearBalance]:
    """Return the balance of each member that has an opening balance, a fee, a payment or a correction, by name.

    A fee counts in its own year with the amount that it had when that year ended, or with its first amount if it was
    entered later. A payment counts on its day, whatever it was for.
    """
    fees = Fee.objects.order_by().values_list("member")
    charged_before = defaultdict(Decimal, fees.filter(year__lt=year).annotate(Sum("amount")))
    charged = defaultdict(Decimal, fees.filter(year=year).annotate(Sum("amount")))
    corrected: defaultdict[int, Decimal] = defaultdict(Decimal)
    # These sums are of today's amounts, so the corrections of this year and of later ones are taken out again.
    for correction in _load_corrections(since=year):
        if correction.fee_year < year:
            charged_before[correction.member_pk] -= correction.difference
        elif correction.fee_year == year:
            charged[correction.member_pk] -= correction.difference
        if correction.made_in == year:
            corrected[correction.member_pk] += correction.difference
    payments = Payment.objects.filter(fee__in=Fee.objects.all()).order_by().values_list("fee__member")
    received_before = defaultdict(Decimal, payments.filter(day__year__lt=year).annotate(Sum("amount")))
    received = defaultdict(Decimal, payments.filter(day__year=year).annotate(Sum("amount")))

    balances = []
    # A record that is removed as a mistake has its fees waived, which must not rewrite an ended year either.
    for member in Member.with_mistakes.all():
        pk = member.pk
        opening = charged_before[pk] - received_before[pk]
        if opening or corrected[pk] or pk in charged or pk in received:
            balances.append(YearBalance(member, opening, charged[pk], received[pk], corrected[pk]))
    return balances


def _load_corrections(since: int) -> Iterator[_Correction]:
    """Yield the corrections made in this year or later. After a merge, they are those of the remaining member."""
    amounts: dict[int, Decimal] = {}
    columns = ("pgh_obj", "pgh_obj__member", "year", "amount", "pgh_created_at__year")
    for fee_pk, member_pk, fee_year, amount, made_in in FeeEvent.objects.order_by("pgh_id").values_list(*columns):
        difference = amount - amounts.get(fee_pk, amount)
        amounts[fee_pk] = amount
        if difference and made_in > fee_year and made_in >= since:
            yield _Correction(member_pk, fee_year, made_in, difference)
