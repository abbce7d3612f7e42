"""The reports at the desk, and as files."""

from functools import partial
from typing import Any

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import pdf, workbook
from cluster_portal.reports.tables import READINESS, YEAR, fill

YEARS = 10  # that one can choose from
REPORTS = {"year": (YEAR, _("The cluster in %(year)s")), "readiness": (READINESS, _("Readiness for a label"))}
FILES = {"pdf": "application/pdf", "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}


def may_see(request: HttpRequest) -> bool:
    """The reports count applications and members, and lead to them."""
    return works_on(request.user, DeskArea.APPLICATIONS, DeskArea.MEMBERS)


def urls(site: Any) -> list[URLPattern]:
    """The addresses of each report, for the desk's site: the page and the files."""
    pages = [
        path(f"reports/{name}/", site.admin_view(partial(page, site, name)), name=f"report-{name}") for name in REPORTS
    ]
    return pages + [
        path(
            f"reports/{name}/<int:year>.{ending}",
            site.admin_view(partial(file, name, ending)),
            name=f"report-{name}-{ending}",
        )
        for name in REPORTS
        for ending in FILES
    ]


def report(request: HttpRequest, name: str, year: str) -> tuple[int, str, list[Any]]:
    """The year, this one where none is named, the title and the tables. Raises Http404 for a year that cannot be
    chosen.
    """
    if not may_see(request):
        raise PermissionDenied
    this = timezone.localdate().year
    chosen = int(year) if year.isdecimal() and len(year) == 4 else this
    if not this - YEARS < chosen <= this:
        raise Http404
    tables, title = REPORTS[name]
    return chosen, str(title) % {"year": chosen}, fill(tables, chosen)


def page(site: Any, name: str, request: HttpRequest) -> HttpResponse:
    """The report, or its file where a download button has sent the form with the year."""
    ending = request.GET.get("download", "")
    if ending in FILES:
        return file(name, ending, request, request.GET.get("year", ""))
    year, title, tables = report(request, name, request.GET.get("year", ""))
    this, formed = timezone.localdate().year, identity().formed_on
    first = max(this - YEARS + 1, formed.year if formed else 0)
    years = range(this, first - 1, -1) if name == "year" else []
    return site.show(request, "admin/report.html", title, name=name, year=year, years=years, tables=tables, files=FILES)


def file(name: str, ending: str, request: HttpRequest, year: int | str) -> HttpResponse:
    _year, title, tables = report(request, name, str(year))
    content = pdf(title, tables) if ending == "pdf" else workbook(tables)
    disposition = content_disposition_header(True, f"{title}.{ending}")
    return HttpResponse(content, content_type=FILES[ending], headers={"Content-Disposition": disposition})
