"""Verbs that run a ballot: opening, reminding, extending, reopening and closing it."""

from datetime import date, timedelta

from django.db.models import Q
from django.utils import formats, timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import Refused
from applications.minutes import issue_ballot_minutes
from applications.models import Application, Ballot, DecisionRule, Status
from applications.models.application import end_of_day
from applications.workflow.admission import already_member_message
from applications.workflow.joining import has_no_sent_rejection
from applications.workflow.transitions import (
    Actor,
    HistoryLine,
    record_action_time,
    require_non_blank_text,
    save_fields,
    set_status,
    verb,
)
from cluster_portal.base.database import lock_table
from members.models import Member, User

STATUS_BY_OUTCOME = {
    Ballot.Outcome.APPROVED: Status.APPROVED,
    Ballot.Outcome.REJECTED: Status.REJECTED,
    Ballot.Outcome.INQUORATE: Status.LAPSED,
}
OUTCOME_STATUSES = tuple(STATUS_BY_OUTCOME.values())
# For each outcome, the name of the email to the coordinator's staff and the name of the email to the voters.
EMAILS_BY_OUTCOME = {
    "approved": ("founders_approved", "result_approved"),
    "rejected": ("founders_rejected", "result_rejected"),
    "inquorate": ("voting_lapsed", "result_lapsed"),
    "all_recused": ("all_recused", "result_all_recused"),
}


def being_counted_message(ballot: Ballot) -> str:
    """Return a "votes are being counted" message if the time to vote is over, or else an empty string.

    The coordinator sees it between the end of voting and the scheduled task that closes the ballot.
    """
    if ballot.is_over:
        return _("The deadline has passed and the votes are being counted. Try again in a minute.")
    return ""


def update_early_closing(application: Application, ballot: Ballot) -> None:
    """Schedule or cancel the early closing of the ballot after a vote or recusal has changed.

    If no missing vote can change the outcome, the ballot closes once the rule's time to object has passed, or at once
    if the rule gives no such time. If the outcome is open again, the early closing is cancelled.
    """
    now = timezone.now()
    is_decided = not ballot.tally().can_change
    if is_decided and not ballot.rule.time_to_object:
        record_outcome(application, ballot)
        return
    # If the deadline passes in the meantime, the scheduled task closes the ballot.
    closes_early_at = None
    if is_decided:
        closes_early_at = min(now + ballot.rule.time_to_object, ballot.closes_at)
    if closes_early_at != ballot.closes_early_at:
        save_fields(ballot, closes_early_at=closes_early_at)


def record_outcome(application: Application, ballot: Ballot) -> None:
    """Close the ballot, save its outcome, issue the minutes and notify the coordinator's staff and the voters.

    A ballot that has run out is closed as of its end time, however late the scheduled task runs. A ballot that ends on
    31 December therefore belongs to that year. The caller must hold the row lock on the application.
    """
    tally = ballot.tally()
    closed_at = min(timezone.now(), ballot.ends_at)
    record_action_time(closed_at)
    result = Ballot.Outcome(tally.if_closed_now)
    save_fields(ballot, outcome=result, closed_at=closed_at, closes_early_at=None)

    status = STATUS_BY_OUTCOME[result]
    if status == Status.REJECTED:
        # The applicant must see no change until the coordinator sends the rejection, not even a new `updated_at`.
        save_fields(application, status=status, decided_at=closed_at)
    elif status == Status.LAPSED:
        set_status(application, status, decided_at=None)
    else:
        set_status(application, status, decided_at=closed_at)

    minutes = issue_ballot_minutes(application, ballot)
    context = {"ballot": ballot, "minutes": minutes, "tally": tally}
    emails.cancel_unsent_emails(application, *emails.CALLS_TO_VOTE)
    if tally.all_recused:
        staff_email, voters_email = EMAILS_BY_OUTCOME["all_recused"]
    else:
        staff_email, voters_email = EMAILS_BY_OUTCOME[result]
    for kind, email_name, recipients in (
        ("voting_closed", staff_email, emails.staff_recipients()),
        ("ballot_result", voters_email, emails.voter_recipients(ballot.entitled.all())),
    ):
        key = f"{application.topic}:{kind}:{minutes.number}"
        emails.queue_application_email(application, email_name, recipients, context, key=key, kind=kind)


# The coordinator must wait this long between reminders, so that a double click does not email anyone twice.
REMINDER_PAUSE = timedelta(minutes=10)


def why_cannot_open_voting(application: Application) -> str:
    """Return why the founders' vote on the application cannot be opened, or an empty string if it can.

    It cannot if the founders already have another application from the organisation, or the organisation is a member.
    """
    if Application.objects.with_founders().of_same_organisation(application).exists():
        return _("The founders are already considering another application from this organisation.")
    return already_member_message(application)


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
    if message := why_cannot_open_voting(application):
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


def why_cannot_remind(application: Application) -> str:
    """Return why no reminder to vote can be sent, or an empty string if one can.

    None can be sent once voting has ended, the result is clear, or every founder has voted or recused itself.
    """
    ballot = application.ballot
    message = being_counted_message(ballot) or early_closing_message(ballot)
    if message:
        return message
    if not ballot.missing:
        return _("All founders have voted or recused themselves.")
    return ""


def early_closing_message(ballot: Ballot) -> str:
    """Return a message that the result is clear and when the ballot closes early, or "" if it will not close early."""
    if not ballot.closes_early_at:
        return ""
    moment = formats.date_format(timezone.localtime(ballot.ends_at), "DATETIME_FORMAT")
    return _("The result is clear: the vote closes on %(moment)s.") % {"moment": moment}


@verb(
    Actor.COORDINATOR,
    sources=(Status.VOTING,),
    targets=(Status.VOTING,),
    history_line=HistoryLine(gettext_lazy("Those who have not voted were reminded"), of_ballot=True),
    scheduled=True,
    obstacle=why_cannot_remind,
)
def remind_voters(application: Application, by: User | None) -> Application:
    """Email a reminder to the voters of the founders that have not voted.

    Raise Refused if the coordinator sends one within `REMINDER_PAUSE` of the last. For the scheduled task (`by` is
    None), raise Refused unless the decision rule makes a reminder due.
    """
    ballot = application.ballot
    now = timezone.now()
    if by is None and not ballot.reminder_due(now):
        raise Refused(_("No reminder is due."))
    if by is not None and ballot.reminded_at and now - ballot.reminded_at < REMINDER_PAUSE:
        raise Refused(_("They were reminded a moment ago."))
    save_fields(ballot, reminded_at=now)
    emails.email_vote_links(application, "ballot_reminder", ballot.missing)
    return application


@verb(Actor.CLOCK, sources=(Status.VOTING,), targets=(Status.VOTING,))
def call_new_voters(application: Application, by: None) -> Application:
    """Email a request to vote to the voters who gained their right to vote during the ballot.

    A newly appointed voter has a waiting period, so the earlier emails about the ballot skipped them. Raise Refused if
    there is no such voter.
    """
    ballot = application.ballot
    roles = ballot.new_voters()
    if not roles:
        raise Refused(_("No reminder is due."))
    save_fields(ballot, called_at=timezone.now())
    emails.email_vote_links(application, "please_vote", ballot.missing, Q(pk__in=[role.pk for role in roles]))
    return application


def all_recused_message(application: Application) -> str:
    """Return an error message if all founders have recused themselves, or else an empty string.

    A recusal that the coordinator recorded from a meeting does not count here, because the founder may still object to
    it and vote.
    """
    if application.ballot.voting:
        return ""
    return _("All founders have recused themselves: the decision must be taken outside the portal.")


def why_cannot_extend(application: Application) -> str:
    """Return why the ballot cannot be extended, or an empty string if it can.

    It cannot while its votes are being counted, while it is about to close early, or if all founders recused
    themselves.
    """
    ballot = application.ballot
    if application.status == Status.VOTING:
        message = being_counted_message(ballot) or early_closing_message(ballot)
        if message:
            return message
    return all_recused_message(application)


@verb(
    Actor.COORDINATOR,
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
def extend_voting(application: Application, by: User, days: int, reason: str) -> Application:
    """Extend voting by `days` (1 to 90), and email the `reason` and the new deadline to the voters.

    The days are counted from the deadline, or from today if the deadline has passed. This also reopens a ballot that
    ended without a quorum. Votes already cast are kept.
    """
    ballot = application.ballot
    reopen_ballot(application, max(ballot.last_day, timezone.localdate()), days, reason)
    emails.cancel_unsent_emails(application, *emails.CALLS_TO_VOTE, *emails.RESULTS)
    emails.email_vote_links(application, "voting_extended", ballot.voting)
    return application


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
    obstacle=all_recused_message,
)
def reopen_voting(application: Application, by: User, days: int, reason: str) -> Application:
    """Set the founders' decision aside, start a new round of voting, and email the `reason` to the voters.

    The round lasts `days` (1 to 90) from today. This is possible after an approval until the admission, and after a
    rejection until the applicant is notified. The earlier votes are deleted, but remain in the history and in the
    minutes of their round. Recusals stay in force.
    """
    ballot = application.ballot
    ballot.votes.all().delete()
    reopen_ballot(application, timezone.localdate(), days, reason, round=ballot.round + 1)
    emails.cancel_unsent_emails(application, *emails.RESULTS)
    emails.email_vote_links(application, "voting_reopened", ballot.voting)
    return application


def why_cannot_close_voting(application: Application) -> str:
    """Return why the coordinator cannot close the ballot yet, or an empty string if it can be closed."""
    ballot = application.ballot
    if ballot.is_over:
        return ""
    if message := early_closing_message(ballot):
        return message
    if ballot.tally(settled=True).can_change:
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
    sources=(Status.VOTING,),
    targets=OUTCOME_STATUSES,
    scheduled=True,
    obstacle=why_cannot_close_voting,
)
def close_voting(application: Application, by: User | None) -> Application:
    """Close the ballot, save its outcome, issue the minutes, and email the result to the staff and the voters.

    The scheduled task (`by` is None) does this at the deadline or the early closing time. The coordinator may also do
    it once votes entered from paper or a meeting have decided the result and the founders' time to object has passed.
    """
    ballot = application.ballot
    if by is None and not ballot.is_over:
        raise Refused(_("Founders may still vote: the ballot closes at its deadline."))
    record_outcome(application, ballot)
    return application


def reopen_ballot(application: Application, start: date, days: int, reason: str, **values: int) -> None:
    """Give the application's ballot a new deadline, clear its outcome, and set the application's status to voting.

    The deadline is the end of the day that is `days` days after `start`. `values` are further ballot fields to save.
    Raise Refused if the reason is empty or `days` is not between 1 and 90.
    """
    reason = require_non_blank_text(reason, _("Write the reason; the founders will read it."))
    if not 1 <= days <= 90:
        raise Refused(_("Extend by 1 to 90 days."))
    save_fields(
        application.ballot,
        closes_at=end_of_day(start + timedelta(days=days)),
        closes_early_at=None,
        closed_at=None,
        outcome="",
        reason=reason,
        # The email about the new deadline serves as a reminder, so reminders that were due earlier are skipped.
        reminded_at=timezone.now(),
        **values,
    )
    set_status(application, Status.VOTING, decided_at=None)
