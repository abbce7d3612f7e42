"""The steps that the coordinator can take with an application. Each runs one verb of the workflow.

The admin builds a URL, a confirmation page and a button for every step listed in `IN_ORDER`.
"""

from dataclasses import dataclass, field

from django.urls import reverse

from applications.desk.steps.admitting import Admit
from applications.desk.steps.ballot import CloseVoting, ExtendVoting, OpenVoting, RemindVoters, ReopenVoting
from applications.desk.steps.base import ApplicationStep
from applications.desk.steps.ending import Close, CloseOverdue, Reject, Reopen, WithdrawForApplicant
from applications.desk.steps.entering import CorrectLetter
from applications.desk.steps.meetings import RecordMeeting, TakeBackRecord
from applications.desk.steps.questions import RecordAnswer, RequestInformation
from applications.desk.steps.recording import RecordVotes
from applications.desk.steps.terms import AttachPapers, SendTerms
from applications.models import Application
from applications.workflow.meetings import record_decision

__all__ = ["IN_ORDER", "STEPS", "ApplicationStep", "grouped_step_links", "next_steps"]

# All steps, in the order of their buttons. Those that end an application come last.
IN_ORDER: list[type[ApplicationStep]] = [
    RequestInformation,
    RecordAnswer,
    CorrectLetter,
    OpenVoting,
    CloseVoting,
    RemindVoters,
    RecordVotes,
    ExtendVoting,
    SendTerms,
    Admit,
    AttachPapers,
    ReopenVoting,
    TakeBackRecord,
    Reopen,
    Close,
    CloseOverdue,
    Reject,
    WithdrawForApplicant,
]
STEPS = {step.verb.name: step for step in IN_ORDER}


@dataclass(frozen=True)
class StepLink:
    """A link to the page of a step. `is_final` marks a step that cannot be undone."""

    title: str
    url: str
    is_final: bool


@dataclass
class OfferedSteps:
    """The steps that are possible on an application: the usual next one, its alternatives, and those under "More"."""

    usual: StepLink | None = None
    others: list[StepLink] = field(default_factory=list)
    rare: list[StepLink] = field(default_factory=list)


def next_steps(application: Application) -> list[type[ApplicationStep]]:
    return [step for step in IN_ORDER if step.verb.refusal(application) is None]


def grouped_step_links(application: Application) -> OfferedSteps:
    """Return links to the next steps, grouped as the overview shows them. Of several usual steps, the first counts."""
    offered = OfferedSteps()
    if record_decision.refusal(application) is None:
        url = reverse("admin:applications_application_meeting")
        offered.usual = StepLink(str(RecordMeeting.title), url, is_final=False)
    for step in next_steps(application):
        url = reverse(f"admin:applications_application_{step.verb.name}", args=[application.pk])
        link = StepLink(str(step.title_for(application)), url, step.is_final)
        if offered.usual is None and step.is_usual_for(application):
            offered.usual = link
        elif step.is_rare:
            offered.rare.append(link)
        else:
            offered.others.append(link)
    return offered
