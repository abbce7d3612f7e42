"""The classes of fee: which one applies to a member, and how they are described to people."""

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal

from django.db.models import QuerySet, Subquery
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.money import euros
from members.models import Billing, FeeClass, FeeSettings, Member

EXAMPLE_ENTRY_FEE = Decimal(150)


@dataclass(frozen=True)
class DescribedClass:
    """A class as people read it. `employees` is its range in words, or empty if the class does not depend on size."""

    fee_class: FeeClass
    employees: str

    @property
    def name(self) -> str:
        return str(self.fee_class)

    @property
    def amount(self) -> Decimal:
        """Return the yearly fee."""
        return self.fee_class.amount

    def __str__(self) -> str:
        """Return the name with the range, as in "Small (10–49 employees)"."""
        if self.employees:
            return f"{self.name} ({self.employees})"
        return self.name


def classes_with_employee_ranges() -> list[DescribedClass]:
    """Return all classes: first those by size, from the smallest, and then those that are chosen by hand."""
    return _add_employee_ranges(list(FeeClass.objects.all()))


def class_choices() -> list[tuple[int, str]]:
    """Return the classes with their amounts, as a form offers them. A single class leaves nothing to choose."""
    classes = classes_with_employee_ranges()
    if len(classes) < 2:
        return []
    return [(one.fee_class.pk, f"{one} – {euros(one.amount)}") for one in classes]


def _add_employee_ranges(classes: Sequence[FeeClass]) -> list[DescribedClass]:
    """Give each of all the classes its range of employees, which ends where the next class begins."""
    limits = [fee_class.from_employees for fee_class in classes if fee_class.from_employees is not None]
    return [
        DescribedClass(fee_class, _describe_employee_range(fee_class.from_employees, limits)) for fee_class in classes
    ]


@dataclass(frozen=True)
class PublicFees:
    """What the public pages say that membership costs."""

    classes: list[DescribedClass]
    entry_fee: Decimal

    @property
    def has_example_entry_fee(self) -> bool:
        """Return whether the entry fee has the amount with which a demo begins."""
        return self.entry_fee == EXAMPLE_ENTRY_FEE


def public_fees() -> PublicFees | None:
    """Return the classes and the entry fee, or None if the cluster charges no fees."""
    # The entry fee is read with the classes, which saves the home page a query.
    entry_fee = Subquery(FeeSettings.objects.values("entry_fee"))
    classes = list(FeeClass.objects.annotate(entry_fee=entry_fee).filter(entry_fee__isnull=False))
    if not classes:
        return None
    return PublicFees(_add_employee_ranges(classes), classes[0].entry_fee)


def _describe_employee_range(first: int | None, limits: Sequence[int]) -> str:
    """Describe the numbers of employees from `first` up to the next of the `limits`."""
    if first is None:
        return ""
    last = min((limit - 1 for limit in limits if limit > first), default=None)
    if last is None and first <= 1:
        return ""
    if last is None:
        return _("%(first)d or more employees") % {"first": first}
    if first == last:
        return ngettext("%(number)d employee", "%(number)d employees", first) % {"number": first}
    if first == 0:
        return ngettext("up to %(last)d employee", "up to %(last)d employees", last) % {"last": last}
    message = ngettext("%(first)d–%(last)d employee", "%(first)d–%(last)d employees", last)
    return message % {"first": first, "last": last}


def depends_on_size(classes: Sequence[FeeClass]) -> bool:
    """Return whether the number of employees decides between these classes."""
    return len(classes) > 1 and any(fee_class.from_employees is not None for fee_class in classes)


def class_for_employee_count(employees: int | None, classes: Sequence[FeeClass]) -> FeeClass | None:
    """Return the class of a member with this many employees, or None if the coordinator must choose it.

    The only class of a cluster applies to every member, even if its number of employees is unknown.
    """
    if len(classes) == 1:
        return classes[0]
    if employees is None:
        return None
    reached = {
        fee_class.from_employees: fee_class
        for fee_class in classes
        if fee_class.from_employees is not None and fee_class.from_employees <= employees
    }
    if not reached:
        return None
    return reached[max(reached)]


def store_class_unless_by_size(member: Member, fee_class: FeeClass) -> None:
    """Keep for later years the class that was chosen for a member which had none.

    A class by size is not kept, because it would override the member's number of employees once that is known.
    """
    if fee_class.from_employees is None:
        Billing.objects.update_or_create(member=member, defaults={"fee_class": fee_class})


def classes_without_english() -> QuerySet[FeeClass]:
    return FeeClass.objects.filter(name_en="").exclude(name_lt="")
