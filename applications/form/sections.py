"""The sections of the application form: their order, their URLs and what is missing in each."""

from django import forms
from django.urls import reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.form.forms import SECTION_FORMS, display_value
from applications.models import Application, Section
from applications.submitted_copy import Answer, language_of_field
from applications.workflow.joining import missing_field_errors

# The sections in order. The last two, attachments and review, have their own views.
SECTION_TITLES = {**dict(Section.choices), "review": _("Review and submit")}
# The numbers of the sections that every applicant passes. The review is step 4.
STEPS = {"code": 1, "organisation": 2, "activity": 3}
# Where the button “Back” leads. From any other section it leads to the draft's checklist.
PREVIOUS_SECTIONS = {"organisation": "code", "activity": "organisation"}


def _section_of_field(field: str) -> str:
    """Return the name of the section whose form has this field, or "review" if none has it."""
    for section, form_class in SECTION_FORMS.items():
        if field in form_class.base_fields:
            return section
    return "review"


def section_url(application: Application, section: str) -> str:
    """Return the URL of one section of the application's form."""
    if section in ("attachments", "review"):
        return reverse(f"applications:{section}", args=[application.pk])
    return reverse("applications:section", args=[application.pk, section])


def previous_page_url(application: Application, section: str) -> str:
    """Return the URL of the page that comes before this section."""
    if section in PREVIOUS_SECTIONS:
        return section_url(application, PREVIOUS_SECTIONS[section])
    return application.get_absolute_url()


def next_incomplete_section(application: Application, after: str = "") -> str:
    """Return the first section that lacks required data, or "review" if there is none.

    If `after` names a section, only the sections that follow it are considered.
    """
    incomplete = {_section_of_field(name) for name in missing_field_errors(application)}
    candidates = list(SECTION_TITLES)
    if after:
        candidates = candidates[candidates.index(after) + 1 :]
    for name in candidates:
        if name in incomplete:
            return name
    return "review"


def missing_answers_with_urls(application: Application) -> list[tuple[str, str]]:
    """Return (URL of the input, error message) for each required field that is empty, except the consent."""
    missing = []
    for name, message in missing_field_errors(application).items():
        if name == "consent":
            continue
        # The areas are check boxes, so the link points to the first of them.
        input_id = "id_areas_0" if name == "areas" else f"id_{name}"
        missing.append((f"{section_url(application, _section_of_field(name))}#{input_id}", message))
    return missing


def section_checklist(application: Application) -> list[tuple[str, str, str, str]]:
    """Return the draft's checklist, with (title, URL, state, state label) for each section.

    The state is "done", "to-do" or "optional".
    """
    incomplete = {_section_of_field(name) for name in missing_field_errors(application)}
    states = {name: "to-do" if name in incomplete else "done" for name in SECTION_FORMS}
    states["attachments"] = "done" if application.attachments.exists() else "optional"
    labels = {"done": gettext("Completed"), "to-do": gettext("To be completed"), "optional": gettext("Optional")}
    return [
        (str(SECTION_TITLES[name]), section_url(application, name), state, labels[state])
        for name, state in states.items()
    ]


def answers_for_review(application: Application) -> list[tuple[str, str, list[Answer]]]:
    """Return (title, URL, non-empty answers) for each section, for the applicant to check before submitting."""
    sections = []
    for section, form_class in SECTION_FORMS.items():
        form = form_class(instance=application)
        rows = []
        for field in form.visible_fields():
            value = form.stored.get(field.name)
            if value not in (None, "", []) and not isinstance(field.field, forms.BooleanField):
                rows.append(Answer(str(field.label), display_value(field, value), language_of_field(field.name)))
        sections.append((str(SECTION_TITLES[section]), section_url(application, section), rows))
    return sections
