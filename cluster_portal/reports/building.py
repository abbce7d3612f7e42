"""Putting the yearly report together from what the apps have registered."""

from collections.abc import Callable
from dataclasses import replace

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.desk.permissions import Account
from cluster_portal.reports.coverage import Coverage
from cluster_portal.reports.models import ReportIntroduction
from cluster_portal.reports.parts import (
    BarChart,
    Chapter,
    ChapterPart,
    KeyFigure,
    Listing,
    Report,
    fill_in_todays_date,
    format_value,
)
from cluster_portal.reports.permissions import cluster_existed_in
from cluster_portal.reports.tables import ReportRow, summary_figure_rows

# Each function returns a chapter of the yearly report for a year and a reader, or None if it has nothing to say.
CHAPTERS: list[Callable[[int, Account], Chapter | None]] = []
KEY_FIGURES_SHOWN = 4


def yearly_report(year: int, reader: Account) -> Report:
    """Return the year's report with the chapters that the reader may see."""
    chapters = []
    key_figures = []
    caveat = ""
    if cluster_existed_in(year):
        comparison = FigureComparison(year)
        key_figures = comparison.key_figures()
        if recorded_since := comparison.recorded_since():
            caveat = _("The portal has kept full records since %(day)s. Figures for earlier times may be incomplete.")
            caveat %= {"day": date_format(comparison.began)}
        caveat = " ".join([caveat, *comparison.shared_caveats()]).strip()
        for write in CHAPTERS:
            if chapter := write(year, reader):
                parts = [_without_caveat(part, recorded_since) for part in chapter.parts]
                chapters.append(replace(chapter, parts=parts))
        if chapter := comparison.all_figures_chapter():
            chapters.append(chapter)

    status = _("Prepared on %(day)s.")
    if year == timezone.localdate().year:
        status = _("The year is not over: these are the figures as of %(day)s.")
    return Report(
        title=_("The cluster in %(year)s") % {"year": year},
        status=fill_in_todays_date(status),
        chapters=chapters,
        key_figures=key_figures,
        introduction=ReportIntroduction.objects.filter(year=year).exclude(text_lt="", text_en="").first(),
        caveat=caveat,
    )


def _without_caveat(part: ChapterPart, caveat: str) -> ChapterPart:
    """Return the part without a caveat that the top of the report already gives."""
    if isinstance(part, BarChart) and part.caveat == caveat:
        return replace(part, caveat="")
    return part


class FigureComparison:
    """The figures of a year beside those of the previous year."""

    def __init__(self, year: int) -> None:
        """Count both years. A zero from before the portal kept records means only that nothing was entered."""
        self.year = year
        self.coverage = Coverage()
        self.began = self.coverage.began
        earlier_rows = []
        if cluster_existed_in(year - 1):
            earlier_rows = [row for row in summary_figure_rows(year - 1) if row.values[0] is not None]
        if year - 1 <= self.began.year:
            earlier_rows = [row for row in earlier_rows if row.values[0]]
        # These are the previous year's rows that are on record, by label.
        self.earlier = {row.label: row for row in earlier_rows}
        self.rows = [row for row in summary_figure_rows(year) if row.values[0] != 0 or self._fell_to_zero(row)]
        self.earliest_year = year - 1 if any(row.label in self.earlier for row in self.rows) else year

    def _fell_to_zero(self, row: ReportRow) -> bool:
        """Return whether a row's zero is worth showing, because it is certain and the previous year had more."""
        earlier = self.earlier.get(row.label)
        return self.year >= self.began.year and earlier is not None and earlier.values[0] != 0

    def _caveat(self, row: ReportRow) -> str:
        """Return the words that say what this year's figure and the last one's lack."""
        caveats = []
        for year, figure in ((self.year, row), (self.year - 1, self.earlier.get(row.label))):
            if figure is None:
                continue
            caveats.append(figure.caveat)
            if figure.shared_caveat:
                caveats.append(_("In %(year)s there may have been more.") % {"year": year})
        return " ".join(filter(None, caveats))

    def shared_caveats(self) -> list[str]:
        """Return each caveat that the figures of the two years share, once."""
        earlier = [self.earlier[row.label] for row in self.rows if row.label in self.earlier]
        return sorted({row.shared_caveat for row in self.rows + earlier if row.shared_caveat})

    def recorded_since(self) -> str:
        """Return the words that say since when the records are full, or "" if they cover every figure shown."""
        return self.coverage.caveat(self.earliest_year, is_at_year_end=all(row.is_at_year_end for row in self.rows))

    def key_figures(self) -> list[KeyFigure]:
        """Return the large numbers for the top of the report. One that is known to be too low is not compared."""
        key_figures = []
        for row in self.rows:
            if not row.is_key or not row.values[0]:
                continue
            before = ""
            earlier = self.earlier.get(row.label)
            if earlier and not any(one.caveat or one.shared_caveat for one in (row, earlier)):
                number = f"{format_value(earlier.values[0])} {_format_out_of_total(earlier)}".strip()
                before = _("In %(year)s: %(number)s") % {"year": self.year - 1, "number": number}
            label = row.key_label or row.label
            out_of = _format_out_of_total(row)
            at_least = _("At least") if row.shared_caveat else ""
            key_figures.append(KeyFigure(label, format_value(row.values[0]), out_of, before, row.caveat, at_least))
        return key_figures[:KEY_FIGURES_SHOWN]

    def all_figures_chapter(self) -> Chapter | None:
        """Return the table of all figures. It has a column for the previous year if anything is known about that."""
        if not self.rows:
            return None
        columns = [str(self.year)]
        rows = [replace(row, caveat=self._caveat(row)) for row in self.rows]
        title = _("In figures")
        if self.earliest_year < self.year:
            title = _("Compared with the previous year")
            columns.append(str(self.year - 1))
            rows = [self._with_previous_year(row) for row in rows]
        return Chapter(title, [Listing(title, _("Indicator"), columns, rows)])

    def _with_previous_year(self, row: ReportRow) -> ReportRow:
        earlier_value = None
        if earlier := self.earlier.get(row.label):
            earlier_value = earlier.values[0]
        return replace(row, values=[row.values[0], earlier_value])


def _format_out_of_total(row: ReportRow) -> str:
    """Return words such as "of 20" for a figure that is part of a whole, and otherwise ""."""
    if not row.out_of:
        return ""
    return _("of %(total)s") % {"total": format_value(row.out_of)}
