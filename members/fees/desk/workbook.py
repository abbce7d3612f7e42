"""The accountant's workbook: a year's fees, its payments and the members' balances, each on a sheet."""

from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from io import BytesIO
from itertools import zip_longest

from django.db.models import Q, Sum
from django.http import FileResponse, Http404, HttpRequest, HttpResponseBase
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from cluster_portal.base.concurrency import respond_503_when_busy
from cluster_portal.base.money import ZERO
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.reports.documents import formula_safe_cells
from members.export_limit import EXPORTS
from members.fees.desk.base import YEARS
from members.fees.year_balances import load_year_balances
from members.models import Billing, Fee, FeeSettings, Payment

DOWNLOADED = gettext_noop("The accountant’s workbook was downloaded.")
NUMBER_FORMATS = {Decimal: "#,##0.00", date: "yyyy-mm-dd"}
# A column is as wide as its longest value, within these numbers of characters.
COLUMN_WIDTH_MIN = 12
COLUMN_WIDTH_MAX = 50
# A sheet's rows, of which the first has the titles of the columns. Those below an empty row are not sorted or filtered.
SheetRows = list[Sequence[str | int | Decimal | date | None]]


@respond_503_when_busy
def download(fee_admin: DeskAdmin, request: HttpRequest, year: int) -> HttpResponseBase:
    """Send the year's workbook. The download is logged, because billing addresses and payers can be people's."""
    fee_settings = FeeSettings.current()
    if fee_settings is None or year not in YEARS:
        raise Http404
    with EXPORTS.occupy_slot():
        sheets = {
            _("Fees"): _fee_rows(year),
            capfirst(_("payments")): _payment_rows(year),
            _("Balances"): _balance_rows(year),
        }
        content = _build_workbook(sheets)
    fee_admin.log_change(request, fee_settings, DOWNLOADED)
    name = pgettext("file name", "fees")
    return FileResponse(BytesIO(content), as_attachment=True, filename=f"{name}-{year}.xlsx")


def _fee_rows(year: int) -> SheetRows:
    """Return the titles and a row for each fee of the year.

    What was received for a fee differs from its paid part if it was overpaid, or if an overpayment covers it.
    """
    rows: SheetRows = [
        [
            _("Legal name"),
            capfirst(_("company code")),
            capfirst(_("VAT code")),
            capfirst(_("address")),
            capfirst(_("billing email")),
            _("Fee"),
            pgettext("payment notice", "Notice"),
            _("Date of the notice"),
            capfirst(_("last day to pay")),
            _("Number of the invoice"),
            _("Amount, €"),
            _("Paid, €"),
            _("Left to pay, €"),
            _("Received for this fee, €"),
        ]
    ]
    billing_emails = dict(Billing.objects.values_list("member", "email"))
    fees = Fee.objects.filter(year=year).select_related("member").prefetch_related("notices")
    for fee in fees.annotate(received=Sum("payments__amount", default=ZERO)).order_by("member", "pk"):
        member = fee.member
        notice = fee.notice
        rows.append(
            [
                member.legal_name or member.name,
                member.company_code,
                member.vat_code,
                member.address,
                billing_emails.get(member.pk),
                fee.title,
                notice.number if notice else None,
                timezone.localdate(notice.issued_at) if notice else None,
                fee.due_on,
                fee.invoice_number,
                fee.amount,
                fee.paid,
                fee.left,
                fee.received,
            ]
        )
    return rows


def _payment_rows(year: int) -> SheetRows:
    """Return the titles and a row for each payment or reversal that belongs to the year, by its fee or by its day."""
    rows: SheetRows = [
        [
            capfirst(_("day")),
            _("Amount, €"),
            _("Legal name"),
            capfirst(_("company code")),
            _("Fee"),
            _("Year of the fee"),
            _("Number of the invoice"),
            _("How it was recorded"),
            _("Why it was undone"),
            capfirst(_("payer")),
            capfirst(_("payer’s account")),
            capfirst(_("payment reference")),
        ]
    ]
    payments = Payment.objects.filter(Q(fee__year=year) | Q(day__year=year), fee__in=Fee.objects.all())
    for payment in payments.select_related("fee__member", "bank_entry"):
        fee = payment.fee
        source = _("By hand")
        payer = ["", "", ""]
        if entry := payment.bank_entry:
            source = _("From a bank statement")
            payer = [entry.payer_name, entry.payer_iban, entry.purpose]
        rows.append(
            [
                payment.day,
                payment.amount,
                fee.member.legal_name or fee.member.name,
                fee.member.company_code,
                fee.title,
                fee.year,
                fee.invoice_number,
                source,
                capfirst(payment.cause_in_words),
                *payer,
            ]
        )
    return rows


def _balance_rows(year: int) -> SheetRows:
    """Return the titles, a row for each member's balance over the year, the totals and today's date."""
    rows: SheetRows = [
        [
            _("Legal name"),
            capfirst(_("company code")),
            _("Opening balance, €"),
            _("Charged, €"),
            _("Received, €"),
            _("Closing balance, €"),
            _("Corrections, €"),
        ]
    ]
    totals = [ZERO] * 5
    for balance in load_year_balances(year):
        member = balance.member
        amounts = [balance.opening, balance.charged, balance.received, balance.closing, balance.corrections]
        rows.append([member.legal_name or member.name, member.company_code, *amounts])
        totals = [total + amount for total, amount in zip(totals, amounts, strict=True)]
    return [*rows, [], [_("Total"), None, *totals], [_("Prepared on"), timezone.localdate()]]


def _build_workbook(sheets: dict[str, SheetRows]) -> bytes:
    """Return an Excel file with these sheets, by title. Amounts and days are values that Excel can add and sort."""
    # openpyxl is slow to import and rarely needed.
    from openpyxl import Workbook
    from openpyxl.styles import Font
    from openpyxl.utils import get_column_letter

    book = Workbook(write_only=True)
    for title, rows in sheets.items():
        sheet = book.create_sheet(title)
        sheet.freeze_panes = "A2"
        table_length = rows.index([]) if [] in rows else len(rows)
        sheet.auto_filter.ref = f"A1:{get_column_letter(len(rows[0]))}{table_length}"
        for number, column in enumerate(zip_longest(*rows), 1):
            longest = max(len(str(value)) for value in column)
            # The margin leaves room for the filter's button beside the title.
            sheet.column_dimensions[get_column_letter(number)].width = min(
                max(longest + 4, COLUMN_WIDTH_MIN), COLUMN_WIDTH_MAX
            )
        for row in rows:
            cells = formula_safe_cells(sheet, list(row))
            for cell, value in zip(cells, row, strict=True):
                cell.number_format = NUMBER_FORMATS.get(type(value), "General")
                if row is rows[0]:
                    cell.font = Font(bold=True)
            sheet.append(cells)
    file = BytesIO()
    book.save(file)
    return file.getvalue()
