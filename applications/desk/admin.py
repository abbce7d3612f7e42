"""The admin for applications: a list, a read-only page for each, and a page for each step of the workflow."""

from functools import partial
from typing import Any

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import Count, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.template.response import TemplateResponse
from django.urls import URLPattern, path
from django.utils.html import format_html
from django.utils.translation import gettext_lazy as _

from applications.desk import dossier
from applications.desk.steps import STEPS, next_steps
from applications.models import Application, Status
from applications.models.revision import clarifications
from applications.workflow import balloting
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from cluster_portal.mail.models import OutgoingMail


class StatusFilter(admin.SimpleListFilter):
    """Filter by status. "Draft" is not offered, because the coordinator does not see drafts."""

    title = _("status")
    parameter_name = "status"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        """Offer every status except "draft", because the coordinator does not see drafts."""
        return [(value, label) for value, label in Status.choices if value != Status.DRAFT]

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        """Return the applications with the selected status, or all of them if none is selected."""
        if self.value():
            return queryset.filter(status=self.value())
        return queryset


@admin.register(Application)
class ApplicationAdmin(DeskAdmin):
    section = "applications"
    takes_notes = True
    list_title = _("Applications")
    list_display = ["name", "reference", "shown_status", "company_code", "applicant", "submitted_at"]
    list_filter = [StatusFilter]
    date_hierarchy = "submitted_at"
    list_select_related = ["applicant"]
    show_facets = admin.ShowFacets.ALWAYS
    search_fields = ["name", "legal_name", "company_code", "applicant__email", "contact_name"]
    search_help_text = _("Search by name, number, company code or applicant")
    ordering = ["-submitted_at"]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the names of the query parameters by which the admin list may be filtered.

        This adds the year of the decision and the existence of minutes, because the reports link to those filters.
        """
        return super().lookups(request) | {"decided_at__year", "minutes__isnull"}

    @admin.display(description=_("number"), ordering="pk")
    def reference(self, application: Application) -> str:
        """Return the application's reference number for the list column."""
        return application.reference

    def get_search_results(self, request: HttpRequest, queryset: QuerySet, search_term: str) -> tuple[QuerySet, bool]:
        """Search by reference number if the term matches one, and otherwise by `search_fields`."""
        by_reference = Application.objects.with_reference(search_term).values("pk")
        if by_reference:
            return queryset.filter(pk__in=by_reference), False
        return super().get_search_results(request, queryset, search_term)

    @admin.display(description=_("status"), ordering="status")
    def shown_status(self, application: Application) -> str:
        """Return the status as an HTML badge for the list column."""
        label = application.get_status_display()
        return format_html('<span class="status status-{}">{}</span>', application.status, label)

    def get_queryset(self, request: HttpRequest) -> QuerySet:
        """Return only submitted applications. The coordinator must not see drafts."""
        return super().get_queryset(request).filter(submitted_at__isnull=False)

    def has_add_permission(self, request: HttpRequest, obj: Application | None = None) -> bool:
        """Forbid adding applications in the admin. Applicants create them."""
        return False

    def has_change_permission(self, request: HttpRequest, obj: Application | None = None) -> bool:
        """Forbid editing applications in the admin's form. They change through workflow actions."""
        return False

    def get_urls(self) -> list[URLPattern]:
        """Add a URL for each workflow action, such as opening the vote, and one for the current vote count."""
        admin_view = self.admin_site.admin_view
        urls = []
        for verb_name, step in STEPS.items():
            view = admin_view(partial(self.step_view, step=step))
            urls.append(path(f"<int:pk>/{verb_name}/", view, name=f"applications_application_{verb_name}"))
        urls.append(path("<int:pk>/tally/", admin_view(self.tally_view), name="applications_application_tally"))
        return urls + super().get_urls()

    def get_editable_or_404(self, request: HttpRequest, pk: str | int) -> Application:
        """Return the submitted application with its ballot prefetched, or raise Http404."""
        queryset = (
            Application.objects.filter(submitted_at__isnull=False)
            .with_ballot()
            .select_related("applicant", "municipality", "member")
        )
        return get_object_or_404(queryset, pk=parse_pk(Application, str(pk)))

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Show the read-only page with everything about one application and buttons for its next steps."""
        if request.method not in ("GET", "HEAD"):
            raise PermissionDenied
        application = self.get_editable_or_404(request, object_id)
        steps = [(step, step.title_for(application)) for step in next_steps(application)]
        why_open = None
        if application.status == Status.VOTING:
            refusal = balloting.close_voting.refusal(application)
            if refusal:
                why_open = refusal.message
        mails = OutgoingMail.objects.filter(topic=application.topic)
        counts = mails.order_by().values_list("status").annotate(count=Count("pk")).order_by("-count", "status")
        return self.show(
            request,
            "admin/applications/application/page.html",
            str(application),
            application=application,
            steps=[(step, title) for step, title in steps if not step.is_rare],
            rare_steps=[(step, title) for step, title in steps if step.is_rare],
            why_open=why_open,
            alike=dossier.alike(application),
            events=dossier.events(application),
            code_checks=dossier.code_checks(application),
            clarifications=clarifications(application),
            mails=mails,
            mail_counts=[(OutgoingMail.Status(status).label, count) for status, count in counts],
        )

    def tally_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Render the current votes as a page fragment. The application's page polls this while voting is open."""
        application = self.get_editable_or_404(request, pk)
        if not hasattr(application, "ballot"):
            raise Http404
        return TemplateResponse(request, "admin/applications/application/tally.html", {"application": application})
