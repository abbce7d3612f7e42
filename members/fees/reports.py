"""The yearly report's chapter on fees. It has only sums, and never says who owes or how many do."""

from decimal import Decimal
from typing import NamedTuple

from django.db.models import F, Q, Sum
from django.utils.translation import gettext as _

from cluster_portal.base.money import ZERO, euros
from cluster_portal.desk.permissions import Account
from cluster_portal.reports.parts import Chapter, ChapterPart, Listing, Prose, fill_in_todays_date
from cluster_portal.reports.tables import ReportRow
from members.fees.permissions import sees_fees
from members.models import Fee
from members.models.fees import NOT_SENT

LEFT = F("amount") - F("paid")


class FeeSums(NamedTuple):
    """The sums of one year's yearly and entry fees. `unsent` is the part of `owed` that has had no notice."""

    charged: Decimal
    entry: Decimal
    received: Decimal
    owed: Decimal
    unsent: Decimal


def chapter(year: int, reader: Account) -> Chapter | None:
    """Return the sums of the year's fees beside the previous year's, and what is left of earlier debts."""
    if not sees_fees(reader):
        return None
    parts: list[ChapterPart] = []
    sums = _sums_by_year(year)
    if year in sums:
        parts.append(_yearly_sums_table(sums))
        if unsent := sums[year].unsent:
            sentence = _("Of what is still owed for %(year)s, no notice has been sent yet for %(amount)s.")
            parts.append(Prose(sentence % {"year": year, "amount": euros(unsent)}))
    if debts := _earlier_debts(year):
        sentence = _("All earlier debts together come to %(amount)s.")
        parts.append(Prose(sentence % {"amount": euros(debts)}))
    if not parts:
        return None
    note = _("The sums are as of %(day)s. A payment counts in the year of the fee that it covers.")
    return Chapter(_("Fees"), parts, [fill_in_todays_date(note)])


def _sums_by_year(year: int) -> dict[int, FeeSums]:
    """Return the sums for this year and the previous one, newest first. A year without fees is left out."""
    fees = Fee.objects.filter(year__in=[year, year - 1], amount__gt=0).exclude(kind=Fee.Reason.DEBT)
    rows = (
        fees.values("year")
        .order_by("-year")
        .annotate(
            charged=Sum("amount"),
            entry=Sum("amount", filter=Q(kind=Fee.Reason.ENTRY), default=ZERO),
            received=Sum("paid"),
            owed=Sum(LEFT),
            unsent=Sum(LEFT, filter=NOT_SENT, default=ZERO),
        )
    )
    return {fee_year: FeeSums(*sums) for fee_year, *sums in rows.values_list("year", *FeeSums._fields)}


def _yearly_sums_table(sums: dict[int, FeeSums]) -> Listing:
    columns = sums.values()
    rows = [ReportRow(_("Charged"), [column.charged for column in columns])]
    if any(column.entry for column in columns):
        rows.append(ReportRow(_("of which entry fees"), [column.entry for column in columns], is_detail=True))
    rows.append(ReportRow(_("Received so far"), [column.received for column in columns]))
    rows.append(ReportRow(_("Still owed"), [column.owed for column in columns]))
    return Listing(_("Fees"), _("Fees for the year"), [str(year) for year in sums], rows)


def _earlier_debts(year: int) -> Decimal:
    """Return what is left of earlier years' fees, and of the debts from before the portal kept the fees."""
    earlier = Fee.objects.filter(Q(year__lt=year) | Q(year=year, kind=Fee.Reason.DEBT))
    return earlier.aggregate(left=Sum(LEFT, default=ZERO))["left"]
