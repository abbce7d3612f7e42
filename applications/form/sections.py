"""The sections of the application form: their order, their URLs and what is missing in each."""

from django.urls import reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.form.forms import ActivityForm, CompanyCodeForm, ContactForm, OrganisationForm, SectionForm
from applications.form.own_questions import OwnQuestionsForm
from applications.models import Application, Section
from applications.models.answers import Readers
from applications.models.own_questions import load_answers, own_answers_of
from applications.shown_answers import Answer, present_answers
from applications.workflow.joining import missing_field_errors

SECTION_FORMS: dict[str, type[SectionForm]] = {
    "code": CompanyCodeForm,
    "organisation": OrganisationForm,
    "activity": ActivityForm,
    "questions": OwnQuestionsForm,
    "contact": ContactForm,
}
# The sections in order. The last two, attachments and review, have their own views.
SECTION_TITLES = {**dict(Section.choices), "review": _("Review and submit")}
# Where the button “Back” leads. From any other section it leads to the draft's checklist.
PREVIOUS_SECTIONS = {"organisation": "code", "activity": "organisation", "questions": "activity"}


def step_numbers(application: Application, section: str) -> dict[str, int]:
    """Return the template's `step` and `last_step`, or nothing for a section that not every applicant passes."""
    steps = ["code", "organisation", "activity", "questions", "review"]
    if not own_answers_of(application):
        steps.remove("questions")
    if section not in steps:
        return {}
    return {"step": steps.index(section) + 1, "last_step": len(steps)}


def _section_of_field(field: str) -> str:
    """Return the name of the section whose form has this field, or "review" if none has it."""
    if field.startswith("question_"):
        return "questions"
    for section, form_class in SECTION_FORMS.items():
        if field in form_class.base_fields:
            return section
    return "review"


def section_url(application: Application, section: str) -> str:
    if section in ("attachments", "review"):
        return reverse(f"applications:{section}", args=[application.pk])
    return reverse("applications:section", args=[application.pk, section])


def previous_page_url(application: Application, section: str) -> str:
    if section in PREVIOUS_SECTIONS:
        return section_url(application, PREVIOUS_SECTIONS[section])
    return application.get_absolute_url()


def _incomplete_sections(application: Application) -> set[str]:
    """Return the sections that lack required data. The cluster's optional questions must at least have been seen."""
    incomplete = {_section_of_field(name) for name in missing_field_errors(application)}
    seen = {answer.question.field_name for answer in load_answers(application.own_answers)}
    if any(answer.question.field_name not in seen for answer in own_answers_of(application)):
        incomplete.add("questions")
    return incomplete


def next_incomplete_section(application: Application, after: str = "") -> str:
    """Return the first section that lacks required data, or "review" if there is none.

    If `after` names a section, only the sections that follow it are considered.
    """
    incomplete = _incomplete_sections(application)
    candidates = list(SECTION_TITLES)
    if after:
        candidates = candidates[candidates.index(after) + 1 :]
    for name in candidates:
        if name in incomplete:
            return name
    return "review"


def missing_answers_with_urls(application: Application) -> list[tuple[str, str]]:
    """Return (URL of the input, error message) for each required field that is empty, except the consent."""
    missing = missing_field_errors(application)
    return [(_input_url(application, name), message) for name, message in missing.items() if name != "consent"]


def _input_url(application: Application, name: str) -> str:
    # The areas are check boxes, so the link points to the first of them.
    input_id = "id_areas_0" if name == "areas" else f"id_{name}"
    if _section_of_field(name) == "questions":
        # A question may be long, so the link leads to its words.
        input_id = f"div_{input_id}"
    return f"{section_url(application, _section_of_field(name))}#{input_id}"


def section_checklist(application: Application) -> list[tuple[str, str, str, str]]:
    """Return the draft's checklist, with (title, URL, state, state label) for each section.

    The state is "done", "to-do" or "optional".
    """
    incomplete = _incomplete_sections(application)
    states = {name: "to-do" if name in incomplete else "done" for name in SECTION_FORMS}
    if not own_answers_of(application):
        del states["questions"]
    states["attachments"] = "done" if application.extra_files.exists() else "optional"
    labels = {"done": gettext("Completed"), "to-do": gettext("To be completed"), "optional": gettext("Optional")}
    return [
        (str(SECTION_TITLES[name]), section_url(application, name), state, labels[state])
        for name, state in states.items()
    ]


def answers_for_review(application: Application) -> dict[str, list[Answer]]:
    """Return the answers with links to change them, grouped by their readers: "public", "voters" and "desk"."""
    groups: dict[str, list[Answer]] = {readers.name.lower(): [] for readers in Readers}
    for field, answer in present_answers(application).items():
        groups[field.readers.name.lower()].append(answer._replace(change_url=_input_url(application, field.name)))
    return groups
