"""Applications at the desk, one read-only screen each with a page for every legal next step."""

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
    """Every status but the draft, which is the applicant's own."""

    title, parameter_name = _("status"), "status"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [(value, label) for value, label in Status.choices if value != Status.DRAFT]

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        return queryset.filter(status=self.value()) if self.value() else queryset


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
        """Those of the reports as well."""
        return super().lookups(request) | {"decided_at__year", "minutes__isnull"}

    @admin.display(description=_("number"), ordering="pk")
    def reference(self, application: Application) -> str:
        return application.reference

    def get_search_results(self, request: HttpRequest, queryset: QuerySet, search_term: str) -> tuple[QuerySet, bool]:
        if numbered := Application.objects.with_reference(search_term).values("pk"):
            return queryset.filter(pk__in=numbered), False
        return super().get_search_results(request, queryset, search_term)

    @admin.display(description=_("status"), ordering="status")
    def shown_status(self, application: Application) -> str:
        label = application.get_status_display()
        return format_html('<span class="status status-{}">{}</span>', application.status, label)

    def get_queryset(self, request: HttpRequest) -> QuerySet:
        """What was submitted; a draft is nobody's but the applicant's."""
        return super().get_queryset(request).filter(submitted_at__isnull=False)

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False

    def has_change_permission(self, request: HttpRequest, obj: Application | None = None) -> bool:
        return False

    def get_urls(self) -> list[URLPattern]:
        wrap, name = self.admin_site.admin_view, "applications_application"
        return [
            *(
                path(f"<int:pk>/{verb}/", wrap(partial(self.step_view, step=step)), name=f"{name}_{verb}")
                for verb, step in STEPS.items()
            ),
            path("<int:pk>/tally/", wrap(self.tally_view), name=f"{name}_tally"),
            *super().get_urls(),
        ]

    def get_editable_or_404(self, request: HttpRequest, pk: str | int) -> Application:
        """With its ballot. Raises Http404."""
        queryset = (
            Application.objects.filter(submitted_at__isnull=False)
            .with_ballot()
            .select_related("applicant", "municipality", "member")
        )
        return get_object_or_404(queryset, pk=parse_pk(Application, str(pk)))

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Everything about one application; nothing is changed here."""
        if request.method not in ("GET", "HEAD"):
            raise PermissionDenied
        application = self.get_editable_or_404(request, object_id)
        steps = [(step, step.title_for(application)) for step in next_steps(application)]
        open_for = balloting.close_voting.refusal(application) if application.status == Status.VOTING else None
        mails = OutgoingMail.objects.filter(topic=application.topic)
        counts = mails.order_by().values_list("status").annotate(count=Count("pk")).order_by("-count", "status")
        return self.show(
            request,
            "admin/applications/application/page.html",
            str(application),
            application=application,
            steps=[step for step in steps if not step[0].is_rare],
            rare_steps=[step for step in steps if step[0].is_rare],
            why_open=open_for and open_for.message,
            alike=dossier.alike(application),
            events=dossier.events(application),
            code_checks=dossier.code_checks(application),
            clarifications=clarifications(application),
            mails=mails,
            mail_counts=[(OutgoingMail.Status(status).label, count) for status, count in counts],
        )

    def tally_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """The founders' votes as they stand now: what the page asks for every few seconds while a vote is open."""
        application = self.get_editable_or_404(request, pk)
        if not hasattr(application, "ballot"):
            raise Http404
        return TemplateResponse(request, "admin/applications/application/tally.html", {"application": application})
