"""The workbook of members for a funder. It leaves the desk, so it has published totals and no member's own figures."""

from collections import Counter

from django.utils.formats import date_format
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import render_workbook
from cluster_portal.reports.parts import Listing
from cluster_portal.reports.tables import ReportRow, Value
from members.figures.disclosure import published_totals
from members.figures.totals import figure_label
from members.figures.years import details_by_member, start_of_membership, undated_caveat, year_end_or_today
from members.models import Kind, Member, YearlyFigures


def render_funder_workbook(year: int, projects: Counter[int]) -> tuple[bytes, int]:
    """Return the file and the number of members in it. `projects` counts by the member's primary key."""
    rows = _member_rows(year, projects)
    labels = [_("company code"), _("type of organisation"), _("municipality"), _("Member since")]
    labels += [_("Full years of membership"), *map(figure_label, YearlyFigures.DETAILS)]
    labels.append(_("Projects in %(year)s") % {"year": year})
    columns = [str(capfirst(label)) for label in labels]
    listing = Listing(_("Members"), _("Member"), columns, [*rows, *_total_rows(year)], has_words=True)
    heading = _("List of members on %(day)s") % {"day": date_format(year_end_or_today(year))}
    note = _("The size and the activity code are the last ones stated for this year or an earlier one.")
    note = " ".join([note, *describe_gaps(year)])
    return render_workbook([listing], note, top_lines=[identity().name, heading]), len(rows)


def describe_gaps(year: int) -> list[str]:
    """Return sentences on what the workbook lacks. It has the same members as the report and the official list."""
    sentences = []
    if caveat := undated_caveat(year):
        sentences.append(caveat)
    if not published_totals(year):
        sentences.append(_("No totals have been published for %(year)s.") % {"year": year})
    return sentences


def _member_rows(year: int, projects: Counter[int]) -> list[ReportRow]:
    day = year_end_or_today(year)
    details = details_by_member(YearlyFigures.objects.filter(year__lte=year))
    sizes = {size.value: str(size.label) for size in YearlyFigures.Size}
    rows = []
    for member in Member.objects.on(day).select_related("municipality").prefetch_related("steps"):
        years = None
        if since := start_of_membership(member, day):
            years = day.year - since.year - ((day.month, day.day) < (since.month, since.day))
        size = ""
        if member.kind == Kind.COMPANY:
            size = sizes.get(details[member.pk].get("size_class", ""), "")
        values: list[Value] = [member.company_code, member.get_kind_display(), str(member.municipality or "")]
        values += [since, years, size, details[member.pk].get("activity_code", ""), projects[member.pk]]
        rows.append(ReportRow(member.legal_name or member.name, values))
    return rows


def _total_rows(year: int) -> list[ReportRow]:
    rows = [ReportRow(figure_label(total.name), [total.value, total.answers]) for total in published_totals(year)]
    if not rows:
        return []
    # The empty row keeps the totals out of a spreadsheet's sorting and filters.
    heading = ReportRow(_("Members’ figures in total"), [_("Rounded total"), str(capfirst(_("members that answered")))])
    return [ReportRow("", []), heading, *rows]
