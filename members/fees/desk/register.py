"""What the fees add to the register of members at the desk: a card on the overview, and a column and a filter."""

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.money import ZERO, euros
from members.fees import ledger
from members.fees.desk.rows import FeeRow, load_fee_rows
from members.models import Fee, Member

# The card shows all unpaid fees, and this many of the others. It folds the rest away.
SETTLED_SHOWN = 2


@dataclass(frozen=True)
class FeesCard:
    """A member's balance and its fees. `admin/members/fee/member_card.html` shows them."""

    balance: Decimal
    # The most urgent comes first.
    unpaid: list[FeeRow]
    # The newest comes first.
    settled: list[FeeRow]

    @property
    def overpaid(self) -> Decimal:
        """Return what the member has paid beyond all its fees."""
        return max(-self.balance, Decimal(0))

    @property
    def visible_fees(self) -> list[FeeRow]:
        return self.unpaid + self.settled[:SETTLED_SHOWN]

    @property
    def collapsed_fees(self) -> list[FeeRow]:
        """Return the older settled fees, which the card folds away."""
        return self.settled[SETTLED_SHOWN:]


def fees_card(member: Member) -> FeesCard | None:
    """Return the card of the member's fees, or None if it has never had one."""
    rows = load_fee_rows(Fee.objects.filter(member=member).order_by("-year", "-pk"))
    if not rows:
        return None
    unpaid = sorted((row for row in rows if row.fee.left), key=lambda row: row.urgency_rank)
    # This equals `ledger.balance`, which would query the fees and payments that are already loaded.
    charged = sum((row.fee.amount for row in rows), ZERO)
    received = sum((payment.amount for row in rows for payment in row.payments_and_reversals), ZERO)
    return FeesCard(charged - received, unpaid, [row for row in rows if not row.fee.left])


def balance_cells(members: Sequence[Member]) -> dict[int, str]:
    """Return the text of each member's cell in the list, by primary key. A member that never had a fee has none."""
    fees = Fee.objects.filter(member__in=members).order_by()
    overdue = set(fees.overdue().values_list("member", flat=True))
    cells: dict[int, str] = {}
    for pk, balance in ledger.balances(fees.values_list("member", flat=True).distinct()).items():
        if pk in overdue:
            late = _("%(amount)s left, overdue") % {"amount": euros(balance)}
            cells[pk] = format_html('<span class="late">{}</span>', late)
        elif balance > 0:
            cells[pk] = _("%(amount)s left") % {"amount": euros(balance)}
        elif balance < 0:
            cells[pk] = _("%(amount)s overpaid") % {"amount": euros(-balance)}
        else:
            cells[pk] = _("Nothing owed")
    return cells


class UnpaidFilter(admin.SimpleListFilter):
    """A filter for the members that have an unpaid fee, or an overdue one, of any year."""

    title = gettext_lazy("fees")
    parameter_name = "fees"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, LazyText]]:
        return [("unpaid", _("unpaid")), ("overdue", _("overdue"))]

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        if self.value() == "unpaid":
            return queryset.filter(pk__in=Fee.objects.unpaid().values("member"))
        if self.value() == "overdue":
            return queryset.filter(pk__in=Fee.objects.overdue().values("member"))
        return queryset
