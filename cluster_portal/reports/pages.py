"""The desk's views that show the reports and download them as files."""

from functools import partial

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.site import CoordinatorSite
from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import pdf, workbook
from cluster_portal.reports.tables import READINESS, YEAR, Filled, fill

# Reports are available for this many years, including the current one.
YEARS = 10
REPORTS = {"year": (YEAR, _("The cluster in %(year)s")), "readiness": (READINESS, _("Readiness for a label"))}
FILES = {"pdf": "application/pdf", "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}


def may_see(request: HttpRequest) -> bool:
    """Return whether the user may see the reports, which count and link to both applications and members."""
    return works_on(request.user, DeskArea.APPLICATIONS, DeskArea.MEMBERS)


def urls(site: CoordinatorSite) -> list[URLPattern]:
    """Return the URL patterns of every report's page and downloads, for the desk's admin site."""
    patterns = []
    for name in REPORTS:
        view = site.admin_view(partial(report_page, site, name))
        patterns.append(path(f"reports/{name}/", view, name=f"report-{name}"))
    for name in REPORTS:
        for extension in FILES:
            view = site.admin_view(partial(report_file, name, extension))
            patterns.append(path(f"reports/{name}/<int:year>.{extension}", view, name=f"report-{name}-{extension}"))
    return patterns


def build_report(request: HttpRequest, name: str, year: str) -> tuple[int, str, list[Filled]]:
    """Compute the report `name` ("year" or "readiness"), and return its year, its title and its tables with rows.

    The current year is used unless `year` has four digits. Raise Http404 for a year outside the available range, and
    PermissionDenied if the user may not see reports.
    """
    if not may_see(request):
        raise PermissionDenied
    current_year = timezone.localdate().year
    chosen_year = current_year
    if year.isdecimal() and len(year) == 4:
        chosen_year = int(year)
    if not current_year - YEARS < chosen_year <= current_year:
        raise Http404
    tables, title = REPORTS[name]
    return chosen_year, str(title) % {"year": chosen_year}, fill(tables, chosen_year)


def selectable_years() -> list[int]:
    """Return the years that the yearly report offers, newest first, leaving out those before the cluster was formed."""
    current_year = timezone.localdate().year
    first_year = current_year - YEARS + 1
    if formed_on := identity().formed_on:
        first_year = max(first_year, formed_on.year)
    return list(range(current_year, first_year - 1, -1))


def report_page(site: CoordinatorSite, name: str, request: HttpRequest) -> HttpResponse:
    """Show the named report, or send it as a file if the `download` query parameter gives a file extension."""
    extension = request.GET.get("download", "")
    if extension in FILES:
        return report_file(name, extension, request, request.GET.get("year", ""))
    year, title, tables = build_report(request, name, request.GET.get("year", ""))
    years = selectable_years() if name == "year" else []
    return site.show(request, "admin/report.html", title, name=name, year=year, years=years, tables=tables, files=FILES)


def report_file(name: str, extension: str, request: HttpRequest, year: int | str) -> HttpResponse:
    """Send the named report as a download. `extension` is "pdf" or "xlsx"."""
    _year, title, tables = build_report(request, name, str(year))
    content = pdf(title, tables) if extension == "pdf" else workbook(tables)
    disposition = content_disposition_header(as_attachment=True, filename=f"{title}.{extension}")
    return HttpResponse(content, content_type=FILES[extension], headers={"Content-Disposition": disposition})
