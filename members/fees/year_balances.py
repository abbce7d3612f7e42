"""Each member's balance over a year, for the accountant. A positive balance is owed, and a negative one overpaid."""

from dataclasses import dataclass
from decimal import Decimal

from django.db.models import Sum

from cluster_portal.base.money import ZERO
from members.models import Fee, Member, Payment


@dataclass(frozen=True)
class YearBalance:
    """What a member owed when a year began, what it was charged for that year, and what it paid in it."""

    member: Member
    opening: Decimal
    charged: Decimal
    # Refunds are deducted from this.
    received: Decimal

    @property
    def closing(self) -> Decimal:
        """Return the balance at the year's end, which is the next year's opening balance."""
        return self.opening + self.charged - self.received


def load_year_balances(year: int) -> list[YearBalance]:
    """Return the balance of each member that has an opening balance, a fee or a payment in the year, by name.

    A fee counts in its own year with the amount that it has today. A payment counts on its day, whatever it was for.
    """
    fees = Fee.objects.order_by().values_list("member")
    charged_before = dict(fees.filter(year__lt=year).annotate(Sum("amount")))
    charged = dict(fees.filter(year=year).annotate(Sum("amount")))
    payments = Payment.objects.order_by().values_list("fee__member")
    received_before = dict(payments.filter(day__year__lt=year).annotate(Sum("amount")))
    received = dict(payments.filter(day__year=year).annotate(Sum("amount")))

    balances = []
    for member in Member.objects.filter(pk__in=fees):
        opening = charged_before.get(member.pk, ZERO) - received_before.get(member.pk, ZERO)
        if opening or member.pk in charged or member.pk in received:
            balances.append(YearBalance(member, opening, charged.get(member.pk, ZERO), received.get(member.pk, ZERO)))
    return balances
