"""The cluster's own questions in the application form, and an applicant's answers to them."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple, TypedDict
from zlib import crc32

from django.db import models
from django.forms import model_to_dict
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField, LongTextField, PlainInMigrations, lines

if TYPE_CHECKING:
    from applications.models.application import Application, Attachment

QUESTIONS_MAX = 15
ANSWER_LENGTH_MAX = 2000


class FormQuestion(models.Model):
    """A question that the coordinator has added. Its kind never changes, and it is retired instead of deleted."""

    class Kind(models.TextChoices):
        TEXT = "text", _("A text")
        CHOICE = "choice", _("One choice from a list")
        TICK = "tick", _("A statement to tick")
        DOCUMENT = "document", _("A document")

    kind = models.CharField(_("kind of answer"), max_length=10, choices=Kind, default=Kind.TEXT)
    label_lt = LineField(_("question (Lithuanian)"), max_length=300)
    label_en = LineField(_("question (English)"), max_length=300)
    options_lt = LongTextField(_("choices (Lithuanian)"), max_length=1000, blank=True)
    options_en = LongTextField(_("choices (English)"), max_length=1000, blank=True)
    is_required = models.BooleanField(pgettext_lazy("question", "required"), default=False)
    is_asked = models.BooleanField(_("shown in the form"), default=True)
    position = models.PositiveSmallIntegerField(_("position"), default=0)

    label = Bilingual()
    options = Bilingual()

    class Meta:
        verbose_name = _("question in the application form")
        verbose_name_plural = _("questions in the application form")
        ordering = ["-is_asked", "position", "pk"]

    def __str__(self) -> str:
        return self.label

    @classmethod
    def asked(cls) -> models.QuerySet[FormQuestion]:
        return cls.objects.filter(is_asked=True)

    @property
    def field_name(self) -> str:
        """The key of the answer. A reworded statement gets a new one, because nobody has ticked those words."""
        if self.kind == self.Kind.TICK:
            return f"question_{self.pk}_{self.wording_checksum}"
        return f"question_{self.pk}"

    @property
    def wording_checksum(self) -> int:
        return crc32(f"{self.label_lt} {self.label_en}".encode())

    @property
    def choices(self) -> dict[str, str]:
        """The choices by their Lithuanian words, which unlike a number keep their meaning when the list changes."""
        return dict(zip(lines(self.options_lt), lines(self.options), strict=False))


class StoredAnswer(TypedDict):
    question: Mapping[str, object]
    value: str | bool | None


class OwnAnswer(NamedTuple):
    """An answer, which may be empty, with its question as it was asked. A document's `value` names its files."""

    question: FormQuestion
    value: str | bool | None = ""
    files: Sequence[Attachment] = ()
    # In a draft, the question may have had other words when the answer was saved.
    is_for_other_words: bool = False

    @property
    def text(self) -> str:
        if self.value is None:
            return ""
        if self.question.kind == FormQuestion.Kind.TICK:
            return gettext("yes") if self.value else gettext("not ticked")
        text = str(self.value)
        return self.question.choices.get(text, text)

    def as_stored(self) -> StoredAnswer:
        return {"question": model_to_dict(self.question, exclude=["is_asked", "position"]), "value": self.value}


def load_answers(stored: Sequence[StoredAnswer]) -> list[OwnAnswer]:
    return [OwnAnswer(FormQuestion(**entry["question"]), entry["value"]) for entry in stored]


def blank_answers(stored: Sequence[StoredAnswer]) -> list[StoredAnswer]:
    """Keep only the questions. An erased value is None, because an empty one would read as "not ticked"."""
    return [{"question": entry["question"], "value": None} for entry in stored]


class OwnAnswersField(PlainInMigrations, models.JSONField):
    """A JSON field with a list of `StoredAnswer`."""

    def in_words(self, stored: Sequence[StoredAnswer]) -> str:
        return "\n".join(f"{answer.question} – {answer.text}" for answer in load_answers(stored) if answer.text)


def own_answers_of(application: Application) -> list[OwnAnswer]:
    """Return an answer for each question. A draft has the current questions, and others those of their submission."""
    given = {answer.question.field_name: answer for answer in load_answers(application.own_answers)}
    questions = [answer.question for answer in given.values()]
    if not application.submitted_at and not application.received_on:
        questions = list(FormQuestion.asked())
    attachments = []
    if questions and application.pk:
        attachments = list(application.attachments.all())
    answers = []
    for question in questions:
        saved = given.get(question.field_name, OwnAnswer(question))
        value = saved.value
        files = [file for file in attachments if file.question_id == question.pk]
        if question.kind == FormQuestion.Kind.DOCUMENT and application.is_editable:
            value = ", ".join(file.name for file in files)
        elif question.kind == FormQuestion.Kind.CHOICE and value not in question.choices:
            value = ""
        is_reworded = saved.question.wording_checksum != question.wording_checksum
        answers.append(OwnAnswer(question, value, files, is_for_other_words=is_reworded and bool(value)))
    return answers
