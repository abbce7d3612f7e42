"""The page of the settings that says what an approved applicant must do."""

from typing import Any

from django import forms
from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404
from django.urls import URLPattern, path
from django.utils.html import format_html
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications.desk.rule import link_to_rules
from applications.models import AdmissionTerms, Attachment, TermsFile
from applications.models.terms import settings_with_entry_fee
from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import state_of_fields
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.uploads.documents import DocumentsField
from cluster_portal.base.uploads.fields import check_uploads
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Step
from members.models import User


class _PapersChoice(forms.ModelMultipleChoiceField):
    widget = forms.CheckboxSelectMultiple

    def label_from_instance(self, paper: TermsFile | Attachment) -> str:
        return format_html('<a href="{}">{}</a>', paper.get_absolute_url(), paper.name)


class PapersForm(Prompts, forms.Form):
    """A form in which the papers to sign are chosen, for all applicants or for one."""

    new_papers = DocumentsField(
        label=_("Add papers to sign"), help_text=_("For example, PDF or Word documents."), required=False
    )

    def offer_papers(self, papers: QuerySet[TermsFile] | QuerySet[Attachment]) -> None:
        if papers:
            self.fields["papers"] = _PapersChoice(
                papers,
                label=_("Papers to sign"),
                help_text=_("Untick a file to remove it."),
                initial=list(papers),
                required=False,
            )
        # This moves the field to the end, below the stored papers.
        self.fields["new_papers"] = self.fields.pop("new_papers")


class EditTerms(Step[AdmissionTerms], PapersForm, forms.ModelForm):
    title = _("After approval")
    button = _("Save")
    log_message = gettext_noop("The terms of admission were changed")
    will_do = [
        _("If you tick anything, your next step after an approval is to tell the applicant what remains."),
        _("“How to join” shows it with your words, but without the files."),
    ]

    class Meta:
        model = AdmissionTerms
        fields = ["asks_fee", "asks_papers", "instructions_lt", "instructions_en"]
        widgets = dict.fromkeys(["instructions_lt", "instructions_en"], forms.Textarea(attrs={"rows": 3}))
        help_texts = {
            "instructions_lt": _(
                "Optional. For example, say who signs. You choose the last day later, for each applicant."
            )
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.offer_papers(TermsFile.objects.all())

    def state(self) -> str:
        stored = {name: getattr(self.record, name) for name in self.Meta.fields}
        return state_of_fields({**stored, "papers": TermsFile.objects.all()})

    def clean_asks_fee(self) -> bool:
        if self.cleaned_data["asks_fee"] and not settings_with_entry_fee().exists():
            raise forms.ValidationError(gettext("First enter the entry fee and the account under Settings → Fees."))
        return self.cleaned_data["asks_fee"]

    def take(self, by: User) -> str:
        self.save()
        TermsFile.objects.exclude(pk__in=self.cleaned_data.get("papers", [])).delete()
        for file in self.cleaned_data["new_papers"]:
            TermsFile().keep(*file)
        return gettext("Saved.")

    def back_url(self) -> str:
        return link_to_rules().url

    def extra_context(self) -> dict[str, object]:
        return {"back_link": link_to_rules()}


def serve_terms_file(request: HttpRequest, pk: int) -> HttpResponseBase:
    if not works_on(request.user, DeskArea.SETTINGS) and not works_on(request.user, DeskArea.APPLICATIONS):
        raise PermissionDenied
    return attachment_response(request, get_object_or_404(TermsFile, pk=pk))


@admin.register(AdmissionTerms)
class AdmissionTermsAdmin(DeskAdmin):
    section = "settings"
    list_title = change_title = EditTerms.title

    def get_urls(self) -> list[URLPattern]:
        return [
            self.page("", self.edit_view, "changelist"),
            self.page("<int:pk>/change/", self.edit_view, "change"),
            path(
                "files/<int:pk>/", self.admin_site.admin_view(serve_terms_file), name="applications_admissionterms_file"
            ),
        ]

    def edit_view(self, request: HttpRequest, pk: int = 1) -> HttpResponse:
        if request.method == "POST":
            check_uploads(EditTerms.base_fields, request.FILES)
            lock_table(AdmissionTerms)
        terms = AdmissionTerms.current()
        step = EditTerms(submitted_data(request), request.FILES or None, record=terms, instance=terms)
        return self.run_step(request, step)
