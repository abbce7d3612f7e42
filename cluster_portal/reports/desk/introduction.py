"""The desk's form for the introduction to a year's report."""

from typing import Any

from django.contrib import admin, messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from cluster_portal.desk.navigation import Link
from cluster_portal.reports.models import ReportIntroduction
from cluster_portal.reports.permissions import has_report, may_see


def report_url(year: int) -> str:
    return f"{reverse('admin:report-year')}?year={year}"


class IntroductionForm(EditForm):
    class Meta:
        help_texts = {
            "text_lt": _("What mattered this year, and what comes next. The portal adds the figures."),
            "text_en": _("Optional. Without it, the English report shows the Lithuanian text."),
        }


@admin.register(ReportIntroduction)
class IntroductionAdmin(DeskAdmin):
    """The admin of introductions. Every year that has a report has a form, so there is no list and nothing to add."""

    section = "reports"
    form = IntroductionForm
    fields = ("text_lt", "text_en")
    list_title = _("Reviews of the years")
    change_title = _("The year in review")

    def has_view_permission(self, request: HttpRequest, obj: ReportIntroduction | None = None) -> bool:
        return may_see(request)

    has_module_permission = has_change_permission = has_view_permission

    def get_object(
        self, request: HttpRequest, object_id: str, from_field: str | None = None
    ) -> ReportIntroduction | None:
        """Return the introduction of the year `object_id`. It is empty and unsaved if nobody has written one."""
        year = parse_pk(ReportIntroduction, object_id)
        if year is None or not has_report(year):
            return None
        return ReportIntroduction.objects.filter(year=year).first() or ReportIntroduction(year=year)

    def lock(self, object_id: str | None) -> None:
        """Lock the table, because the year may have no row to lock yet."""
        lock_table(ReportIntroduction)

    def changelist_view(self, request: HttpRequest, extra_context: object = None) -> HttpResponse:
        return redirect("admin:report-year")

    def render_change_form(
        self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any
    ) -> HttpResponse:
        context["back_link"] = Link(_("Yearly report"), report_url(context["original"].year))
        context["show_save_and_continue"] = False
        return super().render_change_form(request, context, *args, **kwargs)

    def response_change(self, request: HttpRequest, obj: ReportIntroduction) -> HttpResponse:
        """Return to the report, which shows the saved text."""
        messages.success(request, gettext("The review of the year has been saved."))
        return redirect(report_url(obj.year))
