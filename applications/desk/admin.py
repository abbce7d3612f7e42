"""Applications at the desk, one read-only screen each with a page for every legal next step; and the decision rule, whose new
version is made of the one in force.
"""

import json
from collections.abc import Sequence
from fractions import Fraction
from functools import partial
from typing import Any

from django import forms
from django.contrib import admin, messages
from django.contrib.auth.base_user import AbstractBaseUser
from django.contrib.postgres.forms import SimpleArrayField
from django.core.exceptions import PermissionDenied, ValidationError
from django.db.models import Count, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.template.response import TemplateResponse
from django.urls import URLPattern, path
from django.utils.html import format_html
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_POST

from applications import emails
from applications.desk import dossier
from applications.desk.steps import STEPS, next_steps
from applications.form.uploads import checked_files
from applications.models import Application, DecisionRule, Status
from applications.models.revision import clarifications
from applications.models.rule import MAJORITIES, QUORUMS
from applications.workflow import balloting
from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm, digests
from cluster_portal.base.history import editions
from cluster_portal.desk.admin import DeskAdmin, key_of
from cluster_portal.mail.models import OutgoingMail
from members.models import Member
from members.permissions import signed_in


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

    def found(self, request: HttpRequest, pk: str | int) -> Application:
        """With its ballot. Raises Http404."""
        queryset = (
            Application.objects.filter(submitted_at__isnull=False)
            .with_ballot()
            .select_related("applicant", "municipality", "member")
        )
        return get_object_or_404(queryset, pk=key_of(Application, str(pk)))

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Everything about one application; nothing is changed here."""
        if request.method not in ("GET", "HEAD"):
            raise PermissionDenied
        application = self.found(request, object_id)
        steps = [(step, step.title_for(application)) for step in next_steps(application)]
        open_for = balloting.close_voting.refusal(application) if application.status == Status.VOTING else None
        mails = OutgoingMail.objects.filter(topic=application.topic)
        counts = mails.order_by().values_list("status").annotate(count=Count("pk")).order_by("-count", "status")
        return self.show(
            request, "admin/applications/application/page.html", str(application), application=application,
            steps=[step for step in steps if not step[0].is_rare], rare_steps=[step for step in steps if step[0].is_rare],
            why_open=open_for and open_for.message, alike=dossier.alike(application), events=dossier.events(application),
            code_checks=dossier.code_checks(application), clarifications=clarifications(application), mails=mails,
            mail_counts=[(OutgoingMail.Status(status).label, count) for status, count in counts],
        )  # fmt: skip

    def tally_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """The founders' votes as they stand now: what the page asks for every few seconds while a vote is open."""
        application = self.found(request, pk)
        if not hasattr(application, "ballot"):
            raise Http404
        return TemplateResponse(request, "admin/applications/application/tally.html", {"application": application})

    def files(self, request: HttpRequest) -> Any:
        return checked_files(request.FILES)


class DaysField(SimpleArrayField):
    """Numbers of days in one line; whatever is wrong with one of them, the sentence is of the line."""

    default_error_messages = {
        "invalid": _("Enter the days as numbers separated by commas: at most five, each from 1 to 90.")
    }

    def __init__(self, base_field: forms.Field, **kwargs: Any) -> None:
        """With the model's limits: of its validators Django tells the form of a list nothing."""
        super().__init__(forms.IntegerField(min_value=1, max_value=90), **kwargs)

    def clean(self, value: Any) -> Sequence[Any]:
        try:
            return super().clean(value)
        except ValidationError as error:
            raise ValidationError(self.error_messages["invalid"], "invalid") from error


class DecisionRuleForm(EditForm):
    """A new version of the rule, made of the one in force, whose quorum and majority may be others than today's choices."""

    holds_unsaved = True
    field_order = ("approves_by", "quorum")

    approves_by = forms.ChoiceField(label=_("An application is approved by"), widget=forms.RadioSelect)
    quorum = forms.ChoiceField(label=_("At least so many must vote"), widget=forms.RadioSelect)

    class Meta:
        model = DecisionRule
        fields = ["voting_days", "objection_hours", "reminder_days", "comments_shown"]
        field_classes = {"reminder_days": DaysField}

    prompts = {
        "approves_by": _("Choose the majority."),
        "quorum": _("Choose the quorum."),
        "objection_hours": _("Enter the number of hours, from 0 to 240."),
        "voting_days": _("Enter the number of days, from 1 to 90."),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        rule = self.instance
        present = {"approves_by": rule.approves_by, "quorum": str(rule.quorum)}
        self.choices = {
            "approves_by": {**MAJORITIES, rule.approves_by: rule.majority},
            "quorum": {**QUORUMS, str(rule.quorum): rule.quorum_in_words},
        }
        for name, choices in self.choices.items():
            field: Any = self.fields[name]
            field.choices = choices.items()
        self.stored |= present
        self.initial.update(present, seen=json.dumps(digests(self.stored)))

    def stored_in_words(self, name: str) -> str:
        return str(self.choices[name][self.stored[name]]) if name in self.choices else super().stored_in_words(name)

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if "approves_by" in cleaned:
            self.instance.approves_by = cleaned["approves_by"]
        if "quorum" in cleaned:
            self.instance.quorum = Fraction(cleaned["quorum"])
        return cleaned

    def last_editor(self) -> AbstractBaseUser | None:
        return next((edition.who for edition in editions(DecisionRule.current())), None)


@admin.register(DecisionRule)
class DecisionRuleAdmin(DeskAdmin):
    """A new version may be added; none is edited, for ballots keep the one they were opened under."""

    section = "settings"
    purpose = _("How many founders must agree, and in how many days")
    list_title, add_title, change_title = _("Decision rules"), _("New decision rule"), _("Decision rule")
    list_display = ["__str__", "voting_days", "created_at"]
    readonly_fields = ["words"]

    def has_change_permission(self, request: HttpRequest, obj: DecisionRule | None = None) -> bool:
        return False

    def get_urls(self) -> list[URLPattern]:
        keep = self.admin_site.admin_view(require_POST(self.keep_view))
        return [path("keep/", keep, name="applications_decisionrule_keep"), *super().get_urls()]

    def keep_view(self, request: HttpRequest) -> HttpResponse:
        """Adopt the default as it is. Founders are not told: nothing changes for them."""
        lock_table(DecisionRule)  # the button may have been pressed twice
        DecisionRule.in_force()
        messages.success(request, _("The default rule is adopted."))
        return redirect("admin:applications_decisionrule_changelist")

    @admin.display(description=_("in words"))
    def words(self, rule: DecisionRule) -> str:
        return " ".join(rule.in_words(Member.objects.founders().count()))

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """The versions below the rule in force, which is none of them until one has been adopted or a vote was opened."""
        rule = DecisionRule.current()
        context = {"rule": rule, "words": rule.in_words(Member.objects.founders().count()), **(extra_context or {})}
        return super().changelist_view(request, context)

    def add_view(
        self, request: HttpRequest, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """The rule in force, to be changed. The first POST shows the new one in plain words; only the POST that sends those
        very words back puts it in force.
        """
        if request.method == "POST":
            lock_table(DecisionRule)
        present = DecisionRule(**DecisionRule.current().as_data())
        form = DecisionRuleForm(request.POST if request.method == "POST" else None, instance=present)
        words: list[str] = []
        if form.is_valid():
            words = form.instance.in_words(Member.objects.founders().count())
            if request.POST.get("agreed") == " ".join(words):
                emails.rule_changed(form.save(), signed_in(request))
                messages.success(request, _("The new rule applies to every vote opened from now on."))
                return redirect("admin:applications_decisionrule_changelist")
        voting = Application.objects.filter(status=Status.VOTING)
        return self.show(
            request, "admin/applications/decisionrule/add.html", self.add_title, form=form, words=words,
            under_way=voting.select_related("ballot").order_by("ballot__closes_at"),
        )  # fmt: skip
