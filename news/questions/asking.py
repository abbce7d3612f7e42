"""Asks a post's questions in a form, on the site or at the desk."""

from collections.abc import Container, Sequence
from hashlib import sha256
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext

from cluster_portal.base.forms.editing import OptimisticLockForm, copy_data_with_value, state_of_fields
from cluster_portal.base.text.bilingual import current_language, text_language
from news.models import Post
from news.models.questions import Question, Replies

PREFIX = "reply_"
TEXT_LENGTH = 1000


class RepliesForm(OptimisticLockForm):
    """A form that ends with a post's questions, once `ask` has added them.

    It is refused once if the questions or the stored replies have changed since its page was opened. A form that saves
    must be built under the post's row lock.
    """

    asked: Sequence[Question] = ()
    given: Replies | None = None

    def ask(self, post: Post, given: Replies | None = None, *, may_skip: bool = False) -> None:
        """Add a field for each question, filled with the stored replies. With `may_skip`, none is required."""
        self.asked = post.asked
        self.given = given
        shown: dict[str, object] = {"questions": post.questions, "rest": self.initial["seen"]}
        for question in self.asked:
            name = field_name(question)
            self.fields[name] = _build_field(question, is_required=question.is_required and not may_skip)
            shown[name] = self.initial[name] = _as_input(question, given or {})
        self.initial["seen"] = state_of_fields(shown)
        self.prompt_fields()

    def replies(self) -> Replies:
        replies: Replies = {}
        for question in self.asked:
            reply = self.cleaned_data.get(field_name(question))
            if not reply:
                continue
            if question.kind == Question.Kind.TEXT:
                replies[question.label_lt] = reply
            else:
                chosen = reply if isinstance(reply, list) else [reply]
                replies[question.label_lt] = [choice for choice in question.choices if choice in chosen]
        return replies

    def clean(self) -> dict[str, Any]:
        # The second half of a double press finds its own replies, which is no reason to refuse it.
        if self.asked and self.replies() == self.given and not self.errors and not self.stray_replies():
            self.data = copy_data_with_value(self.data, "seen", self.initial["seen"])
        return super().clean()

    def stray_replies(self) -> str:
        """Return what was typed for questions that have since been reworded or removed."""
        if not isinstance(self.data, QueryDict):
            return ""
        return typed_replies(self.data, without=self.fields)

    def why_stale(self) -> str:
        stray = self.stray_replies()
        if not (self.asked or stray):
            return super().why_stale()
        message = gettext(
            "Nothing was saved: the questions or the answers have changed since you opened this page. Check them and"
            " send the form again."
        )
        if stray:
            message += " " + gettext("Your answer to a question that is no longer asked: %(text)s") % {"text": stray}
        return message


def field_name(question: Question) -> str:
    """Return a name that changes with the question's words, so that no reply can land on another question."""
    return PREFIX + sha256(f"{question.kind} {question.label_lt}".encode()).hexdigest()[:12]


def typed_replies(data: QueryDict, without: Container[str] = ()) -> str:
    """Return the posted replies, one on each line, for a page that cannot save them."""
    replies = [values for name, values in data.lists() if name.startswith(PREFIX) and name not in without]
    return "\n".join("; ".join(values) for values in replies if any(values))


def _as_input(question: Question, given: Replies) -> str | list[str]:
    reply = given.get(question.label_lt)
    if question.kind == Question.Kind.SEVERAL:
        return reply or []
    if question.kind == Question.Kind.ONE and reply:
        return reply[0]
    return reply or ""


def _build_field(question: Question, *, is_required: bool) -> forms.Field:
    label = _in_language(question.label, text_language(question, "label"))
    if not question.is_required:
        label = format_html("{} {}", label, gettext("(optional)"))
    choices = [
        (choice, _in_language(words, text_language(question, "options"))) for choice, words in question.choices.items()
    ]
    field: forms.Field
    if question.kind == Question.Kind.TEXT:
        field = forms.CharField(max_length=TEXT_LENGTH, widget=forms.Textarea({"rows": 2}), required=is_required)
    elif question.kind == Question.Kind.SEVERAL:
        field = forms.MultipleChoiceField(choices=choices, widget=forms.CheckboxSelectMultiple, required=is_required)
    else:
        if not is_required:
            # A radio button cannot be unticked.
            choices.append(("", escape(gettext("No answer"))))
        field = forms.ChoiceField(choices=choices, widget=forms.RadioSelect, required=is_required)
    field.label = label
    field.label_suffix = ""
    field.error_messages["required"] = gettext("Answer this question.")
    field.error_messages["invalid_choice"] = gettext("“%(value)s” is no longer among the choices.")
    return field


def _in_language(words: str, language: str) -> SafeString:
    if language == current_language():
        return escape(words)
    return format_html('<span lang="{}">{}</span>', language, words)
