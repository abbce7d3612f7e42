"""A readable copy of a submitted application, for a web page or as a PDF."""

from typing import Any, NamedTuple

from django.utils import formats, timezone, translation
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import Application, Revision, Section
from applications.models.application import SECTION_FIELDS
from applications.models.revision import load_related_objects
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.forms.changes import format_field_value, get_forward_field
from cluster_portal.mail.outbox import AttachedFile
from cluster_portal.reports import documents


class Answer(NamedTuple):
    """One field of an application, formatted for display."""

    label: str
    text: str
    language: str = ""  # This is set only for fields that have one version per language.


def answers_by_section(revision: Revision) -> list[tuple[str, list[Answer]]]:
    """Return (title, non-empty answers) for each form section of a submitted version of an application.

    Sections without answers are left out. The coordinator's question and its answer, if any, come first.
    """
    load_related_objects([revision])
    sections = []
    if revision.question:
        clarification = [
            format_answer(Revision, "question", revision.question),
            format_answer(Revision, "answer", revision.answer),
        ]
        sections.append((_("Clarification"), clarification))
    values = revision.answers
    for section, names in SECTION_FIELDS.items():
        answers = [format_answer(Application, name, values[name]) for name in names if name in values]
        sections.append((str(section.label), answers))
    files = ", ".join(localize_stored_date(file) for file in revision.files)
    sections.append((str(Section.ATTACHMENTS.label), [Answer(_("Files"), files)]))

    filled_sections = []
    for title, answers in sections:
        filled = [answer for answer in answers if answer.text]
        if filled:
            filled_sections.append((title, filled))
    return filled_sections


def format_answer(model: type[Application | Revision], name: str, value: Any) -> Answer:
    """Format the value of the model field `name` for display, together with the field's label."""
    field = get_forward_field(model, name)
    return Answer(str(capfirst(field.verbose_name)), format_field_value(field, value), language_of_field(name))


def language_of_field(name: str) -> str:
    """Return "lt" or "en" for a field name with that suffix, such as `summary_lt`, or else an empty string."""
    if name.endswith(("_lt", "_en")):
        return name[-2:]
    return ""


def render_revision_pdf(revision: Revision, language: str) -> AttachedFile:
    """Render one submitted version of an application as a PDF in the given language."""
    application = revision.application
    with translation.override(language):
        moment = formats.date_format(timezone.localtime(revision.submitted_at), "DATETIME_FORMAT")
        parts = [
            {
                "title": title,
                "rows": [[{"label": row.label, "text": row.text, "long": True}] for row in rows],
                "left": "",
            }
            for title, rows in answers_by_section(revision)
        ]
        content = documents.render_record_pdf(
            _("Application to become a member"),
            f"{application.reference} · {application}",
            _("Submitted on %(moment)s.") % {"moment": moment},
            [{"title": "", "parts": parts}],
        )
    return AttachedFile(revision.file_name, content)
