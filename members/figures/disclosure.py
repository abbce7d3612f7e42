"""The one rule for whether a total may leave the desk, and the only way to read totals for use outside it."""

from collections.abc import Collection
from decimal import Decimal

from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import BooleanField, Exists, Func, OuterRef, QuerySet, TextField
from django.db.models.functions import Cast
from django.utils.translation import gettext as _

from members.figures.totals import Total
from members.models import Member, PublishedTotal, YearlyFigures

# With fewer answers in a total, or in the difference of two totals, a reader could work out a single member's figure.
FEWEST_ANSWERS = 4
# The second largest member can subtract its own figure. Only the smaller ones then hide the largest, so together they
# must come to this share of it. Statisticians call this the p% rule.
LEAST_COVER = Decimal("0.1")


def members_with_public_headcount() -> QuerySet[Member, int]:
    """Return the primary keys of the members whose page states their employees, or did so until they left."""
    return Member.objects.exclude(employees=None).order_by().values_list("pk", flat=True)


def members_keeping_figure_private(name: str, members: set[int], stating_employees: Collection[int]) -> set[int]:
    """Return the `members` that do not show this figure publicly. A reader can subtract the numbers of the others."""
    if name == "employees":
        return members.difference(stating_employees)
    return members


def members_hiding_each_other(name: str, members: set[int], stating_employees: Collection[int]) -> set[int]:
    """Return the `members` that keep this figure private, or all if none does. An answer may differ from its page."""
    return members_keeping_figure_private(name, members, stating_employees) or members


def why_withheld(total: Total, stating_employees: Collection[int]) -> str:
    """Return why the total would give a member's figure away, or "" if it may leave the desk.

    Zeros hide nothing: if three members are known not to export, the total is the exports of the fourth.
    """
    contributors = {member_pk for member_pk, value in total.values.items() if value}
    if len(contributors) < FEWEST_ANSWERS:
        return _("It needs four answers above zero.")
    hiding = members_hiding_each_other(total.name, contributors, stating_employees)
    if len(hiding) < FEWEST_ANSWERS:
        return _describe_exposed_members(hiding)
    if not _is_largest_value_concealed(_values_largest_first(total, hiding)):
        return _("One or two members now make up nearly the whole sum, which would give their figures away.")
    return ""


def _describe_exposed_members(member_pks: set[int]) -> str:
    """Name, for the desk, the few members that keep their employees private, and say what to do about them."""
    members = Member.objects.filter(pk__in=member_pks)
    message = _("It would give away the answers of these members, whose pages state no number of employees: %(names)s.")
    sentences = [message % {"names": ", ".join(member.name for member in members)}]
    if any(member.status == Member.Status.ACTIVE for member in members):
        sentences.append(_("Ask them to add it there."))
    if any(member.status != Member.Status.ACTIVE for member in members):
        sentences.append(_("A former or suspended member has no public page, so clear its number in the table."))
    return " ".join(sentences)


def exposes_late_answer(total: Total, previous: PublishedTotal, stating_employees: Collection[int]) -> bool:
    """Return whether the difference from the `previous` total is little more than one or two new answers."""
    late = set(total.values) - previous.contributing_member_pks
    late_values = _values_largest_first(total, members_hiding_each_other(total.name, late, stating_employees))
    if not late_values or round_to_two_significant_digits(total.value) == previous.rounded:
        return False
    # Corrections of earlier answers hide a late one only by as much as they move the total. So does the
    # rounding of the previous total, which no reader can undo.
    moved_by_others = total.value - sum(total.values[member_pk] for member_pk in late) - previous.rounded
    return not _is_largest_value_concealed(late_values, other_cover=abs(moved_by_others))


def _values_largest_first(total: Total, members: set[int]) -> list[int | Decimal]:
    return sorted((total.values[member_pk] for member_pk in members), reverse=True)


def _is_largest_value_concealed(values: list[int | Decimal], other_cover: int | Decimal = 0) -> bool:
    """Apply the rule of `LEAST_COVER` to values that are sorted from the largest."""
    return sum(values[2:]) + other_cover >= values[0] * LEAST_COVER


def round_to_two_significant_digits(value: int | Decimal) -> Decimal:
    exact = Decimal(value)
    return round(exact, 1 - exact.adjusted()).quantize(Decimal("0.01"))


def published_totals(year: int) -> list[PublishedTotal]:
    """Return the year's totals that are shown outside the desk, with one query that reads no answer."""
    published = PublishedTotal.objects.filter(year=year, is_withdrawn=False)
    return _totals_safe_to_show(published.exclude(counts_removed_record()))


def standing_totals(year: int) -> list[PublishedTotal]:
    """Return the year's published totals for the desk, including the miscounted ones that await their correction."""
    return _totals_safe_to_show(PublishedTotal.objects.filter(year=year, is_withdrawn=False))


def withdrawn_totals(year: int) -> list[PublishedTotal]:
    """Return the year's withdrawn totals that could be shown again, which excludes those known to be wrong."""
    withdrawn = PublishedTotal.objects.filter(year=year, is_withdrawn=True, is_correction=False)
    return _totals_safe_to_show(withdrawn.exclude(counts_removed_record()))


def counts_removed_record() -> Exists:
    """Return the condition that a stored total includes the answer of a duplicate or of a record entered by mistake.

    A merge leaves the duplicate's key in a total only if the remaining member is in it too.
    """
    is_counted = Func(
        OuterRef("checksums"), Cast("pk", TextField()), function="jsonb_exists", output_field=BooleanField()
    )
    return Exists(Member.with_mistakes.filter(is_counted, status__in=[Member.Status.MERGED, Member.Status.MISTAKE]))


def miscounted_totals() -> QuerySet[PublishedTotal]:
    return PublishedTotal.objects.filter(counts_removed_record(), is_withdrawn=False)


def totals_to_correct() -> list[PublishedTotal]:
    """Return the totals that would be shown outside the desk if they were not miscounted."""
    return _totals_safe_to_show(miscounted_totals())


def _totals_safe_to_show(stored: QuerySet[PublishedTotal]) -> list[PublishedTotal]:
    """Leave a total out while subtracting the numbers on today's public pages would expose a private answer."""
    stating = members_with_public_headcount()
    stating_now = stating.filter(status=Member.Status.ACTIVE)
    shown: list[PublishedTotal] = []
    for total in stored.annotate(stating=ArraySubquery(stating), stating_now=ArraySubquery(stating_now)):
        private = members_keeping_figure_private(total.name, total.contributing_member_pks, total.stating)
        unknown = members_keeping_figure_private(total.name, total.contributing_member_pks, total.stating_now)
        if not private or len(unknown) >= FEWEST_ANSWERS:
            shown.append(total)
    return sorted(shown, key=lambda total: YearlyFigures.FIELDS.index(total.name))
