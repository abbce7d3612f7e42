"""The section of the application form that has the cluster's own questions."""

import json
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from applications.form.documents import DocumentField
from applications.form.forms import SectionForm
from applications.models import Application, FormQuestion
from applications.models.own_questions import ANSWER_LENGTH_MAX, OwnAnswer, load_answers, own_answers_of
from applications.workflow.joining import CHECK_ANSWER
from cluster_portal.base.forms.editing import ShownStateField, copy_data_with_value, hash_field_values


class OwnQuestionsForm(SectionForm):
    """The answers share one column, but each is guarded against a colleague's edit as if it had its own."""

    wording = ShownStateField(label="", required=False)

    class Meta:
        model = Application
        fields = ()

    def __init__(self, *args: Any, lenient: bool = False, **kwargs: Any) -> None:
        self.answers: dict[str, OwnAnswer] = {}
        super().__init__(*args, **kwargs)
        for answer in own_answers_of(self.instance):
            self.answers[answer.question.field_name] = answer
            self.fields[answer.question.field_name] = self._build_field(answer)
            if answer.is_for_other_words:
                self.fields[answer.question.field_name].label = CHECK_ANSWER % {"question": answer.question}
        self.set_fields_required(not lenient)
        self.prompt_fields()
        self.names = [name for name in self.answers if not isinstance(self.fields[name], DocumentField)]
        self.stored = self.values_in(self.instance)
        self.initial.update(self.stored, seen=json.dumps(hash_field_values(self.stored)))
        self.initial["wording"] = "-".join(str(answer.question.wording_checksum) for answer in self.answers.values())

    def clean(self) -> dict[str, Any]:
        """Refuse the answers once if their page showed other questions."""
        cleaned = super().clean()
        wording = self.initial["wording"]
        if self.data.get("wording", wording) != wording:
            self.data = copy_data_with_value(self.data, "wording", wording)
            raise forms.ValidationError(_("The cluster has just changed its questions. Check your answers again."))
        return cleaned

    def _build_field(self, answer: OwnAnswer) -> forms.Field:
        question = answer.question
        if question.kind == FormQuestion.Kind.DOCUMENT:
            return DocumentField(answer)
        if question.kind == FormQuestion.Kind.TICK:
            return forms.BooleanField(label=question.label, error_messages={"required": _("Tick this to apply.")})
        if question.kind == FormQuestion.Kind.CHOICE:
            choices = question.choices
            if not question.is_required:
                choices[""] = _("Not chosen")
            return forms.ChoiceField(
                label=question.label,
                choices=choices,
                widget=forms.RadioSelect,
                error_messages=dict.fromkeys(["required", "invalid_choice"], _("Choose one of the answers.")),
            )
        return forms.CharField(
            label=question.label,
            max_length=ANSWER_LENGTH_MAX,
            widget=forms.Textarea({"rows": 3}),
            error_messages={"required": _("Write your answer.")},
        )

    def set_fields_required(self, required: bool) -> None:
        for name, answer in self.answers.items():
            self.fields[name].required = required and answer.question.is_required

    def values_in(self, application: Application) -> dict[str, object]:
        values = {answer.question.field_name: answer.value for answer in own_answers_of(application)}
        return {name: self.fields[name].to_python(values.get(name)) for name in self.names}

    def stored_in_words(self, name: str) -> str:
        return self.answers[name].text

    def restore(self, name: str) -> None:
        """Do nothing, because validation writes no answer into the application."""

    def changed_fields(self) -> set[str]:
        return {"own_answers"} if super().changed_fields() else set()

    def save_files(self) -> bool:
        has_saved = False
        for field in self.fields.values():
            if isinstance(field, DocumentField):
                has_saved |= field.save(self.instance)
        return has_saved

    def save_application(self) -> None:
        # A draft keeps its answer to a retired question, which may be brought back.
        answers = {answer.question.field_name: answer for answer in load_answers(self.instance.own_answers)}
        answers |= self.answers
        for name in self.names:
            if name in self.cleaned_data:
                answers[name] = answers[name]._replace(value=self.cleaned_data[name])
        self.instance.own_answers = [answer.as_stored() for answer in answers.values()]
        super().save_application()
