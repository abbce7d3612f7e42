"""Formats an application's answers for the review, the ballot, the desk and the submitted copy."""

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from applications.models import Application, Attachment, Section
from applications.models.answers import ANSWERS, AnswerField, Readers
from applications.models.own_questions import OwnAnswer, own_answers_of
from cluster_portal.base.forms.changes import format_field_value, get_forward_field
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.base.text.cleaning import WebsiteField


class Answer(NamedTuple):
    """One answer, formatted for display."""

    label: str
    text: str
    language: str = ""  # This is set only for fields that have one version per language.
    website: str = ""
    tags: Sequence[str] = ()  # A page shows offers and needs under their names in its own language.
    change_url: str = ""
    warning: str = ""
    files: Sequence[Attachment] = ()

    @property
    def has_long_label(self) -> bool:
        """Whether the label is too long for a narrow column, so that it stands above the answer."""
        return len(self.label) > 60


def format_answers(values: Mapping[str, object]) -> dict[AnswerField, Answer]:
    """Format the values that are not empty. Of a text that is given in both languages, only the reader's is kept."""
    answers = {}
    for field in ANSWERS:
        column = get_forward_field(Application, field.name)
        text = format_field_value(column, values.get(field.name))
        stem, _separator, language = field.name.rpartition("_")
        if language not in ("lt", "en"):
            language = ""
        elif language != current_language() and values.get(f"{stem}_{current_language()}"):
            continue
        if text:
            website = text if isinstance(column, WebsiteField) else ""
            answers[field] = Answer(str(field.label), text, language, website)
    return answers


def format_own_answers(own_answers: Sequence[OwnAnswer]) -> dict[AnswerField, Answer]:
    """Format the answers to the cluster's questions. An empty one gets a dash, because a reader may miss it."""
    answers = {}
    for answer in own_answers:
        field = AnswerField(answer.question.field_name, answer.question.label, Section.QUESTIONS, Readers.VOTERS)
        answers[field] = Answer(answer.question.label, answer.text or "–", files=answer.files)
    return answers


def present_answers(
    application: Application, readers: Readers = Readers.DESK, without: Collection[str] = ()
) -> dict[AnswerField, Answer]:
    """Return the answers that the `readers` may see. `without` names those that their page shows elsewhere."""
    values = {}
    for field in ANSWERS:
        if field.readers <= readers and field.name not in without:
            value = getattr(application, field.name)
            if get_forward_field(Application, field.name).many_to_many:
                value = list(value.all())
            values[field.name] = value
    answers = format_answers(values)
    for field, answer in answers.items():
        if field.name in ("offers", "seeks"):
            answers[field] = answer._replace(tags=values[field.name])
    if readers >= Readers.VOTERS:
        answers |= format_own_answers(own_answers_of(application))
    return answers
