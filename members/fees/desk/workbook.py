"""The accountant's workbook: a year's fees, its payments and the members' balances, each on a sheet."""

from collections.abc import Sequence

from django.db.models import Q, Sum
from django.http import Http404, HttpRequest, HttpResponseBase
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from cluster_portal.base.concurrency import respond_503_when_busy
from cluster_portal.base.money import ZERO
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.reports.workbooks import SheetRows, build_workbook
from members.export_limit import EXPORTS
from members.fees.desk.base import YEARS
from members.fees.year_balances import load_year_balances
from members.models import Billing, Fee, FeeSettings, Payment

DOWNLOADED = gettext_noop("The accountant’s workbook was downloaded.")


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
        content = build_workbook(sheets, with_filters=True)
    fee_admin.log_change(request, fee_settings, DOWNLOADED)
    name = pgettext("file name", "fees")
    return download_response(content, f"{name}-{year}.xlsx")


def _fee_rows(year: int) -> SheetRows:
    """Return the titles and a row for each fee of the year.

    What was received for a fee differs from its paid part if it was overpaid, or if an overpayment covers it.
    """
    rows: list[Sequence[object]] = [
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
    rows: list[Sequence[object]] = [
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
    rows: list[Sequence[object]] = [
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
