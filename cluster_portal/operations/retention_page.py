"""The page of the desk that says how long data are kept, what the next night erases, and sets the times."""

from datetime import timedelta
from typing import Any

from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.history import revisions
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.operations.models import RetentionPeriod
from cluster_portal.operations.retention import RULES, Rule, last_runs, periods


class PeriodForm(EditForm):
    """For how many days what one rule names is kept, within the rule's bounds."""

    holds_unsaved = True

    class Meta:
        model = RetentionPeriod
        fields = ("days",)

    def __init__(self, rule: Rule, period: RetentionPeriod | None, data: QueryDict | None) -> None:
        self.rule = rule
        super().__init__(data, instance=period or RetentionPeriod(name=rule.name, days=rule.days))
        self.fields["days"] = forms.IntegerField(
            label=str(rule.title),
            min_value=rule.least,
            max_value=rule.most,
            help_text=_("From %(least)d to %(most)d days.") % {"least": rule.least, "most": rule.most},
        )
        self.prompt_fields()

    def add_prefix(self, field_name: str) -> str:
        """All rules are on one page: the days go by the rule's name."""
        return self.rule.name if field_name == "days" else f"{self.rule.name}-{field_name}"

    def last_editor(self) -> Any:
        return next((edition.who for edition in revisions(self.instance)), None)


def may_see(request: HttpRequest) -> bool:
    """Who sets what holds for the whole portal."""
    return works_on(request.user, DeskArea.SETTINGS)


def urls(site: Any) -> list[URLPattern]:
    def page(request: HttpRequest) -> HttpResponse:
        """With the times that are typed, POST with `_try` shows what would be erased; without it they are saved."""
        if not may_see(request):
            raise PermissionDenied
        sent = request.POST if request.method == "POST" else None
        if sent:
            lock_table(RetentionPeriod)
        chosen = {period.name: period for period in RetentionPeriod.objects.all()}
        rows = [PeriodForm(rule, chosen.get(name), sent) for name, rule in RULES.items()]
        kept = periods()
        has_faults = any([form.errors for form in rows])  # each says what is wrong with it
        if sent and not has_faults:
            if "_try" not in sent:
                for form in rows:
                    if form.has_changed():
                        form.save()
                messages.success(request, _("Saved. The change applies from tomorrow night."))
                return redirect("admin:retention")
            kept = {form.rule.name: form.cleaned_data["days"] for form in rows}
        runs = last_runs()
        counted = [
            (form, form.rule.count(timedelta(days=kept[form.rule.name])), runs.get(form.rule.name)) for form in rows
        ]
        status = 422 if has_faults else 200
        return site.show(request, "admin/retention.html", _("How long data are kept"), status, rows=counted)

    return [path("retention/", site.admin_view(page), name="retention")]
