"""The verbs of the ballot, and its outcome: opening, reminding, extending, closing, reopening."""

from datetime import date, timedelta

from django.db.models import Q
from django.utils import formats, timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import Refused
from applications.minutes import issue
from applications.models import Application, Ballot, DecisionRule, Status
from applications.models.application import end_of_day
from applications.workflow.admission import already_member
from applications.workflow.joining import is_not_told_of_a_rejection
from applications.workflow.transitions import Actor, HistoryLine, required_text, set_status, tell_moment, update, verb
from cluster_portal.base.database import lock_table
from members.models import Member, User

STATUSES = {
    Ballot.Outcome.APPROVED: Status.APPROVED,
    Ballot.Outcome.REJECTED: Status.REJECTED,
    Ballot.Outcome.INQUORATE: Status.LAPSED,
}
ENDS = tuple(STATUSES.values())
# The emails on an outcome: to the coordinator's staff, and to the voters
EMAILS = {
    "approved": ("founders_approved", "result_approved"),
    "rejected": ("founders_rejected", "result_rejected"),
    "inquorate": ("voting_lapsed", "result_lapsed"),
    "all_recused": ("all_recused", "result_all_recused"),
}


def being_counted(ballot: Ballot) -> str:
    """What the coordinator is told between the end of the time to vote and the scheduled task; empty before."""
    return (
        _("The deadline has passed and the votes are being counted. Try again in a minute.") if ballot.is_over else ""
    )


def settle(application: Application, ballot: Ballot) -> None:
    """Let the ballot close early where no missing vote can change its outcome, once founders have had the rule's time
    to object to what was last done in their name; and go on where one can.
    """
    now, decided = timezone.now(), not ballot.tally().can_change
    closes_early_at = min(now + ballot.rule.time_to_object, ballot.closes_at) if decided else None
    if decided and not ballot.rule.time_to_object:  # a deadline that passes meanwhile is left to the scheduled task
        record_outcome(application, ballot)
    elif closes_early_at != ballot.closes_early_at:
        update(ballot, closes_early_at=closes_early_at)


def record_outcome(application: Application, ballot: Ballot) -> None:
    """Close the locked application's ballot, write the minutes, tell those concerned.

    What ended by itself was closed at that moment, whenever the scheduled task comes to it: a ballot of 31 December
    belongs to that year.
    """
    tally, closed_at = ballot.tally(), min(timezone.now(), ballot.ends_at)
    tell_moment(closed_at)
    result = Ballot.Outcome(tally.if_closed_now)
    update(ballot, outcome=result, closed_at=closed_at, closes_early_at=None)
    status = STATUSES[result]
    # Nothing that the applicant can see changes before it is told of a rejection: not even when the application changed
    # last.
    save = update if status == Status.REJECTED else set_status
    save(application, status=status, decided_at=None if status == Status.LAPSED else closed_at)
    minutes = issue(application, ballot)
    about = {"ballot": ballot, "minutes": minutes, "tally": tally}
    emails.discard(application, *emails.CALLS_TO_VOTE)
    to_staff, to_voters = EMAILS["all_recused" if tally.all_recused else result]
    for kind, mail, people in (
        ("voting_closed", to_staff, emails.staff()),
        ("ballot_result", to_voters, emails.people_of(ballot.entitled.all())),
    ):
        emails.queue(application, mail, people, about, key=f"{application.topic}:{kind}:{minutes.number}", kind=kind)


REMINDER_PAUSE = timedelta(minutes=10)  # a second click on "remind" emails nobody twice


def decided_already(application: Application) -> str:
    """Of several applications for one organisation the founders decide on one."""
    if Application.objects.with_founders().of_same_organisation(application).exists():
        return _("The founders are already considering another application from this organisation.")
    return already_member(application)


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED,),
    targets=(Status.VOTING,),
    history_line=HistoryLine(gettext_lazy("Voting opened")),
    obstacle=decided_already,
)
def open_voting(application: Application, by: User) -> Application:
    """submitted → voting, under the current rule; all active founders are entitled and their voters are emailed."""
    founders = list(Member.objects.founders())
    if not founders:
        raise Refused(_("There is no active founder to vote."))
    lock_table(Ballot)  # two applications of one organisation may be put to the vote at the same moment
    if words := decided_already(application):
        raise Refused(words)
    rule = DecisionRule.in_force()
    ballot = Ballot.objects.create(
        application=application,
        rule=rule,
        opened_at=timezone.now(),
        closes_at=end_of_day(timezone.localdate() + timedelta(days=rule.voting_days)),
    )
    ballot.entitled.set(founders)
    set_status(application, Status.VOTING)
    emails.call_to_vote(application, "please_vote", founders)
    return application


def nobody_to_remind(application: Application) -> str:
    ballot = application.ballot
    if words := being_counted(ballot) or closing_early(ballot):
        return words
    return "" if ballot.missing else _("All founders have voted or recused themselves.")


def closing_early(ballot: Ballot) -> str:
    """Why nobody need vote any more, and until when founders may change their votes; empty while the result is open."""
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
    obstacle=nobody_to_remind,
)
def remind_voters(application: Application, by: User | None) -> Application:
    """Mail the voters of the founders that have not voted; by the coordinator at will, by the scheduled task when one
    is due.
    """
    ballot, now = application.ballot, timezone.now()
    if by is None and not ballot.reminder_due(now):
        raise Refused(_("No reminder is due."))
    if by is not None and ballot.reminded_at and now - ballot.reminded_at < REMINDER_PAUSE:
        raise Refused(_("They were reminded a moment ago."))
    update(ballot, reminded_at=now)
    emails.call_to_vote(application, "ballot_reminder", ballot.missing)
    return application


@verb(Actor.CLOCK, sources=(Status.VOTING,), targets=(Status.VOTING,))
def call_new_voters(application: Application, by: None) -> Application:
    """Ask those to vote who were appointed during the ballot, once they may: `call_to_vote` leaves out who
    must wait.
    """
    ballot = application.ballot
    roles = ballot.new_voters()
    if not roles:
        raise Refused(_("No reminder is due."))
    update(ballot, called_at=timezone.now())
    emails.call_to_vote(application, "please_vote", ballot.missing, Q(pk__in=[role.pk for role in roles]))
    return application


def nobody_to_vote(application: Application) -> str:
    """Who stepped aside in a meeting may still object to what was recorded, and vote."""
    if application.ballot.voting:
        return ""
    return _("All founders have recused themselves: the decision must be taken outside the portal.")


def no_time_to_add(application: Application) -> str:
    ballot = application.ballot
    if application.status == Status.VOTING and (words := being_counted(ballot) or closing_early(ballot)):
        return words
    return nobody_to_vote(application)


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
    obstacle=no_time_to_add,
)
def extend_voting(application: Application, by: User, days: int, reason: str) -> Application:
    """Give founders `days` (1–90) more from today, or from the deadline if it is still ahead."""
    ballot = application.ballot
    reopen_ballot(application, max(ballot.last_day, timezone.localdate()), days, reason)
    emails.discard(application, *emails.CALLS_TO_VOTE, *emails.RESULTS)
    emails.call_to_vote(application, "voting_extended", ballot.voting)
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
    holds=is_not_told_of_a_rejection,
    obstacle=nobody_to_vote,
)
def reopen_voting(application: Application, by: User, days: int, reason: str) -> Application:
    """Founders vote again, for `days` (1–90) from today, on what was rejected but not yet told, or approved but not yet
    admitted.

    The votes of the first round are set aside and stay in the history and its minutes; recusals stay.
    """
    ballot = application.ballot
    ballot.votes.all().delete()
    reopen_ballot(application, timezone.localdate(), days, reason, round=ballot.round + 1)
    emails.discard(application, *emails.RESULTS)
    emails.call_to_vote(application, "voting_reopened", ballot.voting)
    return application


def too_early(application: Application) -> str:
    ballot = application.ballot
    if ballot.is_over:
        return ""
    if words := closing_early(ballot):
        return words
    if ballot.tally(settled=True).can_change:
        return _("Founders can still vote. The vote closes at its deadline, or sooner once the result is clear.")
    if until := ballot.objections_until():
        moment = formats.date_format(timezone.localtime(until), "DATETIME_FORMAT")
        return _(
            "You can close the vote from %(moment)s: until then founders may object to the votes recorded for them or"
            " change their own."
        ) % {"moment": moment}
    return ""


@verb(Actor.COORDINATOR, sources=(Status.VOTING,), targets=ENDS, scheduled=True, obstacle=too_early)
def close_voting(application: Application, by: User | None) -> Application:
    """At the deadline or the early end; the coordinator also once recorded votes have decided and founders had their
    time to object.
    """
    ballot = application.ballot
    if by is None and not ballot.is_over:
        raise Refused(_("Founders may still vote: the ballot closes at its deadline."))
    record_outcome(application, ballot)
    return application


def reopen_ballot(application: Application, start: date, days: int, reason: str, **values: int) -> None:
    """Open the ballot again until the end of the day `days` after `start`."""
    reason = required_text(reason, _("Write the reason; the founders will read it."))
    if not 1 <= days <= 90:
        raise Refused(_("Extend by 1 to 90 days."))
    update(
        application.ballot,
        closes_at=end_of_day(start + timedelta(days=days)),
        closes_early_at=None,
        closed_at=None,
        outcome="",
        reason=reason,
        reminded_at=timezone.now(),  # the email about it reminds; a morning before it is past
        **values,
    )
    set_status(application, Status.VOTING, decided_at=None)
