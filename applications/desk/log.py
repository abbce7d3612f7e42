"""An application's history, for its overview and for the desk's log.

The desk's log describes history rows with the same functions (see `TRAILS`).
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from operator import attrgetter
from typing import TYPE_CHECKING, Any

from django.db.models import Model, OuterRef, Q, QuerySet, Subquery, TextField
from django.utils import formats, timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import (
    Application,
    ApplicationAccessRequest,
    ApplicationHistory,
    BallotHistory,
    Colleague,
    DecisionRule,
    Meeting,
    RecusalHistory,
    Status,
    Vote,
    VoteHistory,
)
from applications.models.vote import describe_answer
from applications.workflow.balloting import OUTCOME_STATUSES
from applications.workflow.transitions import VERBS, HistoryLine
from cluster_portal.base.dates import localize_stored_date, short_date
from cluster_portal.base.forms.changes import Change, snapshot_field_values
from cluster_portal.base.history import acting_user_pk, tracked_field_names
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.log.trails import Trail, Words, describe_history_row, history_table_trail
from members.desk.log import invitation_and_request_trails
from members.models import User

if TYPE_CHECKING:
    from cluster_portal.base.history_types import HistoryRow

# A sentence that says what happened, and the text that the user entered with the action, such as a reason.
Description = tuple[str, str]
# Rows of a history table, the function that describes one of them, and their icon in the timeline.
HistoryTable = tuple[QuerySet, Callable[..., Description | None], str]


@dataclass(frozen=True)
class HistoryEntry:
    """One line of the history of an application or a question.

    `who` is None for a scheduled task. `what` describes the action, and `text` is what the user wrote with it.
    """

    at: datetime
    icon: str
    who: User | None
    what: str
    text: str = ""


def history_entries(application: Application, *, with_votes: bool = True) -> list[HistoryEntry]:
    """Return what has happened to the application since its submission, oldest first.

    Each founder's votes and recusals are included unless `with_votes` is false.
    """
    tables: list[HistoryTable] = [
        (application.history.exclude(status=Status.DRAFT), describe_application_row, "file-text"),
        (BallotHistory.objects.filter(application=application), describe_ballot_row, "clock"),
    ]
    if with_votes:
        votes = VoteHistory.objects.filter(ballot__application=application)
        recusals = RecusalHistory.objects.filter(ballot__application=application)
        tables.append((votes.select_related("founder"), describe_vote_row, "vote"))
        tables.append((recusals.select_related("founder"), describe_recusal_row, "user-minus"))
    return read_history_tables(tables)


def read_history_tables(tables: list[HistoryTable]) -> list[HistoryEntry]:
    """Return an entry for each row that has a description, oldest first."""
    described_rows = []
    for rows, describe, icon in tables:
        for row in rows.select_related("pgh_context").order_by("pgh_id"):
            description = describe(row)
            if description:
                described_rows.append((row, icon, description))

    user_pks = {acting_user_pk(row) for row, _icon, _description in described_rows}
    users = User.objects.in_bulk(user_pks - {None})
    timeline = []
    for row, icon, (what, text) in described_rows:
        timeline.append(
            HistoryEntry(at=action_time(row), icon=icon, who=users.get(acting_user_pk(row)), what=what, text=text)
        )
    return sorted(timeline, key=attrgetter("at"))


def describe_application_row(row: ApplicationHistory) -> Description | None:
    """Return (what happened, details) for a row of the application's history table.

    Return None if the action is described from the ballot's history table instead, so that it is not listed twice.
    """
    line = _verb_wording_for_row(row)
    if line is None:
        if row.status in OUTCOME_STATUSES:
            return _("Voting closed: %(status)s") % {"status": row.get_status_display()}, ""
        # The status was changed directly in the database, or by a verb that has since been removed.
        return capfirst(row.get_status_display()), ""
    if line.of_ballot:
        return None
    what = str(line.words)
    if line.choice:
        choice_label = getattr(row, f"get_{line.choice}_display")()
        what = f"{what}: {choice_label}"
    text = ""
    if line.text:
        text = localize_stored_date(str(getattr(row, line.text)))
    return what, text


def describe_ballot_row(row: BallotHistory) -> Description | None:
    """Return (what happened, details) for a row of the ballot's history table, or None if it is not to be shown."""
    line = _verb_wording_for_row(row)
    if not line or not line.of_ballot:
        return None
    text = getattr(row, line.text) if line.text else ""
    if not line.new_deadline:
        return str(line.words), text
    until = formats.date_format(timezone.localtime(row.closes_at), "DATE_FORMAT")
    return _("%(what)s until %(day)s") % {"what": line.words, "day": until}, text


def _history_row_metadata(row: HistoryRow) -> dict[str, Any]:
    """Return the pghistory metadata of a history row, such as the name of the workflow action, its user and time."""
    if row.pgh_context is None:
        return {}
    return row.pgh_context.metadata


def action_time(row: HistoryRow) -> datetime:
    """Return when the action behind a history row happened: the time in its metadata, or else its timestamp."""
    recorded = _history_row_metadata(row).get("moment")
    if recorded:
        return datetime.fromisoformat(recorded)
    return row.pgh_created_at


def _verb_wording_for_row(row: HistoryRow) -> HistoryLine | None:
    """Return the `HistoryLine` (display wording) of the workflow action that wrote this history row.

    Return None if no known action wrote the row, or the action defines no wording.
    """
    verb = VERBS.get(_history_row_metadata(row).get("verb", ""))
    if verb is None:
        return None
    return verb.history_line


def describe_vote_row(row: VoteHistory, *, paper_label: str = "") -> Description:
    """Return (what happened, the user's comment) for a vote that was cast, withdrawn, set aside or objected to."""
    vote = {"founder": row.founder, "choice": describe_answer(row.choices or row.choice)}
    if _history_row_metadata(row).get("verb") == "take_back":
        return _("%(founder)s withdrew its vote “%(choice)s”") % vote, ""
    if row.pgh_label == "set_aside":
        return _("%(founder)s: the vote “%(choice)s” was set aside") % vote, ""
    if row.objected_at:
        return _("%(founder)s objected to the recorded vote") % vote, row.objection
    manner = row.get_manner_display()
    if row.manner == Vote.Manner.RECORDED:
        manner = f"{paper_label or manner}, {short_date(require_not_none(row.decided_on))}, {row.reference}"
    what = _("%(founder)s: vote “%(choice)s” (%(manner)s)")
    return what % {**vote, "manner": manner}, row.comment


def describe_recusal_row(row: RecusalHistory) -> Description:
    """Return (what happened, the user's explanation) for a recusal that was declared or withdrawn."""
    if row.pgh_label == "taken_back":
        return _("%(founder)s withdrew its recusal") % {"founder": row.founder}, ""
    recusal = {"founder": row.founder, "interest": row.get_interest_display(), "manner": row.get_manner_display()}
    return _("%(founder)s recused itself: %(interest)s (%(manner)s)") % recusal, row.word


def adapt_for_audit_log(describe: Callable[[Any], Description | None]) -> Callable[[Any, Any], Words | None]:
    """Wrap a function that describes one history row so that the admin's audit log can call it.

    The audit log also passes the previous row, and expects (sentence, list of field changes) or None.
    """

    def log_line(row: HistoryRow, _previous_row: HistoryRow | None) -> Words | None:
        """Return the row's description as one sentence, with an empty list of field changes."""
        description = describe(row)
        if description is None:
            return None
        return ": ".join(filter(None, description)), []

    return log_line


def _describe_rule_change(row: Model, before: Model | None) -> Words:
    """Name the majority and the quorum as the form does, in place of the six columns that store them."""
    sentence, changes = describe_history_row(row, before)
    if before is None:
        return sentence, changes
    names = [name for name in tracked_field_names(DecisionRule) if name.startswith(("threshold", "share_", "quorum_"))]
    old = DecisionRule(**snapshot_field_values(before, names))
    new = DecisionRule(**snapshot_field_values(row, names))
    changes = [change for change in changes if change.field.name not in names]
    if old.majority != new.majority:
        changes.append(Change(TextField(_("Majority"), "majority"), old.majority, new.majority))
    if old.quorum_choice != new.quorum_choice:
        changes.append(Change(TextField(_("Quorum"), "quorum"), old.quorum_in_words, new.quorum_in_words))
    return sentence, changes


def _colleague_audit_trails() -> list[Trail]:
    """Return the audit log's definitions for showing who was invited to an application or asked for access to it.

    Each `Trail` names a table whose rows the log shows. Rows about drafts are left out.
    """
    is_submitted = Q(organisation__submitted_at__isnull=False)
    trails = invitation_and_request_trails(Colleague, ApplicationAccessRequest, Application)
    return [replace(trail, only=trail.only & is_submitted) for trail in trails]


DECIDED_AT_MEETING = ApplicationHistory.objects.filter(meeting=OuterRef("pgh_obj")).order_by("pk")
# The tables of this app that appear in the desk's log. The rows of one transaction are told in this order.
TRAILS = [
    Trail(
        VoteHistory,
        {Application: "ballot__application"},
        adapt_for_audit_log(describe_vote_row),
        only=Q(ballot__question=None),
    ),
    Trail(RecusalHistory, {Application: "ballot__application"}, adapt_for_audit_log(describe_recusal_row)),
    Trail(
        ApplicationHistory,
        {Application: "pgh_obj"},
        adapt_for_audit_log(describe_application_row),
        # A discarded draft has the status of a withdrawn application, but stays private.
        only=~Q(status=Status.DRAFT) & Q(pgh_obj__submitted_at__isnull=False),
    ),
    Trail(BallotHistory, {Application: "application"}, adapt_for_audit_log(describe_ballot_row), only=Q(question=None)),
    # A meeting has no page of its own, so a new number of its minutes is listed under its first application.
    replace(
        history_table_trail(Meeting, only=Q(pgh_label="update")),
        about={Application: "first_application"},
        annotations={"first_application": Subquery(DECIDED_AT_MEETING.values("pgh_obj")[:1])},
    ),
    history_table_trail(DecisionRule, words=_describe_rule_change, of_versions=True, only=Q(is_for_question=False)),
    *_colleague_audit_trails(),
]
