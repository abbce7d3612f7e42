"""The model admin of fees, through which the desk checks access, runs steps and writes its log."""

from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.overviews import AdminWithOverview
from cluster_portal.desk.permissions import DeskArea
from members.fees.desk.overview import fee_overview
from members.fees.ledger import lock_ledger
from members.fees.permissions import may_open_fees
from members.models import Fee


@admin.register(Fee)
class FeeAdmin(AdminWithOverview[Fee]):
    """The admin of fees. Their pages are in `urls.py`, because a fee changes only through steps."""

    section = "members"
    area = DeskArea.FEES
    list_title = _("Fees")
    change_title = _("Fee")

    def has_view_permission(self, request: HttpRequest, obj: object = None) -> bool:
        """Keep fees out of the log and the start page of a cluster that charges none."""
        return may_open_fees(request)

    def get_urls(self) -> list[URLPattern]:
        """Return only the list and the overview. Django's forms would change a fee without the ledger."""
        served = ("members_fee_changelist", "members_fee_overview")
        return [url for url in super().get_urls() if url.name in served]

    def overview(self, request: HttpRequest, record: Fee) -> HttpResponse:
        return fee_overview(request, self, record)

    def lock(self, object_id: str | None) -> None:
        """Lock the whole ledger, because a change of one fee can change how the member's others are covered."""
        lock_ledger()

    def changelist_view(self, request: HttpRequest, extra_context: object = None) -> HttpResponse:
        return redirect("admin:fees")
