"""The yearly report's chapter with the members' totals. The report leaves the desk, so only published ones appear."""

from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.money import format_amount
from cluster_portal.desk.permissions import Account
from cluster_portal.reports.parts import Chapter, ChapterPart, Listing, Prose
from cluster_portal.reports.tables import ReportRow, Value
from members.figures.disclosure import published_totals
from members.figures.stated_employees import sum_stated_employees
from members.figures.totals import figure_label
from members.figures.years import details_by_member, year_end_or_today
from members.models import Kind, Member, PublishedTotal, YearlyFigures


def sme_count_rows(year: int) -> list[ReportRow]:
    companies = Member.objects.on(year_end_or_today(year)).filter(kind=Kind.COMPANY).values("pk")
    details = details_by_member(YearlyFigures.objects.filter(year__lte=year, member__in=companies))
    sizes = [size for stated in details.values() if (size := stated.get("size_class"))]
    if not sizes:
        return []
    caveat = _("Member companies whose size is known in %(year)s: %(known)s of %(count)s.")
    caveat %= {"year": year, "known": len(sizes), "count": companies.count()}
    count = len(sizes) - sizes.count(YearlyFigures.Size.LARGE)
    return [ReportRow(_("Small and medium-sized enterprises (SMEs)"), [count], is_at_year_end=True, caveat=caveat)]


def chapter(year: int, reader: Account) -> Chapter | None:
    """Return the year's totals beside the previous year's.

    Members learn their figures months after a year has ended. Until then, the chapter shows the previous year's.
    """
    title = _("Members’ figures in total")
    parts: list[ChapterPart] = []
    shown_year = year
    totals = published_totals(year)
    if not totals:
        shown_year = year - 1
        totals = published_totals(shown_year)
        sentence = _("There are no totals for %(year)s yet, so these are for %(earlier)s.")
        parts.append(Prose(sentence % {"year": year, "earlier": shown_year}))
    public_sum = None
    if not any(total.name == "employees" for total in totals):
        public_sum = describe_stated_employees(year)
    if not totals:
        return Chapter(title, [public_sum]) if public_sum else None

    earlier = {total.name: total for total in published_totals(shown_year - 1)}
    compared = [total for total in totals if total.name in earlier]
    columns = [str(shown_year)]
    if compared:
        columns.append(str(shown_year - 1))
    rows = []
    for total in totals:
        rows += _total_and_answer_count_rows(total, earlier.get(total.name), has_two_years=bool(compared))
    parts.append(Listing(title, _("Indicator"), columns, rows))

    if any(total.checksums.keys() != earlier[total.name].checksums.keys() for total in compared):
        warning = _("The members that answered differ between the two years, so the totals are not comparable.")
        parts.append(Prose(warning))
    if public_sum:
        parts.append(public_sum)
    note = _("The figures come from the members. Totals are rounded, and each comes from at least four.")
    return Chapter(title, parts, [note])


def describe_stated_employees(year: int) -> Prose | None:
    """Add up the employees of the year's members. The numbers are today's, so earlier years than the last get none."""
    if year < timezone.localdate().year - 1:
        return None
    numbers = [member.employees for member in Member.objects.on(year_end_or_today(year)).only("employees")]
    stated = sum_stated_employees(numbers)
    if stated is None:
        return None
    sentence = _("Employees, as stated on the members’ public pages: %(total)s.")
    source = _(
        "These are not the members’ answers for %(year)s, and may be out of date."
        " Members whose page states a number: %(given_by)s of %(members)s."
    )
    source %= {"year": year, "given_by": stated.given_by, "members": len(numbers)}
    return Prose(sentence % {"total": format_amount(stated.total)}, line=source)


def _total_and_answer_count_rows(
    total: PublishedTotal, earlier: PublishedTotal | None, *, has_two_years: bool
) -> list[ReportRow]:
    values: list[Value] = [total.value]
    answers: list[Value] = [total.answers]
    if earlier:
        values.append(earlier.value)
        answers.append(earlier.answers)
    elif has_two_years:
        values.append(None)
        answers.append("")
    return [ReportRow(figure_label(total.name), values), ReportRow(_("members that answered"), answers, is_detail=True)]
