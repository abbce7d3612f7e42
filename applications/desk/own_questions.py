"""The pages of the settings on which the coordinator adds the cluster's own questions to the application form."""

from django import forms
from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import URLPattern, reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.desk.rule import link_to_rules
from applications.form.own_questions import OwnQuestionsForm
from applications.models import FormQuestion
from applications.models.own_questions import QUESTIONS_MAX
from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.text.cleaning import lines
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.navigation import Link


class FormQuestionForm(EditForm):
    # This is shown once the form has refused choices that changed their translations.
    corrects_pairs = forms.BooleanField(
        label=_("I am correcting translations that were mixed up"), required=False, widget=forms.HiddenInput
    )

    class Meta:
        widgets = {
            "kind": forms.RadioSelect({"class": "radiolist"}),
            **dict.fromkeys(["label_lt", "label_en"], forms.Textarea({"rows": 2})),
            **dict.fromkeys(["options_lt", "options_en"], forms.Textarea({"rows": 5})),
        }
        help_texts = {
            "kind": _("It cannot be changed later."),
            "label_lt": _("Do not ask for personal data, because the answers stay on record after an admission."),
            "options_lt": _(
                "One to a line, in the same order in both languages. A draft loses a choice that you reword."
            ),
            "is_asked": _("Untick it to retire the question. Submitted applications keep their answers."),
        }

    def clean(self) -> dict[str, object]:
        cleaned = super().clean()
        others = FormQuestion.asked().exclude(pk=self.instance.pk)
        if cleaned.get("is_asked", self.instance.is_asked) and others.count() >= QUESTIONS_MAX:
            message = gettext("The form can have at most %(max)d questions. Retire another one first.")
            self.add_error(None, message % {"max": QUESTIONS_MAX})
        if cleaned.get("kind", self.instance.kind) != FormQuestion.Kind.CHOICE:
            cleaned |= {"options_lt": "", "options_en": ""}
        elif "options_lt" in cleaned and "options_en" in cleaned:
            lithuanian = lines(cleaned["options_lt"])
            if len(set(lithuanian)) < 2:
                self.add_error("options_lt", gettext("Enter at least two choices, one to a line."))
            elif len(lines(cleaned["options_en"])) != len(lithuanian):
                self.add_error("options_en", gettext("Enter as many choices as in Lithuanian."))
            elif not cleaned.get("corrects_pairs"):
                self._refuse_swapped_translations(lithuanian, lines(cleaned["options_en"]))
        return cleaned

    def _refuse_swapped_translations(self, lithuanian: list[str], english: list[str]) -> None:
        stored = dict(zip(lines(self.instance.options_lt), lines(self.instance.options_en), strict=False))
        for choice, translation in zip(lithuanian, english, strict=True):
            if choice in stored and translation != stored[choice] and translation in stored.values():
                message = gettext("“%(lt)s” would be “%(en)s” in English. Put both lists in the same order.")
                self.add_error("options_en", message % {"lt": choice, "en": translation})
                self.fields["corrects_pairs"].widget = forms.CheckboxInput()
                return


@admin.register(FormQuestion)
class FormQuestionAdmin(DeskAdmin):
    section = "settings"
    form = FormQuestionForm
    takes_new_records = True
    list_title = _("Questions for applicants")
    add_title = _("New question for applicants")
    change_title = _("Question for applicants")
    list_display = ["__str__", "kind", "is_required", "is_asked", "position"]
    list_editable = ["position"]
    sortable_by = ()
    actions = None

    class Media:
        css = {"all": ["css/desk/application.css"]}

    def lock(self, object_id: str | None) -> None:
        """Lock the whole table, because the limit and a new question's position depend on all the others."""
        lock_table(FormQuestion)

    def get_fields(self, request: HttpRequest, obj: FormQuestion | None = None) -> tuple[str, ...]:
        if obj is None:
            return ("kind", "label_lt", "label_en", "options_lt", "options_en", "is_required")
        options = ["options_lt", "options_en", "corrects_pairs"] if obj.kind == FormQuestion.Kind.CHOICE else []
        return ("label_lt", "label_en", *options, "is_required", "is_asked")

    def save_model(self, request: HttpRequest, obj: FormQuestion, form: forms.ModelForm, change: bool) -> None:
        if not change:
            obj.position = peek_next_number(FormQuestion, "position")
        super().save_model(request, obj, form, change)

    def changelist_view(self, request: HttpRequest, extra_context: object = None) -> HttpResponse:
        context = {"back_link": link_to_rules(), "has_questions": FormQuestion.asked().exists()}
        return super().changelist_view(request, context)

    def changeform_view(
        self, request: HttpRequest, object_id: str | None = None, form_url: str = "", extra_context: dict | None = None
    ) -> HttpResponse:
        back_link = Link(self.list_title, reverse("admin:applications_formquestion_changelist"))
        return super().changeform_view(request, object_id, form_url, {"back_link": back_link, **(extra_context or {})})

    def get_urls(self) -> list[URLPattern]:
        return [self.page("preview/", self.form_preview_view, "preview"), *super().get_urls()]

    def form_preview_view(self, request: HttpRequest) -> HttpResponse:
        return render(request, "applications/questions_preview.html", {"form": OwnQuestionsForm()})
