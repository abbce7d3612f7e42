"""A copy of what was submitted, as it was then: in words, and as PDF."""

from typing import Any, NamedTuple

from django.utils import formats, timezone, translation
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import Application, Revision, Section
from applications.models.application import SECTION_FIELDS
from applications.models.revision import read_choices
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.forms.changes import in_words, own_field
from cluster_portal.mail.outbox import AttachedFile
from cluster_portal.reports import documents


class Answer(NamedTuple):
    """What was filled in, as people read it again."""

    label: str
    text: str
    language: str = ""  # that of a text in one language


def copied(revision: Revision) -> list[tuple[str, list[Answer]]]:
    """Title and answers of each section in which there are any; a clarification comes first."""
    read_choices([revision])
    given = revision.answers
    sections = [
        (str(section.label), [answer(Application, name, given[name]) for name in names if name in given])
        for section, names in SECTION_FIELDS.items()
    ]
    files = ", ".join(localize_stored_date(file) for file in revision.files)
    sections.append((str(Section.ATTACHMENTS.label), [Answer(_("Files"), files)]))
    if revision.question:
        said = [answer(Revision, name, getattr(revision, name)) for name in ("question", "answer")]
        sections.insert(0, (_("Clarification"), said))
    return [(title, given) for title, rows in sections if (given := [row for row in rows if row.text])]


def answer(model: type[Application | Revision], name: str, value: Any) -> Answer:
    """The value of one field."""
    field = own_field(model, name)
    return Answer(str(capfirst(field.verbose_name)), in_words(field, value), language_of(name))


def language_of(name: str) -> str:
    """The language of a field for a text in one language."""
    return name[-2:] if name.endswith(("_lt", "_en")) else ""


def pdf(revision: Revision, language: str) -> AttachedFile:
    """The PDF in one language."""
    application = revision.application
    with translation.override(language):
        moment = formats.date_format(timezone.localtime(revision.submitted_at), "DATETIME_FORMAT")
        parts = [
            {
                "title": title,
                "rows": [[{"label": row.label, "text": row.text, "long": True}] for row in rows],
                "left": "",
            }
            for title, rows in copied(revision)
        ]
        content = documents.record(
            _("Application to become a member"),
            f"{application.reference} · {application}",
            _("Submitted on %(moment)s.") % {"moment": moment},
            [{"title": "", "parts": parts}],
        )
    return AttachedFile(revision.file_name, content)
