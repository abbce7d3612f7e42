"""The steps that the coordinator can take with an application. Each runs one verb of the workflow.

The admin builds a URL, a confirmation page and a button for every step listed in `IN_ORDER`.
"""

from applications.desk.steps.admitting import Admit
from applications.desk.steps.ballot import CloseVoting, ExtendVoting, OpenVoting, RemindVoters, ReopenVoting
from applications.desk.steps.base import ApplicationStep
from applications.desk.steps.ending import Close, Reject, Reopen, WithdrawForApplicant
from applications.desk.steps.questions import RecordAnswer, RequestInformation
from applications.desk.steps.recording import RecordVotes
from applications.models import Application

__all__ = ["IN_ORDER", "STEPS", "ApplicationStep", "next_steps"]

# All steps, in the order of their buttons.
IN_ORDER: list[type[ApplicationStep]] = [
    RequestInformation,
    RecordAnswer,
    OpenVoting,
    RecordVotes,
    RemindVoters,
    ExtendVoting,
    CloseVoting,
    Admit,
    Reject,
    ReopenVoting,
    Close,
    WithdrawForApplicant,
    Reopen,
]
STEPS = {step.verb.name: step for step in IN_ORDER}


def next_steps(application: Application) -> list[type[ApplicationStep]]:
    """Return the form classes of the actions that the coordinator can take on the application now.

    The admin shows a button for each, in this order. The usual next action for the application's status comes first.
    """
    available = [step for step in IN_ORDER if step.verb.refusal(application) is None]
    usual = [step for step in available if application.status in step.usual_in]
    others = [step for step in available if step not in usual]
    return usual + others
