"""A readable copy of a submitted application, for a web page or as a PDF."""

from django.http import HttpResponse
from django.utils import formats, timezone, translation
from django.utils.translation import gettext as _

from applications.models import Revision, Section
from applications.models.own_questions import load_answers
from applications.models.revision import load_related_objects
from applications.shown_answers import Answer, format_answers, format_own_answers
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.identity.current import identity
from cluster_portal.mail.outbox import AttachedFile
from cluster_portal.reports import documents


def answers_by_section(revision: Revision) -> list[tuple[str, list[Answer]]]:
    """Return (title, non-empty answers) for each form section of a submitted version of an application.

    Sections without answers are left out. The coordinator's question and its answer, if any, come first.
    """
    load_related_objects([revision])
    sections = []
    if revision.question:
        clarification = [Answer(_("What was asked"), revision.question), Answer(_("The answer"), revision.answer)]
        sections.append((_("Clarification"), clarification))
    answers = format_answers(revision.answers) | format_own_answers(load_answers(revision.own_answers))
    for section in Section:
        if of_section := [answer for field, answer in answers.items() if field.section == section]:
            sections.append((str(section.label), of_section))
    if files := ", ".join(localize_stored_date(file) for file in revision.files):
        sections.append((str(Section.ATTACHMENTS.label), [Answer(_("Files"), files)]))
    return sections


def describe_submission(revision: Revision) -> str:
    """Return the sentence that says when and how this version arrived."""
    received_on = revision.application.received_on
    moment = formats.date_format(timezone.localtime(revision.submitted_at), "DATETIME_FORMAT")
    if not received_on or revision.question:
        return _("Submitted on %(moment)s.") % {"moment": moment}
    day = formats.date_format(received_on, "DATE_FORMAT")
    sentences = [_("Received on %(day)s, and entered by the coordinator.") % {"day": day}]
    if revision.number > 1:
        sentences.append(_("Corrected on %(moment)s.") % {"moment": moment})
    return " ".join(sentences)


def _word_request(revision: Revision) -> dict[str, str | list[str]]:
    """Return the parts that make the PDF a request to be signed."""
    answers = revision.answers
    cluster = {"cluster": identity().genitive}
    return {
        "author": answers["legal_name"] or answers["name"],
        "addressee": _("To the coordinator of the %(cluster)s") % cluster,
        "text": _("We ask that our organisation be admitted as a member of the %(cluster)s.") % cluster,
        "undertaking": revision.application.undertaking,
        "signature": [_("(job title)"), _("(signature)"), _("(name and surname)")],
    }


def render_revision_pdf(revision: Revision, language: str) -> AttachedFile:
    """Render one submitted version of an application as a PDF in the given language."""
    application = revision.application
    with translation.override(language):
        parts = [
            {
                "title": title,
                "rows": [[{"label": row.label, "text": row.text, "long": True}] for row in rows],
                "left": "",
            }
            for title, rows in answers_by_section(revision)
        ]
        words: dict[str, object] = {
            "title": _("Application to become a member"),
            "about": f"{application.reference} · {revision.answers['name']}",
            "hint": describe_submission(revision),
            "sections": [{"title": "", "parts": parts}],
        }
        # A letter is itself the request, so its PDF only records what was entered.
        if not application.received_on:
            words["request"] = _word_request(revision)
        content = documents.render_branded_pdf("record.typ", words)
    return AttachedFile(revision.file_name, content)


def revision_pdf_response(revision: Revision) -> HttpResponse:
    name, content = render_revision_pdf(revision, current_language())
    return download_response(content, name)
