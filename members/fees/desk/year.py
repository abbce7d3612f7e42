"""The desk's page of a year's fees."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from decimal import Decimal
from operator import attrgetter

from django.db.models import F, Prefetch, Q, Sum, prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext_lazy

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.money import ZERO
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.paging import page_of_rows
from members.fees import ledger
from members.fees.collectable import fees_with_old_account
from members.fees.desk.base import YEARS, year_url
from members.fees.desk.rows import FeeRow, load_fee_rows
from members.fees.notices import fees_awaiting_first_notice
from members.fees.reminders import fees_not_reminded_lately
from members.fees.statements.periods import find_gaps
from members.fees.statements.questions import unanswered_credits_by_member
from members.fees.yearly_amounts import members_without_yearly_fee
from members.models import Fee, FeeSettings, Member, UnansweredEntry

Standing = Fee.Standing
# Each value of the query parameter `show` has a title, and the states of the fees that it lists.
FILTERS: dict[str, tuple[LazyText, set[str]]] = {
    "": (pgettext_lazy("fees", "All"), set(Standing)),
    "unpaid": (pgettext_lazy("fees", "Unpaid"), {Standing.OVERDUE, Standing.UNSENT, Standing.DUE}),
    "overdue": (pgettext_lazy("fees", "Overdue"), {Standing.OVERDUE}),
    "paid": (pgettext_lazy("fees", "Paid"), {Standing.PAID}),
}
# The table loads only these columns of a member, whose row also holds long texts.
MEMBER_COLUMNS = ["name", "status", "logo"]


@dataclass(frozen=True)
class FeeList:
    """Some fees with their states, and their sums."""

    # The most urgent fee comes first. The states are stored, because every filter needs them all.
    states: dict[Fee, Standing]

    def __len__(self) -> int:
        return len(self.states)

    def __iter__(self) -> Iterator[Fee]:
        return iter(self.states)

    def filter_by_state(self, name: str) -> FeeList:
        _title, wanted = FILTERS[name]
        return FeeList({fee: state for fee, state in self.states.items() if state in wanted})

    def _sum(self, part: Callable[[Fee], Decimal]) -> Decimal:
        return sum((part(fee) for fee in self), ZERO)

    @property
    def amount(self) -> Decimal:
        return self._sum(attrgetter("amount"))

    @property
    def paid(self) -> Decimal:
        """Return how much of the fees is paid, including part payments."""
        return self._sum(attrgetter("paid"))

    @property
    def left(self) -> Decimal:
        return self._sum(attrgetter("left"))

    @property
    def member_count(self) -> int:
        """Return the number of members that these fees charge something."""
        return len({fee.member_id for fee in self if fee.amount})


def year_page(fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Show the fees of the year in the query parameter `year`, and below them what is unpaid from earlier years."""
    fee_settings = FeeSettings.current()
    if fee_settings is None:
        return redirect("admin:fees-settings")
    year = _chosen_year(request)
    show = request.GET.get("show", "")
    if show not in FILTERS:
        show = ""

    states = _fee_states_up_to_year(year)
    fees = FeeList({fee: state for fee, state in states.items() if fee.year == year})
    earlier = FeeList({fee: state for fee, state in states.items() if fee.year < year})
    shown = fees.filter_by_state(show)
    page = page_of_rows(request, list(shown), key=attrgetter("pk"))
    unpaid = fees.filter_by_state("unpaid")
    overdue = fees.filter_by_state("overdue")
    debts = sum((fee.left for fee in unpaid if fee.kind == Fee.Reason.DEBT and fee.due_on is None), ZERO)
    can_remind = Standing.OVERDUE in states.values()
    has_questions = UnansweredEntry.objects.without_mistakes_or_duplicates().exists()
    counts = {
        "to_propose": members_without_yearly_fee(year).count(),
        "to_send": fees_awaiting_first_notice(year).count() if Standing.UNSENT in fees.states.values() else 0,
        "to_replace": fees_with_old_account().count(),
        "to_remind": _count_members_to_remind(year, has_questions=has_questions) if can_remind else 0,
    }
    return fee_admin.show(
        request,
        "admin/members/fee/year.html",
        _("Fees"),
        subtitle=str(year),
        year=year,
        years=[(one, year_url(one)) for one in _selectable_years(year)],
        year_url=year_url(year),
        show=show,
        filters=[(name, title, len(fees.filter_by_state(name))) for name, (title, _states) in FILTERS.items()],
        fees=fees,
        shown=shown,
        page=page,
        rows=_load_table_rows(page.rows),
        unpaid=unpaid,
        overdue=overdue,
        not_overdue=unpaid.left - overdue.left - debts,
        debts=debts,
        paid_up=fees.member_count - unpaid.member_count,
        earlier=earlier,
        earlier_rows=_load_table_rows(earlier),
        overpayments=_overpayments(),
        statement_until=fee_settings.statement_until,
        may_lack_payments=has_questions or bool(find_gaps()),
        awaits_money=any(fee.left for fee in states),
        can_remind=can_remind,
        **counts,
    )


def _count_members_to_remind(year: int, *, has_questions: bool) -> int:
    """Count the members that need a reminder. One whose payment may be among the open questions does not."""
    member_pks = set(fees_not_reminded_lately().filter(year__lte=year).order_by().values_list("member", flat=True))
    if has_questions:
        member_pks -= unanswered_credits_by_member(member_pks).keys()
    return len(member_pks)


def _chosen_year(request: HttpRequest) -> int:
    asked_for = request.GET.get("year", "")
    if asked_for in map(str, YEARS):
        return int(asked_for)
    return timezone.localdate().year


def _selectable_years(chosen: int) -> list[int]:
    """Return the years that have fees, the current one, the next one and the chosen one, newest first."""
    current = timezone.localdate().year
    with_fees = Fee.objects.order_by().values_list("year", flat=True).distinct()
    return sorted({*with_fees, current, current + 1, chosen}, reverse=True)


def _fee_states_up_to_year(year: int) -> dict[Fee, Standing]:
    """Return the year's fees and the unpaid ones of earlier years. The most urgent state comes first, then the name."""
    fees = Fee.objects.filter(Q(year=year) | Q(year__lt=year, paid__lt=F("amount")))
    states = {fee: fee.state for fee in fees.order_by("member", "year", "pk")}
    return {fee: state for standing in Standing for fee, state in states.items() if state == standing}


def _load_table_rows(fees: Iterable[Fee]) -> list[FeeRow]:
    fees = list(fees)
    prefetch_related_objects(fees, Prefetch("member", Member.objects.only(*MEMBER_COLUMNS)))
    return load_fee_rows(fees)


def _overpayments() -> list[tuple[Member, Decimal, str]]:
    """Return each member that has overpaid, with the amount and the URL of the fee that it paid last."""
    # Only a member that has paid too much for some fee can have overpaid in total, and usually there is none.
    received = Fee.objects.order_by().annotate(received=Sum("payments__amount"))
    candidates = list(received.filter(received__gt=F("amount")).values_list("member", flat=True))
    if not candidates:
        return []
    paid_fees = Fee.objects.filter(member__in=candidates, payments__amount__gt=0)
    last_paid_fees = paid_fees.order_by("member_id", "-payments__pk")
    fee_by_member = dict(last_paid_fees.distinct("member_id").values_list("member_id", "pk"))
    overpaid = {pk: -balance for pk, balance in ledger.balances(fee_by_member).items() if balance < 0}
    return [
        (member, overpaid[member.pk], reverse("admin:members_fee_overview", args=[fee_by_member[member.pk]]))
        for member in Member.objects.filter(pk__in=overpaid).only("name", "status")
    ]
