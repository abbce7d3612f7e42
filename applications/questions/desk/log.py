"""A question's history, for its overview and for the desk's log."""

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from applications.desk.log import (
    Description,
    HistoryEntry,
    adapt_for_audit_log,
    describe_ballot_row,
    describe_vote_row,
    read_history_tables,
)
from applications.models import BallotHistory, Question, QuestionHistory, VoteHistory
from applications.questions.wording import describe_outcome
from cluster_portal.desk.log.trails import Trail


def history_entries(question: Question) -> list[HistoryEntry]:
    """Return what has happened to the question, oldest first.

    Only removed and disputed votes are included, because the others would bury the rest. The log has them all.
    """
    votes = VoteHistory.objects.filter(Q(pgh_label="set_aside") | Q(objected_at__isnull=False), ballot=question.ballot)
    return read_history_tables(
        [
            (question.history.all(), _describe_question_row, "file-text"),
            (question.ballot.history.all(), describe_ballot_row, "clock"),
            (votes.prefetch_related("founder"), _describe_vote_row, "vote"),
        ]
    )


def _describe_question_row(row: QuestionHistory) -> Description:
    if row.status == Question.Status.VOTING:
        return _("The written vote was opened"), ""
    question = Question(status=row.status, decisions=row.decisions, passed_count=row.passed_count)
    return describe_outcome(question), row.cancellation_reason


def _describe_vote_row(row: VoteHistory) -> Description:
    return describe_vote_row(row, paper_label=pgettext("manner of voting", "on paper"))


TRAILS = [
    Trail(QuestionHistory, {Question: "pgh_obj"}, adapt_for_audit_log(_describe_question_row)),
    Trail(BallotHistory, {Question: "question"}, adapt_for_audit_log(describe_ballot_row), only=Q(application=None)),
    Trail(
        VoteHistory,
        {Question: "ballot__question"},
        adapt_for_audit_log(_describe_vote_row),
        only=Q(ballot__question__isnull=False),
    ),
]
