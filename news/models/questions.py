"""The questions that an event or a survey asks, and the replies to them.

A question and its choices are identified by their Lithuanian words, which are fixed once somebody has answered. So a
reply belongs to the words that its page showed, and can be read without the post.
"""

from dataclasses import dataclass
from typing import TypedDict

from django.db import models
from django.db.models import CheckConstraint, Q
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import PlainInMigrations, lines

LABEL_LENGTH = 300

# A text or the chosen choices, by the question. A question that was left open has no entry.
type Replies = dict[str, str | list[str]]


def questions_with_text(replies: Replies) -> list[str]:
    return [label for label, reply in replies.items() if isinstance(reply, str)]


def _join_choices(choices: list[str]) -> str:
    """List the choices in one line, unless their own semicolons would make that ambiguous."""
    if any(";" in choice for choice in choices):
        return "\n".join(choices)
    return "; ".join(choices)


class StoredQuestion(TypedDict):
    label_lt: str
    kind: str
    options_lt: str
    is_required: bool
    label_en: str
    options_en: str


@dataclass(frozen=True)
class Question:
    class Kind(models.TextChoices):
        TEXT = "text", _("A text")
        ONE = "one", _("One choice from a list")
        SEVERAL = "several", _("Several choices from a list")

    label_lt: str
    kind: str = "text"
    # The choices, one on each line. English has as many, or none.
    options_lt: str = ""
    is_required: bool = False
    label_en: str = ""
    options_en: str = ""

    label = Bilingual()
    options = Bilingual()

    @property
    def choices(self) -> dict[str, str]:
        """Return the choices in the current language, by their Lithuanian words."""
        return dict(zip(lines(self.options_lt), lines(self.options), strict=True))

    def reply_in_words(self, replies: Replies) -> str:
        """Return the reply to this question in the current language, or an empty string."""
        reply = replies.get(self.label_lt, "")
        if isinstance(reply, str):
            return reply
        return _join_choices([words for choice, words in self.choices.items() if choice in reply])


class QuestionsField(PlainInMigrations, models.JSONField):
    def in_words(self, stored: list[StoredQuestion]) -> str:
        paragraphs = []
        for entry in stored:
            question = Question(**entry)
            words = [question.label_lt, *lines(question.options_lt), question.label_en, *lines(question.options_en)]
            words.append(str(Question.Kind(question.kind).label))
            if question.is_required:
                words.append(str(_("An answer is required")))
            paragraphs.append(" / ".join(filter(None, words)))
        return "\n".join(paragraphs)


class RepliesField(PlainInMigrations, models.JSONField):
    def in_words(self, stored: Replies) -> str:
        return "\n".join(
            f"{label} – {reply if isinstance(reply, str) else _join_choices(reply)}" for label, reply in stored.items()
        )


class QuestionDetails(models.Model):
    """The questions of an event or a survey.

    A survey shares `answer_by` and `is_closed_early` with calls, and `invited_area` with events.
    """

    is_survey = models.BooleanField(_("survey"), default=False, db_default=False)
    questions = QuestionsField(_("questions"), default=list, db_default=[], blank=True)

    class Meta:
        abstract = True
        constraints = [
            CheckConstraint(
                condition=Q(is_survey=False)
                | Q(answer_by__isnull=False, members_only=True, is_event=False, is_call=False, is_page=False),
                name="survey_is_only_a_survey",
            )
        ]

    @property
    def asked(self) -> list[Question]:
        return [Question(**entry) for entry in self.questions]
