"""Decides what becomes of the ballots that were open in a backup, when the restored portal resumes."""

from contextlib import suppress
from functools import partial

from django.conf import settings
from django.utils import translation
from django.utils.translation import gettext_lazy as _

from applications.exceptions import Refused
from applications.models import Question, Subject
from applications.questions.wording import describe_outcome
from applications.questions.workflow import cancel_after_restore
from applications.tasks import subjects_in_voting
from applications.workflow import balloting
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.operations.backup.resuming import Evidence, Repair
from members.staff_tasks import add_task

# Earlier versions lack the column `passed_count`.
READ_QUESTION = (
    "SELECT status, cancellation_reason, coalesce(to_jsonb(question) ->> 'passed_count', '0')::int"
    " FROM applications_question question WHERE token = %s"
)
RESULT_STANDS = _(
    "This vote had already ended when the portal was restored from a backup, and its result stands. It is cancelled"
    " here only because the later votes and the minutes were lost."
)
KEEP_MINUTES = _(
    "The written vote “%(title)s” had already ended, so it was cancelled after the restore, without emails. Keep a copy"
    " of any minutes."
)


def plan_ballots(evidence: Evidence) -> list[Repair]:
    """Cancel the written votes that have ended since the backup, and extend the other interrupted ballots."""
    subjects = _subjects_with_interrupted_ballot()
    repairs = []
    for subject in subjects:
        if isinstance(subject, Question) and (reason := _explain_lost_ending(subject, evidence)):
            description = f"The written vote “{subject}” has ended, so it is cancelled without an email."
            repairs.append(Repair(description, partial(_cancel, subject, reason)))
    label = "Ballots that may have lost votes, which are extended and whose voters are asked to vote again"
    return [*repairs, Repair(f"{label}: {len(subjects) - len(repairs)}", _extend_interrupted_ballots)]


def _subjects_with_interrupted_ballot() -> list[Subject]:
    return [subject for subject in subjects_in_voting() if balloting.votes_lost_since(subject.ballot)]


def _explain_lost_ending(question: Question, evidence: Evidence) -> str:
    """Return the reason for cancelling the vote, or an empty string if it has not ended."""
    for database in evidence.databases:
        for status, reason, passed_count in database.fetch(READ_QUESTION, str(question.token)):
            if status != Question.Status.VOTING:
                ended = Question(status=status, decisions=question.decisions, passed_count=passed_count)
                return reason or _word_reason(ended)
    asking = f"The last day of the written vote “{question}” was {question.ballot.last_day}. Was its result announced?"
    if question.ballot.is_over and evidence.ask(asking):
        return _word_reason(question)
    return ""


def _word_reason(question: Question) -> str:
    """Return one text for the readers of all languages, with the question's outcome if it has one."""
    paragraphs = []
    for language, _name in settings.LANGUAGES:
        with translation.override(language):
            paragraph = str(RESULT_STANDS)
            if outcome := describe_outcome(question):
                paragraph = f"{outcome}. {paragraph}"
            paragraphs.append(paragraph)
    return "\n\n".join(paragraphs)


def _cancel(question: Question, reason: str) -> None:
    # The coordinator may have cancelled the vote while the command waited for its answer.
    with suppress(Refused):
        cancel_after_restore(question, None, reason)
        add_task(None, KEEP_MINUTES, {"title": question}, DeskArea.APPLICATIONS)


def _extend_interrupted_ballots() -> None:
    for subject in _subjects_with_interrupted_ballot():
        balloting.extend_after_restore(subject, None, require_not_none(balloting.votes_lost_since(subject.ballot)))
