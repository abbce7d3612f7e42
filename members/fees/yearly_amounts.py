"""The yearly fee that the portal suggests for each member, and the reasons for its amount."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import ROUND_HALF_UP, Decimal

from django.db.models import Exists, Func, OuterRef, QuerySet, TextField, Value
from django.db.models.functions import Cast
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.dates import short_date
from cluster_portal.base.money import CENT, ZERO, EuroField, euros
from members.fees.classes import class_for_employee_count, depends_on_size
from members.models import Billing, Departure, Fee, FeeClass, Member, MembershipStep, YearlyFigures

MONTHS = 12


def months_to_charge(joined_on: date | None, year: int) -> int:
    """Return the number of months of the year from the month of joining, which counts in full, to December.

    A member whose day of joining is unknown is taken to have joined in an earlier year.
    """
    if joined_on is None or joined_on.year < year:
        return MONTHS
    if joined_on.year > year:
        return 0
    return MONTHS - joined_on.month + 1


def prorate_amount(amount: Decimal, months: int, of: int = MONTHS) -> Decimal:
    """Return the part of an amount that falls on some of its months, rounded to the nearest cent."""
    return (amount * months / of).quantize(CENT, ROUND_HALF_UP)


@dataclass(frozen=True)
class SuggestedFee:
    """The yearly fee that is suggested for one member, with the facts behind it."""

    member: Member
    year: int
    # This is None if no rule gives the member a class. The coordinator then chooses the amount.
    fee_class: FeeClass | None
    # The number of employees. It is None if it is unknown or has no bearing on the class.
    employees: int | None
    # Whether the class depends on a number of employees that is unknown.
    lacks_size: bool
    last_year: Decimal | None
    leaves_on: date | None

    @property
    def months_charged(self) -> int:
        return months_to_charge(self.member.joined_on, self.year)

    @property
    def amount(self) -> Decimal | None:
        if self.fee_class is None:
            return None
        return self.amount_in(self.fee_class)

    def amount_in(self, fee_class: FeeClass) -> Decimal:
        """Return the class's yearly fee, or its share for a member that joined during the year."""
        return prorate_amount(fee_class.amount, self.months_charged)

    def as_fee(self, amount: Decimal) -> Fee:
        return Fee(member=self.member, year=self.year, kind=Fee.Reason.YEARLY, amount=amount)

    @property
    def reasons(self) -> list[str]:
        """Return short phrases that explain the amount."""
        reasons = []
        if self.fee_class:
            reasons.append(str(self.fee_class))
        if self.employees is not None:
            message = ngettext("%(count)d employee", "%(count)d employees", self.employees)
            reasons.append(message % {"count": self.employees})
        if self.months_charged < MONTHS:
            message = _("joined on %(day)s: %(months)d/12 of the yearly fee")
            reasons.append(message % {"day": short_date(self.member.joined_on), "months": self.months_charged})
        if self.last_year:
            reasons.append(_("previous year: %(amount)s") % {"amount": euros(self.last_year)})
        elif self.last_year is not None:
            reasons.append(_("previous year: waived"))
        return reasons

    @property
    def amount_warnings(self) -> list[str]:
        doubts = []
        if self.lacks_size:
            doubts.append(_("Number of employees unknown"))
        elif self.fee_class is None:
            doubts.append(_("No class has been chosen"))
        if self.leaves_on:
            doubts.append(_("Leaves from %(day)s") % {"day": short_date(self.leaves_on)})
        return doubts


def members_without_yearly_fee(year: int) -> QuerySet[Member]:
    """Return the active members that have no yearly fee for the year.

    A waived fee counts as one, unless the end of an earlier membership dropped it. Members that joined after the year,
    or whose confirmed departure comes before it, owe nothing and are left out.
    """
    yearly = Fee.objects.filter(member=OuterRef("pk"), year=year, kind=Fee.Reason.YEARLY)
    has_fee = yearly.exclude(_dropped_on_leaving_filter(), amount=ZERO)
    is_gone = Departure.objects.waiting().filter(member=OuterRef("pk"), confirmed_day__lte=date(year, 1, 1))
    return Member.objects.public().exclude(joined_on__year__gt=year).filter(~Exists(has_fee), ~Exists(is_gone))


def _dropped_on_leaving_filter() -> Exists:
    """Return a filter for the fees whose new amount is zero in the `lowered_fees` of an ending."""
    fee_key = Cast(OuterRef("pk"), TextField())
    text = Func("lowered_fees", fee_key, Value("1"), function="jsonb_extract_path_text", output_field=TextField())
    steps = MembershipStep.objects.filter(member=OuterRef("member"))
    return Exists(steps.alias(new_amount=Cast(text, EuroField())).filter(new_amount=ZERO))


def suggest_yearly_fees(
    members: Sequence[Member], year: int, stated_size: int | None = None, chosen_class: FeeClass | None = None
) -> list[SuggestedFee]:
    """Return a suggested fee for each of these members, which may be unsaved. Nothing is written.

    The class is the one that was chosen for the member, or else the one for its size. The list is empty if the
    cluster has no classes. `stated_size` is the number of employees in an application, which is newer than a returning
    member's yearly figures. `chosen_class` is a choice that is not stored yet.
    """
    classes = list(FeeClass.objects.all())
    if not classes:
        return []
    size_matters = depends_on_size(classes)
    pks = [member.pk for member in members if member.pk]
    billings = Billing.objects.filter(member__in=pks).select_related("fee_class")
    chosen_classes = {billing.member_id: billing.fee_class for billing in billings}
    # In these dictionaries a member's later row replaces its earlier one.
    figures = YearlyFigures.objects.filter(member__in=pks).exclude(employees=None)
    reported_sizes = dict(figures.order_by("year").values_list("member", "employees"))
    earlier_fees = Fee.objects.filter(member__in=pks, year=year - 1, kind=Fee.Reason.YEARLY)
    earlier_amounts = dict(earlier_fees.order_by("amount").values_list("member", "amount"))
    departures = Departure.objects.waiting().filter(member__in=pks, confirmed_day__year=year)
    leaving_days = dict(departures.values_list("member", "confirmed_day"))

    suggestions = []
    for member in members:
        fee_class = chosen_class or chosen_classes.get(member.pk)
        goes_by_size = size_matters and fee_class is None
        employees = None
        if goes_by_size and stated_size is not None:
            employees = stated_size
        elif goes_by_size:
            employees = reported_sizes.get(member.pk, member.employees)
        suggestions.append(
            SuggestedFee(
                member=member,
                year=year,
                fee_class=fee_class or class_for_employee_count(employees, classes),
                employees=employees,
                lacks_size=goes_by_size and employees is None,
                last_year=earlier_amounts.get(member.pk),
                leaves_on=leaving_days.get(member.pk),
            )
        )
    return suggestions
