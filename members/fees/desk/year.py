"""The desk's page of a year's fees."""

from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from cluster_portal.desk.admin import DeskAdmin


def year_page(fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Show the fees of the year in the query parameter `year`."""
    return fee_admin.show(request, "admin/base_site.html", _("Fees"))
