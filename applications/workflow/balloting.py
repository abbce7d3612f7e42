"""Verbs that run a ballot: opening, reminding, extending, reopening and closing it."""

from datetime import date, datetime, timedelta

from django.conf import settings
from django.utils import formats, timezone, translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import Refused
from applications.minutes import issue_ballot_minutes
from applications.models import Application, Ballot, DecisionRule, Status, Subject
from applications.models.application import end_of_day
from applications.procedures import procedure_of
from applications.workflow.admission import already_member_message
from applications.workflow.joining import has_no_sent_rejection
from applications.workflow.terms import cancel_terms
from applications.workflow.transitions import (
    BALLOT_SUBJECTS,
    Actor,
    HistoryLine,
    record_action_time,
    require_non_blank_text,
    set_status,
    verb,
)
from cluster_portal.base.database import lock_table
from cluster_portal.base.locality import is_trial_without_email
from cluster_portal.base.restored import restored_copy
from cluster_portal.base.saving import save_fields
from members.models import Member, User

STATUS_BY_OUTCOME = {
    Ballot.Outcome.APPROVED: Status.APPROVED,
    Ballot.Outcome.REJECTED: Status.REJECTED,
    Ballot.Outcome.INQUORATE: Status.LAPSED,
}
OUTCOME_STATUSES = tuple(STATUS_BY_OUTCOME.values())
DAYS_ADDED_AFTER_RESTORE = 7
AWAITS_RESUMING = gettext_lazy(
    "Votes may have been lost in the restore. The vote will be extended when the portal resumes."
)


def votes_lost_since(ballot: Ballot) -> datetime | None:
    """Return the time of the backup if the portal is paused after a restore and the ballot was running then."""
    copy = restored_copy()
    if copy and ballot.opened_at <= copy.backed_up_at < ballot.ends_at:
        return copy.backed_up_at
    return None


def being_counted_message(ballot: Ballot) -> str:
    """Explain why a ballot that is past its deadline has no result yet. Before that, return an empty string.

    The coordinator sees it between the end of voting and the scheduled task that closes the ballot.
    """
    if not ballot.is_over:
        return ""
    if votes_lost_since(ballot):
        return str(AWAITS_RESUMING)
    return _("The deadline has passed and the votes are being counted. Try again in a minute.")


def update_early_closing(subject: Subject, ballot: Ballot) -> None:
    """Schedule or cancel the early closing of the ballot after a vote or recusal has changed.

    If no missing vote can change the outcome, the ballot closes once the rule's time to object has passed, or at once
    if the rule gives no such time. If the outcome is open again, the early closing is cancelled.
    """
    if not procedure_of(subject).closes_early:
        return
    now = timezone.now()
    is_decided = not ballot.tally().can_change
    if is_decided and not ballot.rule.time_to_object and not votes_lost_since(ballot):
        record_outcome(subject, ballot)
        return
    # If the deadline passes in the meantime, the scheduled task closes the ballot.
    closes_early_at = None
    if is_decided:
        closes_early_at = min(now + ballot.rule.time_to_object, ballot.closes_at)
    if closes_early_at != ballot.closes_early_at:
        save_fields(ballot, closes_early_at=closes_early_at)


def record_outcome(subject: Subject, ballot: Ballot) -> None:
    """Close the ballot, save its outcome, issue the minutes and notify the coordinator's staff and the voters.

    A ballot that has run out is closed as of its end time, however late the scheduled task runs. A ballot that ends on
    31 December therefore belongs to that year. The caller must hold the row lock on the subject.
    """
    tallies = ballot.tallies()
    # A ballot on several decisions is approved if any of them is.
    tally = next((one for one in tallies if one.passes), tallies[0])
    closed_at = min(timezone.now(), ballot.ends_at)
    record_action_time(closed_at)
    result = Ballot.Outcome(tally.if_closed_now)
    save_fields(ballot, outcome=result, closed_at=closed_at, closes_early_at=None)

    procedure = procedure_of(subject)
    procedure.save_outcome(STATUS_BY_OUTCOME[result], closed_at)
    minutes = issue_ballot_minutes(subject, ballot)
    procedure.recall_emails(*emails.CALLS_TO_VOTE)
    procedure.announce_outcome(minutes, tally)


# The coordinator must wait this long between reminders, so that a double click does not email anyone twice.
REMINDER_PAUSE = timedelta(minutes=10)


def why_cannot_decide(application: Application) -> str:
    """Return why neither a vote nor a meeting may decide the application, or an empty string."""
    if Application.objects.with_founders().of_same_organisation(application).exists():
        return _("Another application from this organisation is already being considered.")
    return already_member_message(application)


def why_no_email_vote(application: Application) -> str:
    """Return why a vote by email may neither start nor start again, or an empty string. An open one runs to its end."""
    if application.meeting_id:
        return _("A meeting has decided on this application.")
    if application.status != Status.VOTING and not DecisionRule.current().has_email_votes:
        return _("Under the joining rules, only a meeting decides on applications.")
    return ""


def why_cannot_open_voting(application: Application) -> str:
    return why_no_email_vote(application) or why_cannot_decide(application)


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED,),
    targets=(Status.VOTING,),
    history_line=HistoryLine(gettext_lazy("Voting opened")),
    obstacle=why_cannot_open_voting,
)
def open_voting(application: Application, by: User) -> Application:
    """Open a ballot under the current rule for all active founders, and email their voters."""
    founders = list(Member.objects.founders())
    if not founders:
        raise Refused(_("There is no active founder to vote."))
    # Two applications of one organisation may be put to the vote at the same moment, so check again under a lock.
    lock_table(Ballot)
    if message := why_cannot_decide(application):
        raise Refused(message)
    rule = DecisionRule.in_force()
    ballot = Ballot.objects.create(
        application=application,
        rule=rule,
        opened_at=timezone.now(),
        closes_at=end_of_day(timezone.localdate() + timedelta(days=rule.voting_days)),
    )
    ballot.entitled.set(founders)
    set_status(application, Status.VOTING)
    emails.email_vote_links(application, "please_vote", founders)
    return application


def why_cannot_remind(subject: Subject) -> str:
    """Return why no reminder to vote can be sent, or an empty string if one can.

    None can be sent once voting has ended, the result is clear, or every founder has voted or recused itself.
    """
    ballot = subject.ballot
    message = being_counted_message(ballot) or early_closing_message(ballot)
    if message:
        return message
    if not ballot.missing:
        return _("All founders have voted or recused themselves.")
    return ""


def early_closing_message(ballot: Ballot) -> str:
    if not ballot.closes_early_at:
        return ""
    moment = formats.date_format(timezone.localtime(ballot.ends_at), "DATETIME_FORMAT")
    return _("The result is clear: the vote closes on %(moment)s.") % {"moment": moment}


@verb(
    Actor.COORDINATOR,
    subjects=BALLOT_SUBJECTS,
    sources=(Status.VOTING,),
    history_line=HistoryLine(gettext_lazy("Those who have not voted were reminded"), of_ballot=True),
    scheduled=True,
    obstacle=why_cannot_remind,
)
def remind_voters(subject: Subject, by: User | None) -> Subject:
    """Email a reminder to the voters of the founders that have not voted.

    Raise Refused if the coordinator sends one within `REMINDER_PAUSE` of the last. For the scheduled task (`by` is
    None), raise Refused unless the decision rule makes a reminder due.
    """
    ballot = subject.ballot
    now = timezone.now()
    if by is None and not ballot.reminder_due(now):
        raise Refused(_("No reminder is due."))
    if by is not None and ballot.reminded_at and now - ballot.reminded_at < REMINDER_PAUSE:
        raise Refused(_("They were reminded a moment ago."))
    save_fields(ballot, reminded_at=now)
    procedure_of(subject).email_voters("ballot_reminder", ballot.missing)
    return subject


@verb(Actor.CLOCK, subjects=BALLOT_SUBJECTS, sources=(Status.VOTING,))
def call_new_voters(subject: Subject, by: None) -> Subject:
    """Email a request to vote to the voters who gained their right to vote during the ballot.

    A newly appointed voter has a waiting period, so the earlier emails about the ballot skipped them. Raise Refused if
    there is no such voter.
    """
    if not procedure_of(subject).call_new_voters():
        raise Refused(_("No reminder is due."))
    return subject


def all_recused_message(application: Application) -> str:
    """Return an error message if all founders have recused themselves, or else an empty string.

    A recusal that the coordinator recorded from a meeting does not count here, because the founder may still object to
    it and vote.
    """
    if application.ballot.voting:
        return ""
    return _("All founders have recused themselves: the decision must be taken outside the portal.")


def why_cannot_vote_further(application: Application) -> str:
    """Return why the application's ballot can be neither extended nor reopened, or an empty string."""
    return why_no_email_vote(application) or all_recused_message(application)


def why_cannot_extend(subject: Subject) -> str:
    """Return why the ballot cannot be extended, or an empty string if it can.

    It cannot while its votes are being counted, while it is about to close early, or if all founders recused
    themselves.
    """
    ballot = subject.ballot
    if subject.status == Status.VOTING:
        message = being_counted_message(ballot) or early_closing_message(ballot)
        if message:
            return message
    return procedure_of(subject).why_cannot_extend()


@verb(
    Actor.COORDINATOR,
    subjects=BALLOT_SUBJECTS,
    sources=(Status.VOTING, Status.LAPSED),
    targets=(Status.VOTING,),
    history_line=HistoryLine(
        gettext_lazy("Voting extended"),
        text="reason",
        of_ballot=True,
        new_deadline=gettext_lazy("The coordinator extended voting until %(moment)s."),
    ),
    obstacle=why_cannot_extend,
)
def extend_voting(subject: Subject, by: User, days: int, reason: str) -> Subject:
    """Extend voting by `days` (1 to 90), and email the `reason` and the new deadline to the voters.

    The days are counted from the deadline, or from today if the deadline has passed. This also reopens a ballot that
    ended without a quorum. Votes already cast are kept.
    """
    _extend_and_email_voters(subject, days, reason)
    return subject


@verb(
    Actor.CLOCK,
    subjects=BALLOT_SUBJECTS,
    sources=(Status.VOTING,),
    history_line=HistoryLine(
        gettext_lazy("Voting extended"),
        text="reason",
        of_ballot=True,
        new_deadline=gettext_lazy("The portal extended voting until %(moment)s."),
    ),
)
def extend_after_restore(subject: Subject, by: None, backed_up_at: datetime) -> Subject:
    """Extend a ballot that has lost the votes since a backup, and ask all its voters to vote again.

    This applies even to a ballot that looks decided. Nobody knows which votes were lost, and a late result is better
    than a false one. The votes in the backup stay.
    """
    # A ballot has one reason for the readers of all languages.
    reasons = []
    for language, _name in settings.LANGUAGES:
        with translation.override(language):
            moment = formats.date_format(timezone.localtime(backed_up_at), "DATETIME_FORMAT")
            reason = _(
                "The portal was restored from a backup (%(moment)s). Later votes were lost, as was any result. If you"
                " voted, changed your vote or recused yourself after that time, please do so again."
            )
            reasons.append(reason % {"moment": moment})
    _extend_and_email_voters(subject, DAYS_ADDED_AFTER_RESTORE, "\n\n".join(reasons))
    return subject


def _extend_and_email_voters(subject: Subject, days: int, reason: str) -> None:
    ballot = subject.ballot
    reopen_ballot(subject, max(ballot.last_day, timezone.localdate()), days, reason)
    procedure_of(subject).recall_emails(*emails.CALLS_TO_VOTE, *emails.RESULTS)
    procedure_of(subject).email_voters("voting_extended", ballot.voting)


@verb(
    Actor.COORDINATOR,
    sources=(Status.REJECTED, Status.APPROVED),
    targets=(Status.VOTING,),
    history_line=HistoryLine(
        gettext_lazy("The decision was reopened; founders vote again"),
        text="reason",
        of_ballot=True,
        new_deadline=gettext_lazy(
            "The coordinator reopened the decision: founders vote again until %(moment)s; the earlier votes are "
            "set aside."
        ),
    ),
    holds=has_no_sent_rejection,
    obstacle=why_cannot_vote_further,
)
def reopen_voting(application: Application, by: User, days: int, reason: str) -> Application:
    """Set the founders' decision aside, start a new round of voting, and email the `reason` to the voters.

    The round lasts `days` (1 to 90) from today. This is possible after an approval until the admission, and after a
    rejection until the applicant is notified. The earlier votes are deleted, but remain in the history and in the
    minutes of their round. Recusals stay in force.
    """
    save_fields(application, **cancel_terms(application))
    ballot = application.ballot
    ballot.votes.all().delete()
    reopen_ballot(application, timezone.localdate(), days, reason, round=ballot.round + 1)
    emails.cancel_unsent_emails(application, *emails.RESULTS)
    emails.email_vote_links(application, "voting_reopened", ballot.voting)
    return application


def why_cannot_close_voting(subject: Subject) -> str:
    """Return why the coordinator cannot close the ballot yet, or an empty string if it can be closed."""
    ballot = subject.ballot
    if votes_lost_since(ballot):
        return str(AWAITS_RESUMING)
    if ballot.is_over:
        return ""
    if not procedure_of(subject).closes_early:
        return _("A written vote stays open until its last day ends.")
    can_change = ballot.tally(settled=True).can_change
    # Where no email leaves, no founder learns of a vote to which it could object.
    if is_trial_without_email() and not can_change:
        return ""
    if message := early_closing_message(ballot):
        return message
    if can_change:
        return _("Founders can still vote. The vote closes at its deadline, or sooner once the result is clear.")
    if until := ballot.objections_until():
        moment = formats.date_format(timezone.localtime(until), "DATETIME_FORMAT")
        return _(
            "You can close the vote from %(moment)s: until then founders may object to the votes recorded for them or"
            " change their own."
        ) % {"moment": moment}
    return ""


@verb(
    Actor.COORDINATOR,
    subjects=BALLOT_SUBJECTS,
    sources=(Status.VOTING,),
    targets=OUTCOME_STATUSES,
    scheduled=True,
    obstacle=why_cannot_close_voting,
)
def close_voting(subject: Subject, by: User | None) -> Subject:
    """Close the ballot, save its outcome, issue the minutes, and email the result to the staff and the voters.

    The scheduled task (`by` is None) does this at the deadline or the early closing time. The coordinator may also do
    it once votes entered from paper or a meeting have decided the result and the founders' time to object has passed.
    """
    ballot = subject.ballot
    if by is None and not ballot.is_over:
        raise Refused(_("Founders may still vote: the ballot closes at its deadline."))
    record_outcome(subject, ballot)
    return subject


def reopen_ballot(subject: Subject, start: date, days: int, reason: str, **values: int) -> None:
    """Give the subject's ballot a new deadline, clear its outcome, and set the subject's status to voting.

    The deadline is the end of the day that is `days` days after `start`. `values` are further ballot fields to save.
    Raise Refused if the reason is empty or `days` is not between 1 and 90.
    """
    reason = require_non_blank_text(reason, _("Write the reason; those who vote will read it."))
    if not 1 <= days <= 90:
        raise Refused(_("Extend by 1 to 90 days."))
    procedure_of(subject).restart_voting(
        closes_at=end_of_day(start + timedelta(days=days)),
        closes_early_at=None,
        closed_at=None,
        outcome="",
        reason=reason,
        **values,
    )
