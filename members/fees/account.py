"""A member's fees and payments as the member sees them.

A proposal is the desk's business. The member sees a fee once it has a notice, a reminder or a payment, or is paid.
"""

from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from operator import attrgetter

from django.db.models import F, Q, QuerySet, Sum

from cluster_portal.base.money import ZERO
from members.fees.collectable import fees_on_hold, lowered_by_departure_filter
from members.models import Fee, Member, Payment
from members.models.fees import FeeQuerySet


@dataclass(frozen=True)
class PaymentLine:
    """Money that the member has paid for a fee. The amount is negative if it went back to the payer."""

    day: date
    amount: Decimal
    fee: Fee


@dataclass(frozen=True)
class MemberAccount:
    """The fees that a member sees and its payments, each with the latest first."""

    fees: list[Fee]
    movements: list[PaymentLine]
    # A confirmed departure will drop or lower these fees, so the member is not asked for them.
    on_hold: set[Fee]
    # This much covers debts that the member does not see here, because they have had no notice.
    paid_for_other_debts: Decimal

    @property
    def unpaid(self) -> list[Fee]:
        """Return the fees that the member is asked to pay, the oldest first."""
        return [fee for fee in reversed(self.fees) if fee.left and fee not in self.on_hold]

    @property
    def to_pay(self) -> Decimal:
        return sum((fee.left for fee in self.unpaid), ZERO)

    @property
    def first_due(self) -> Fee | None:
        """Return the unpaid fee whose last day comes first, or None if none has a last day."""
        return min((fee for fee in self.unpaid if fee.last_day), key=attrgetter("last_day"), default=None)

    @property
    def overpaid(self) -> Decimal:
        """Return the money that covers none of these fees and no debt. It may already be set against a proposal."""
        received = sum((movement.amount for movement in self.movements), ZERO)
        return received - sum((fee.paid for fee in self.fees), ZERO) - self.paid_for_other_debts

    @property
    def balance(self) -> Decimal:
        """Return what is left to pay, or else the overpayment as a negative amount."""
        # An overpayment beside an unpaid fee has gone to a proposal, so it does not lessen what notices ask for.
        return self.to_pay or -self.overpaid

    @property
    def fees_with_overpayment_cover(self) -> list[tuple[Fee, Decimal]]:
        """Return each fee with the part of it that an overpayment of another fee covers."""
        rows = []
        for fee in self.fees:
            received = sum((movement.amount for movement in self.movements if movement.fee == fee), ZERO)
            rows.append((fee, max(fee.paid - received, ZERO)))
        return rows

    @property
    def payment_purpose(self) -> str:
        """Return what to write as the purpose of one payment for all the unpaid fees."""
        return ", ".join(fee.notice.number if fee.notice else fee.title for fee in self.unpaid)


def fees_shown_to_members() -> FeeQuerySet:
    """Return the fees of all members, without those that only the desk knows about so far."""
    fees = Fee.objects.alias(received=Sum("payments__amount", default=ZERO))
    is_asked_for = Q(due_on__isnull=False) | Q(reminded_at__isnull=False)
    return fees.filter(is_asked_for | Q(received__gt=0) | Q(amount__gt=0, paid=F("amount")))


def payable_fees() -> FeeQuerySet:
    """Return the unpaid fees that members see, except those on hold."""
    return fees_shown_to_members().unpaid().filter(~lowered_by_departure_filter())


def visible_fees(member: Member) -> QuerySet[Fee]:
    return fees_shown_to_members().filter(member=member)


def load_member_account(member: Member) -> MemberAccount:
    """Return the member's account. Payments that the desk recorded by mistake or replaced are left out."""
    fees = visible_fees(member).prefetch_related("notices").order_by("-year", "-pk")
    corrections = Q(reversals__cause__in=[Payment.Cause.MISTAKE, Payment.Cause.REPLACED])
    payments = (
        Payment.objects.without_cancelled_refunds()
        .filter(fee__member=member, cause__in=["", Payment.Cause.RETURNED])
        .annotate(corrected=F("amount") + Sum("reversals__amount", filter=corrections, default=ZERO))
        .select_related("fee")
        .order_by("-day", "-pk")
    )
    movements = [PaymentLine(payment.day, payment.corrected, payment.fee) for payment in payments if payment.corrected]
    other_debts = Fee.objects.filter(member=member).exclude(pk__in=[fee.pk for fee in fees])
    # Whatever a former member still owes is a debt.
    other_debts = other_debts.filter(Q(kind=Fee.Reason.DEBT) | Q(member__status=Member.Status.FORMER))
    on_hold = set(fees_on_hold().filter(member=member))
    return MemberAccount(list(fees), movements, on_hold, sum((debt.paid for debt in other_debts), ZERO))
