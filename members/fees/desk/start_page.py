"""What the fees add to the desk's start page (a figure and to-do items) and to its search."""

import re
from datetime import date
from decimal import Decimal

from django.db.models import Count, DateField, Exists, F, Q, QuerySet, Subquery, Sum, TextField, Value
from django.db.models.functions import Concat
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext, ngettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.money import ZERO, euros
from cluster_portal.country.lt.word_forms import search_filter
from cluster_portal.desk.figures import Figure
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source, Urgency, join_with_dots
from cluster_portal.desk.start_page import FigureSource, Item
from cluster_portal.identity.start_page import fee_is_stated_condition
from members.fees.classes import classes_without_english
from members.fees.collectable import fees_with_old_account, notices_with_old_account
from members.fees.notices import fees_awaiting_first_notice
from members.fees.reminders import fees_not_reminded_lately, sums_to_remind_of
from members.fees.yearly_amounts import members_without_yearly_fee
from members.models import Billing, Fee, FeeClassEvent, FeeSettings, FeeSettingsEvent, Member, PaymentNotice
from members.models.fees import NOT_SENT, NOTICE_PREFIX, overdue_filter

FEE_PAGE = "admin:members_fee_overview"
LEFT = F("amount") - F("paid")
NOTICE_NUMBER = re.compile(rf"(?:{NOTICE_PREFIX}\W*)?([0-9]{{4}})\W*([0-9]{{1,6}})", re.IGNORECASE)


def _unpaid_fees_figure() -> Figure | None:
    """Add up what is left to pay of all years' fees, and say what is overdue and what has had no notice."""
    debts = Sum(LEFT, filter=Q(kind=Fee.Reason.DEBT, due_on=None))
    unsent = Sum(LEFT, filter=NOT_SENT & ~Q(kind=Fee.Reason.DEBT))
    fees = Fee.objects.unpaid().aggregate(
        left=Sum(LEFT), debts=debts, unsent=unsent, count=Count("pk"), overdue=Count("pk", filter=overdue_filter())
    )
    if not fees["count"]:
        return None
    line = gettext("None is overdue")
    if fees["overdue"]:
        line = format_html('<span class="late">{}</span>', gettext("%(overdue)d of %(count)d overdue") % fees)
    elif fees["debts"]:
        line = gettext("Earlier debts: %(amount)s") % {"amount": euros(fees["debts"])}
    if fees["unsent"]:
        line = format_html("{} · {}", line, gettext("No notice yet for %(amount)s") % {"amount": euros(fees["unsent"])})
    url = reverse("admin:fees", query={"show": "unpaid"})
    return Figure(label=gettext("Unpaid fees"), number=euros(fees["left"]), url=url, line=line)


def _settings_if_a_member_may_lack_its_fee() -> QuerySet[FeeSettings]:
    """Return the settings if an active member is charged nothing this year, with a query that is quick to build."""
    charged = Fee._base_manager.filter(year=timezone.localdate().year, kind=Fee.Reason.YEARLY, amount__gt=0)
    return FeeSettings.objects.filter(Exists(Member.objects.public().exclude(pk__in=charged.values("member"))))


def _settings_if_members_to_charge() -> QuerySet[FeeSettings]:
    """Return the settings, annotated with the current year, if any member still needs its fee for that year."""
    year = timezone.localdate().year
    waiting = FeeSettings.objects.filter(Exists(members_without_yearly_fee(year)))
    return waiting.annotate(year=Value(year), since=Value(date(year, 1, 1), DateField()))


def _settings_if_notices_name_old_account() -> QuerySet[FeeSettings]:
    """Return the settings, annotated with the current year and the time of their last change."""
    changed_at = Subquery(FeeSettingsEvent.objects.order_by("-pk").values("pgh_created_at")[:1])
    waiting = FeeSettings.objects.filter(Exists(fees_with_old_account()))
    return waiting.annotate(year=Value(timezone.localdate().year), since=changed_at)


def _newest_unsent_fee_per_year() -> QuerySet[Fee]:
    """Return one fee without a notice for each year that has any, because one step sends all notices of a year."""
    newest = fees_awaiting_first_notice().order_by("year", "-created_at").distinct("year")
    return Fee._base_manager.filter(pk__in=newest.values("pk"))


def _newest_fee_needing_reminder() -> QuerySet[Fee]:
    """Return the newest fee that calls for a reminder, because the step of its year also covers the earlier years."""
    newest = fees_not_reminded_lately().order_by("-year", "-due_on")[:1]
    return Fee._base_manager.filter(pk__in=newest.values("pk"))


def _unsent_fee_totals_per_member(year: int) -> list[Decimal]:
    """Return for each member what is left to pay of the year's fees that have no notice."""
    return [member["owed"] for member in fees_awaiting_first_notice(year).values("member").annotate(owed=Sum(LEFT))]


def _describe_member_count_and_total(sums: list[Decimal]) -> str:
    """Say how many members owe these sums, one each, and how much that is in all."""
    members = ngettext("%(count)s member", "%(count)s members", len(sums)) % {"count": len(sums)}
    return join_with_dots(members, euros(sum(sums, ZERO)))


FIGURES = [FigureSource(_unpaid_fees_figure, DeskArea.FEES)]
WAITING = [
    Source(
        name="notices-to-replace",
        title=_("Send notices with the new bank details"),
        records=lambda person: _settings_if_notices_name_old_account(),
        only_if=notices_with_old_account,
        page="admin:fees-new-notices",
        key="year",
        label="year",
        moment="since",
        row_title=_("Send notices with the new bank details"),
        describe=lambda row: gettext("Unpaid notices still name the old ones."),
        icon="euro",
        button=pgettext_lazy("to do", "Send…"),
        area=DeskArea.FEES,
    ),
    Source(
        name="fees-to-propose",
        title=_("Calculate the fees"),
        records=lambda person: _settings_if_members_to_charge(),
        only_if=_settings_if_a_member_may_lack_its_fee,
        page="admin:fees-propose",
        key="year",
        label="year",
        moment="since",
        row_title=_("Calculate the fees for %(name)s"),
        describe=lambda row: gettext("You can check and change each amount before any notice is sent."),
        icon="euro",
        button=pgettext_lazy("to do", "Calculate…"),
        area=DeskArea.FEES,
    ),
    Source(
        name="fees-to-send",
        title=_("Send the payment notices"),
        records=lambda person: _newest_unsent_fee_per_year(),
        only_if=Fee.objects.unsent,
        page="admin:fees-notices",
        key="year",
        label="year",
        row_title=_("Send the payment notices for %(name)s"),
        describe=lambda row: _describe_member_count_and_total(_unsent_fee_totals_per_member(int(row.key))),
        icon="euro",
        button=pgettext_lazy("to do", "Send…"),
        area=DeskArea.FEES,
    ),
    Source(
        name="fees-to-remind",
        title=_("Remind members of overdue fees"),
        records=lambda person: _newest_fee_needing_reminder(),
        only_if=Fee.objects.overdue,
        page="admin:fees-remind",
        key="year",
        label="year",
        moment="due_on",
        row_title=_("Remind members of overdue fees"),
        describe=lambda row: _describe_member_count_and_total(sums_to_remind_of()),
        icon="euro",
        button=pgettext_lazy("to do", "Remind…"),
        area=DeskArea.FEES,
    ),
    Source(
        name="fees-of-former-members",
        title=_("Collect or waive the fees of former members"),
        records=lambda person: Fee.objects.unpaid().filter(member__status=Member.Status.FORMER),
        page=FEE_PAGE,
        label=Concat("member__name", Value(" ("), "year", Value(")"), output_field=TextField()),
        row_title=_("Collect or waive the fee of %(name)s"),
        describe=lambda row: join_with_dots(Fee(**row.details).title, _("Former member")),
        details={"kind": "kind", "year": "year"},
        icon="euro",
        urgency=Urgency.HOUSEKEEPING,
    ),
    Source(
        name="fee-classes-without-english",
        title=_("Translate the names of the classes of fee"),
        records=lambda person: classes_without_english(),
        # A class has no page of its own, so this only says who sees the item.
        page=FEE_PAGE,
        label="name_lt",
        moment=Subquery(FeeClassEvent.objects.order_by("-pk").values("pgh_created_at")[:1]),
        row_title=_("Translate “%(name)s”"),
        hint=_("English pages show the Lithuanian text until there is one"),
        icon="languages",
        urgency=Urgency.HOUSEKEEPING,
        button=pgettext_lazy("to do", "Translate"),
        whole_list="admin:fees-settings",
        is_done_together=True,
        step=pgettext_lazy("to do", "Translate"),
    ),
]


def search_notices(text: str) -> QuerySet[PaymentNotice]:
    """Find the notice with this number, which may be typed without its letters, hyphens and leading zeros."""
    number = NOTICE_NUMBER.fullmatch(text)
    if number is None:
        return PaymentNotice.objects.none()
    return PaymentNotice.objects.filter(year=number[1], sequence=number[2], fee__in=Fee.objects.all())


def _search_billing_emails(text: str) -> QuerySet[Billing]:
    shown = Billing.objects.filter(Exists(FeeSettings.objects.all()), member__in=Member.objects.unmerged())
    return shown.filter(search_filter(text, "email"))


SEARCHED = [
    Source(
        name="payment-notices",
        title=_("Payment notices"),
        records=search_notices,
        page=FEE_PAGE,
        key="fee",
        label="fee__member__name",
        moment="issued_at",
        describe=lambda row: PaymentNotice(**row.details).number,
        details={"year": "year", "sequence": "sequence"},
        icon="euro",
    ),
    Source(
        name="invoices",
        title=_("The accountant’s invoices"),
        records=lambda text: Fee.objects.filter(invoice_number__icontains=text),
        page=FEE_PAGE,
        label="member__name",
        describe=lambda row: row.details["number"],
        details={"number": "invoice_number"},
        icon="euro",
    ),
    Source(
        name="billing-emails",
        title=_("Billing details"),
        records=_search_billing_emails,
        page="admin:fees-billing",
        area=DeskArea.FEES,
        key="member",
        label="member__name",
        moment="member__created_at",
        describe=lambda row: row.details["email"],
        details={"email": "email"},
        icon="euro",
    ),
]


SET_THE_FEE = Item(
    title=_("Set the membership fee"),
    why=_("If membership is free, say so in the terms of membership instead."),
    is_done=fee_is_stated_condition,
    page="admin:fees-settings",
    area=DeskArea.FEES,
)
