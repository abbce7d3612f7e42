"""The admin for applications: a list, an overview of each, and a page for each step of the workflow."""

from functools import partial
from typing import Any

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from django.urls import URLPattern, reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from applications.desk.open_list import group_open_applications
from applications.desk.overview import overview_context, status_badge, vote_count_figures
from applications.desk.steps import STEPS
from applications.desk.steps.entering import EnterApplication
from applications.desk.steps.meetings import AddMinutes, RecordMeeting
from applications.desk.steps.questions import RemoveRecordedFiles
from applications.models import Application, Meeting, Status
from applications.models.application import ApplicationQuerySet
from applications.prospects.forms import HAS_JOINED, move_view
from applications.submitted_copy import revision_pdf_response
from cluster_portal.base.dates import day_in_words
from cluster_portal.desk.admin import parse_pk, submitted_data
from cluster_portal.desk.filter_bar import FilterValues, values_if_several
from cluster_portal.desk.navigation import Link
from cluster_portal.desk.overviews import AdminWithOverview


class StatusFilter(admin.SimpleListFilter):
    """Filter by status. "Draft" is not offered, because the coordinator does not see drafts."""

    title = _("status")
    parameter_name = "status"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        """Offer every status except "draft", because the coordinator does not see drafts."""
        return [(value, label) for value, label in Status.choices if value != Status.DRAFT]

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        if self.value():
            return queryset.filter(status=self.value())
        return queryset


@admin.register(Application)
class ApplicationAdmin(AdminWithOverview[Application]):
    """The admin for submitted applications. They have no edit form, and change only through steps."""

    section = "applications"
    takes_notes = True
    list_title = _("Applications")
    list_display = ["name", "reference", "shown_status", "company_code", "applicant", "submitted_on"]
    list_filter = [StatusFilter]
    date_hierarchy = "submitted_at"
    list_select_related = ["applicant"]
    show_facets = admin.ShowFacets.ALWAYS
    search_fields = ["name", "legal_name", "company_code", "applicant__email", "contact_name"]
    search_help_text = _("Search by name, number, company code or applicant")
    ordering = ["-submitted_at"]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the names of the query parameters by which the admin list may be filtered.

        This adds the filters to which the reports link.
        """
        return super().lookups(request) | {"decided_at__year", "meeting__exact"}

    def offered_filter_values(self) -> FilterValues:
        submitted = Application.objects.filter(submitted_at__isnull=False)
        return {"status": values_if_several(submitted.order_by().values_list("status", flat=True).distinct())}

    @admin.display(description=_("number"), ordering="pk")
    def reference(self, application: Application) -> str:
        return application.reference

    def get_search_results(self, request: HttpRequest, queryset: QuerySet, search_term: str) -> tuple[QuerySet, bool]:
        by_reference = Application.objects.with_reference(search_term).values("pk")
        if by_reference:
            return queryset.filter(pk__in=by_reference), False
        return super().get_search_results(request, queryset, search_term)

    @admin.display(description=_("status"), ordering="status")
    def shown_status(self, application: Application) -> str:
        return status_badge(application)

    @admin.display(description=_("submitted"), ordering="submitted_at")
    def submitted_on(self, application: Application) -> str:
        return day_in_words(application.submitted_at)

    def get_queryset(self, request: HttpRequest) -> ApplicationQuerySet:
        """Return only submitted applications. The coordinator must not see drafts."""
        return Application.objects.filter(submitted_at__isnull=False).order_by(*self.ordering)

    def has_change_permission(self, request: HttpRequest, obj: Application | None = None) -> bool:
        """Forbid editing applications in the admin's form. They change through workflow actions."""
        return False

    def why_takes_no_notes(self, record: Application) -> str:
        return str(HAS_JOINED) if record.member_id else ""

    def get_urls(self) -> list[URLPattern]:
        urls = [
            self.page("open/", self.open_list_view, "open"),
            self.page("enter/", self.enter_view, "enter"),
            self.page("meeting/", self.meeting_view, "meeting"),
            self.page("<int:pk>/pdf/", self.pdf_view, "pdf"),
            self.page("<int:pk>/minutes/", partial(self.step_view, step=AddMinutes), "minutes"),
            self.page("<int:pk>/remove_files/", partial(self.step_view, step=RemoveRecordedFiles), "remove_files"),
            self.page("<int:pk>/move/", partial(move_view, self), "move"),
        ]
        for verb_name, step in STEPS.items():
            urls.append(self.page(f"<int:pk>/{verb_name}/", partial(self.step_view, step=step), verb_name))
        urls.append(self.page("<int:pk>/tally/", self.tally_view, "tally"))
        return urls + super().get_urls()

    def open_list_view(self, request: HttpRequest) -> HttpResponse:
        groups = group_open_applications(request.user)
        return self.show(request, "admin/applications/application/open.html", self.list_title, groups=groups)

    def enter_view(self, request: HttpRequest) -> HttpResponse:
        letter = Application(received_on=timezone.localdate())
        step = EnterApplication(submitted_data(request), request.FILES or None, record=letter, instance=letter)
        return self.run_step(request, step)

    def meeting_view(self, request: HttpRequest) -> HttpResponse:
        return self.run_step(request, RecordMeeting(submitted_data(request), request.FILES or None, record=Meeting()))

    def pdf_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        revision = self.get_or_404(request, pk).revisions.last()
        if revision is None:
            raise Http404
        return revision_pdf_response(revision)

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Application | None:
        applications = self.get_queryset(request).with_ballot().select_related("applicant", "municipality", "member")
        return applications.filter(pk=parse_pk(Application, object_id)).first()

    def get_editable_or_404(self, request: HttpRequest, pk: str | int) -> Application:
        """Return the submitted application, or raise Http404. Steps may change it, although no form may."""
        return self.get_or_404(request, pk)

    def overview(self, request: HttpRequest, record: Application) -> HttpResponse:
        if request.method not in ("GET", "HEAD"):
            raise PermissionDenied
        template = "admin/applications/application/overview.html"
        context = overview_context(request, record)
        if record.is_open and "_changelist_filters" not in request.GET:
            context["back_link"] = Link(self.list_title, reverse("admin:applications_application_open"))
        return self.show(request, template, str(record), **context)

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Show the overview in place of an edit form. Emails that have been sent link to this URL."""
        return self.overview(request, self.get_editable_or_404(request, object_id))

    def tally_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Render the current votes as a page fragment. The overview polls this while voting is open."""
        application = self.get_editable_or_404(request, pk)
        if not hasattr(application, "ballot"):
            raise Http404
        context = {"application": application, "figures": vote_count_figures(application)}
        return TemplateResponse(request, "admin/applications/application/tally.html", context)
