"""The forms in which the coordinator writes and corrects a question."""

import re
from datetime import date, timedelta
from hashlib import sha256
from uuid import uuid4

from django import forms
from django.conf import settings
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.urls import reverse
from django.utils import timezone
from django.utils.datastructures import MultiValueDict
from django.utils.html import format_html
from django.utils.text import capfirst
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from applications.models import Question
from applications.models.question import DECISION_LENGTH, MOST_DECISIONS, TEXT_LENGTH, TITLE_LENGTH, Decision
from applications.questions.rules import NamedRule
from applications.questions.workflow import validate_decisions, validate_last_day
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.editing import copy_data_with_value
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.text.cleaning import clean_line, clean_text
from cluster_portal.base.uploads.attachments import CheckedFile, format_size_limit
from cluster_portal.base.uploads.documents import DocumentsField

CHOOSE_LAST_DAY = _("Choose the last day of voting.")
WRITE_THE_REASON = _("Write the reason; those who vote will read it.")
DECISION_NUMBERS = range(1, MOST_DECISIONS + 1)
RULE_HINTS = {
    NamedRule.SIMPLE: _("Usual for a budget or a fee. Abstentions count for neither side."),
    NamedRule.TWO_THIRDS: _("Usual for changing the statutes. Abstaining has the effect of voting against."),
    NamedRule.MORE_THAN_HALF: _("Abstaining or not voting has the effect of voting against."),
    NamedRule.UNANIMITY: _("Usual under a joint-activity agreement. It fails if anybody does not vote."),
}


def suggest_last_day() -> date:
    return timezone.localdate() + timedelta(weeks=2)


def last_day_field() -> forms.DateField:
    """Return the field for the last day of a vote that opens today."""
    return DatePickerField(label=_("Last day"), initial=suggest_last_day, validators=[validate_last_day])


def reason_field() -> forms.CharField:
    """Return the field for the reason why a vote is extended, cancelled or corrected."""
    return textarea_field(_("Reason"), _("Those who vote read exactly these words."), max_length=2000, rows=4)


def _list_rules_with_hints() -> list[tuple[str, str]]:
    markup = '{} <span class="meta rule-hint">{}</span>'
    return [(rule.value, format_html(markup, rule.label, RULE_HINTS[rule])) for rule in NamedRule]


class QuestionForm(Prompts, forms.Form):
    """A question that is not stored yet. The cleaned data are the keyword arguments of `open_question`."""

    prompts = {
        "title": _("Give the question a short title."),
        "text": _("Write the proposed decision."),
        "last_day": CHOOSE_LAST_DAY,
    }

    token = forms.UUIDField(widget=forms.HiddenInput, initial=uuid4)
    title = forms.CharField(label=capfirst(pgettext_lazy("question", "title")), max_length=TITLE_LENGTH)
    text = textarea_field(
        capfirst(_("proposed decision")),
        _("Write it as the minutes should record it, for example, “To approve the attached budget.”"),
        max_length=TEXT_LENGTH,
    )
    files = DocumentsField(label=_("Attach files"), required=False)  # type: ignore[assignment]
    electorate = forms.ChoiceField(
        label=capfirst(_("who votes")),
        choices=[(one.value, capfirst(one.label)) for one in reversed(Question.Electorate)],
        initial=Question.Electorate.MEMBERS,
        widget=forms.RadioSelect,
    )
    last_day = last_day_field()
    majority = forms.ChoiceField(
        label=_("What it takes to pass"),
        help_text=_("Under every rule, more than half must take part. Choose the one that your statutes ask for."),
        choices=_list_rules_with_hints,
        initial=NamedRule.SIMPLE,
        widget=forms.RadioSelect,
    )

    def __init__(self, data: QueryDict | None, files: MultiValueDict[str, UploadedFile] | None) -> None:
        super().__init__(data, files)
        self.fields["files"].help_text = gettext(
            "PDF, documents, workbooks or slides: at most %(count)d, up to %(size)s each."
        ) % {"count": settings.ATTACHMENTS_MAX, "size": format_size_limit()}
        self.shared_names = list(self.fields)
        for number in DECISION_NUMBERS:
            self._add_decision_fields(number)
        self.prompt_fields()
        self.fields["text"].required = not self.has_decisions

    def _add_decision_fields(self, number: int) -> None:
        self.fields[f"decision_{number}"] = forms.CharField(
            label=gettext("Decision no. %(number)d") % {"number": number},
            required=False,
            max_length=DECISION_LENGTH,
            # The style sheet tells an empty field by its placeholder.
            widget=forms.Textarea(attrs={"rows": 2, "placeholder": " "}),
        )
        self.fields[f"majority_{number}"] = forms.ChoiceField(
            label=gettext("What it takes to pass no. %(number)d") % {"number": number},
            required=False,
            choices=[("", gettext("The rule chosen below")), *NamedRule.choices],
        )

    @property
    def decision_fields(self) -> list[tuple[forms.BoundField, forms.BoundField]]:
        return [(self[f"decision_{number}"], self[f"majority_{number}"]) for number in DECISION_NUMBERS]

    @property
    def has_decisions(self) -> bool:
        return any(clean_line(text.data or self.initial.get(text.name, "")) for text, _majority in self.decision_fields)

    def clean(self) -> None:
        """Gather the decisions that were written into one list."""
        decisions = {}
        for number in DECISION_NUMBERS:
            # A sentence that is pasted from an agenda brings its number.
            text = re.sub(r"^\d[.)] ", "", clean_line(self.cleaned_data.pop(f"decision_{number}", "")))
            majority = self.cleaned_data.pop(f"majority_{number}", "") or self.cleaned_data.get("majority", "")
            if text:
                decisions[number] = Decision(text=text, majority=majority)
        self.cleaned_data["decisions"] = list(decisions.values())
        if self.errors:
            return
        try:
            validate_decisions(self.cleaned_data["decisions"])
        except forms.ValidationError as error:
            self.add_error(f"decision_{min(decisions)}", error)

    def clean_title(self) -> str:
        """Return the title as it will be stored, so that the preview is exact."""
        return str(self.fields["title"].clean(clean_line(self.cleaned_data["title"])))

    def clean_text(self) -> str:
        """Return the text as it will be stored, so that the preview is exact."""
        return str(self.fields["text"].clean(clean_text(self.cleaned_data["text"])))

    def clean_files(self) -> list[CheckedFile]:
        files: list[CheckedFile] = self.cleaned_data["files"]
        if len(files) > settings.ATTACHMENTS_MAX:
            message = gettext("Too many files: the limit is %(count)d.")
            raise forms.ValidationError(message % {"count": settings.ATTACHMENTS_MAX})
        return files

    def keep_files(self) -> list[dict[str, str]]:
        """Store the accepted files for the next request, and return the name and the token of each."""
        return list(self["files"].subwidgets[0].data["kept"])

    def matches(self, question: Question) -> bool:
        """Return whether this valid form asks for exactly the vote that the question has."""
        stored = {
            "token": question.token,
            "title": question.title,
            "text": question.text,
            "decisions": question.decisions,
            "files": [(file.name, file.sha256) for file in question.documents],
            "electorate": question.electorate,
            "last_day": question.ballot.last_day,
            "majority": question.ballot.rule.threshold,
        }
        files = [(one.name, sha256(b"".join(one.content.chunks())).hexdigest()) for one in self.cleaned_data["files"]]
        if question.corrects:
            stored["reason"] = question.corrects.cancellation_reason
        return stored == {**self.cleaned_data, "files": files}

    def refuse_as_used(self, opened: Question) -> None:
        """Say that this form has opened a vote already, and give it a new token, with which it can open another."""
        message = gettext(
            "This form has opened a vote already, and that vote was not changed. If you go on, you open a second one."
            " See the first one:"
        )
        url = reverse("admin:question", args=[opened.pk])
        self.add_error(None, format_html('{} <a href="{}">{}</a>', message, url, opened))
        self.data = copy_data_with_value(self.data, "token", str(uuid4()))


class CorrectionForm(QuestionForm):
    """A question that will replace an open one. It begins as a copy of that one."""

    prompts = {**QuestionForm.prompts, "reason": WRITE_THE_REASON}
    field_order = ["reason"]

    reason = reason_field()

    def __init__(
        self, data: QueryDict | None, files: MultiValueDict[str, UploadedFile] | None, earlier: Question
    ) -> None:
        """Fill in the values of the `earlier` question, and offer its files as if they had just been chosen."""
        super().__init__(data, files)
        self.initial = {
            "title": earlier.title,
            "text": earlier.text,
            "electorate": earlier.electorate,
            "majority": earlier.ballot.rule.threshold,
        }
        for number, decision in enumerate(earlier.decisions, start=1):
            self.initial[f"decision_{number}"] = decision["text"]
            if decision["majority"] != self.initial["majority"]:
                self.initial[f"majority_{number}"] = decision["majority"]
        if earlier.ballot.last_day > timezone.localdate():
            self.initial["last_day"] = earlier.ballot.last_day
        self.missing_files: list[str] = []
        if not self.is_bound:
            for document in earlier.documents:
                try:
                    with document.file.open() as content:
                        self.fields["files"].widget.keep(document.name, content)
                except FileNotFoundError:
                    self.missing_files.append(document.name)

    def clean_reason(self) -> str:
        """Return the reason as it will be stored, so that the preview is exact."""
        return str(self.fields["reason"].clean(clean_text(self.cleaned_data["reason"])))
