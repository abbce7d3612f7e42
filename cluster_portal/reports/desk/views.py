"""The desk's views that show the yearly report and download it as a file."""

from functools import partial

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import URLPattern, path
from django.utils import timezone

from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.site import CoordinatorSite
from cluster_portal.reports.building import yearly_report
from cluster_portal.reports.documents import render_report_pdf, render_workbook
from cluster_portal.reports.parts import Listing
from cluster_portal.reports.permissions import (
    cluster_existed_in,
    first_recorded_day,
    has_report,
    may_see,
    selectable_years,
)
from cluster_portal.reports.tables import YEAR, compute_tables

EXTENSIONS = ("pdf", "xlsx")


def urls(site: CoordinatorSite) -> list[URLPattern]:
    patterns = [path("reports/year/", site.admin_view(partial(report_page, site)), name="report-year")]
    for extension in EXTENSIONS:
        view = site.admin_view(partial(report_file, extension))
        patterns.append(path(f"reports/year/<int:year>.{extension}", view, name=f"report-year-{extension}"))
    return patterns


def default_year() -> int:
    """Return the current year. In January, the yearly report opens on the last one, if the portal was in use then."""
    today = timezone.localdate()
    last_year = today.year - 1
    if today.month == 1 and cluster_existed_in(last_year) and first_recorded_day().year <= last_year:
        return last_year
    return today.year


def requested_year(request: HttpRequest, year: str) -> int:
    """Return the year of the report, which is the default one unless `year` has four digits.

    Raise Http404 for a year outside the available range, and PermissionDenied if the user may not see reports.
    """
    if not may_see(request):
        raise PermissionDenied
    if not year.isdecimal() or len(year) != 4:
        return default_year()
    if not has_report(int(year)):
        raise Http404
    return int(year)


def report_page(site: CoordinatorSite, request: HttpRequest) -> HttpResponse:
    """Show the report, or send it as a file if the `download` query parameter gives a file extension."""
    extension = request.GET.get("download", "")
    if extension in EXTENSIONS:
        return report_file(extension, request, request.GET.get("year", ""))
    year = requested_year(request, request.GET.get("year", ""))
    report = yearly_report(year, request.user)
    years = selectable_years()
    return site.show(request, "admin/report.html", report.title, report=report, year=year, years=years)


def report_file(extension: str, request: HttpRequest, year: int | str) -> HttpResponse:
    """Send the report as a download. `extension` is "pdf" or "xlsx"."""
    year = requested_year(request, str(year))
    report = yearly_report(year, request.user)
    if extension == "pdf":
        content = render_report_pdf(report)
    else:
        listings = report.listings()
        listings += [Listing.from_filled_table(filled) for filled in compute_tables(YEAR, year)]
        content = render_workbook(listings, report.caveat)
    return download_response(content, f"{report.title}.{extension}")
