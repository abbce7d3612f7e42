"""A fee's overview at the desk: how it stands, its payments and notices, and its history."""

from decimal import Decimal

from django.db.models import F, Sum
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from cluster_portal.base.money import ZERO
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.navigation import Link
from cluster_portal.desk.timeline import Timeline
from members.fees import ledger, refunds
from members.fees.desk.base import row_url
from members.fees.desk.log import fee_timeline_entries
from members.fees.desk.rows import load_fee_rows
from members.fees.mail.recipients import payer_of
from members.fees.notices import describe_why_fee_on_hold
from members.fees.statements.questions import open_question_warnings
from members.fees.yearly_amounts import suggest_yearly_fees
from members.models import Fee, FeeClass, Payment, ReplacedPayment


def fee_overview(request: HttpRequest, fee_admin: DeskAdmin, fee: Fee) -> HttpResponse:
    (row,) = load_fee_rows(Fee.objects.filter(pk=fee.pk).select_related("member"))
    standing = Payment.objects.without_cancelled_refunds().filter(fee=fee)
    payments = list(standing.select_related("bank_entry").prefetch_related("reversals").order_by("-pk"))
    received = sum((payment.amount for payment in payments), ZERO)
    replacements = ReplacedPayment.objects.filter(payment__fee=fee)
    context = {
        "row": row,
        "fee": row.fee,
        "member": row.fee.member,
        "warnings": open_question_warnings(fee.member_id),
        "why_on_hold": describe_why_fee_on_hold(fee),
        "payments": payments,
        "refunded_credits": refunds.refunded_credits().filter(pk__in=replacements.values("bank_entry")),
        "notices": list(reversed(row.notices)),
        "recipients": payer_of(fee.member_id).recipients,
        "from_overpayment": max(fee.paid - received, ZERO),
        "timeline": Timeline(request, fee, fee_timeline_entries(fee)),
        "back_link": Link(_("Fees for %(year)s") % {"year": fee.year}, row_url(fee)),
    }
    if fee.kind == Fee.Reason.YEARLY and FeeClass.objects.count() > 1:
        context["suggested"] = suggest_yearly_fees([row.fee.member], fee.year)[0]
    if received > fee.amount:
        context |= {
            "surplus": received - fee.amount,
            "covered": _covered_by_overpayments(fee.member_id),
            "unspent": max(-ledger.balance(row.fee.member), ZERO),
        }
    return fee_admin.show(request, "admin/members/fee/overview.html", fee.title, **context)


def _covered_by_overpayments(member_pk: int) -> list[tuple[Fee, Decimal]]:
    """Return the member's fees that its overpayments cover, each with the covered amount."""
    fees = Fee.objects.filter(member=member_pk).annotate(covered=F("paid") - Sum("payments__amount", default=ZERO))
    return [(fee, fee.covered) for fee in fees.filter(covered__gt=0).order_by("year", "pk")]
