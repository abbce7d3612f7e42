"""Steps that run the founders' ballot: opening, reminding, extending, closing and reopening it."""

from datetime import timedelta
from typing import ClassVar

from django.urls import reverse
from django.utils import formats, timezone
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.steps.base import ApplicationStep
from applications.desk.waiting_voters import describe_waiting_voters, vote_link_recipients
from applications.double_roles import describe_double_roles
from applications.models import Ballot, DecisionRule, Status
from applications.models.rule import describe_quorum_and_majority
from applications.terms import Progress
from applications.workflow import balloting
from applications.workflow.meetings import why_no_meetings
from applications.workflow.transitions import Verb
from cluster_portal.base.counts import CountFormField
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.locality import is_trial_without_email
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Preview
from cluster_portal.mail.outbox import deduplicate_recipients
from members.models import Member, User


def describe_other_way() -> str:
    """Return the line that keeps the coordinator from using a vote by email for what a meeting decides."""
    other_way = why_no_meetings() or gettext(
        "Where a meeting decides, use “Record a meeting’s decisions” and open no vote."
    )
    return gettext("Once a vote is open, only that vote decides the application.") + " " + other_way


class StepForVoters(ApplicationStep):
    """A step that emails the voters, and warns of the founders that have none."""

    def describe_founders_without_voter(self, founders: list[Member]) -> list[str]:
        with_voter = {role.member for role in emails.voting_representatives(founders)}
        names = [str(founder) for founder in founders if founder not in with_voter]
        if not names:
            return []
        warning = gettext(
            "These founders have no voter: %(founders)s. Appoint one, or record their votes cast on paper or at a"
            " meeting."
        ) % {"founders": ", ".join(names)}
        if not works_on(self.user, DeskArea.MEMBERS):
            return [warning]
        url = reverse("admin:members_member_voters")
        return [format_html('{} <a href="{}">{}</a>', warning, url, gettext("Appoint the founders’ voters"))]


class OpenVoting(StepForVoters):
    verb = balloting.open_voting
    usual_in = (Status.SUBMITTED,)
    title = _("Open the vote")
    button = _("Open the founders’ vote")
    done = _("The vote is open; the founders are being notified.")

    def preview(self) -> Preview:
        founders = list(Member.objects.founders())
        rule = DecisionRule.current()
        closes = timezone.localdate() + timedelta(days=rule.voting_days)
        return Preview(
            [
                _("These founders may vote: %(founders)s.") % {"founders": ", ".join(map(str, founders))},
                *describe_double_roles(self.record),
                *self.describe_founders_without_voter(founders),
                *describe_waiting_voters(founders),
                *describe_quorum_and_majority(rule, len(founders)),
                _("Voting ends on %(day)s, or earlier if the result is clear.")
                % {"day": formats.date_format(closes, "DATE_FORMAT")},
                *self.describe_skipping_objections(rule),
                describe_other_way(),
            ],
            vote_link_recipients(founders),
        )

    def describe_skipping_objections(self, rule: DecisionRule) -> list[str]:
        """Return the sentence that tells a trial's coordinator how to get the result at once."""
        if rule.objection_hours and is_trial_without_email():
            return [gettext("In this trial you can press “Close the vote” as soon as the result is clear.")]
        return []

    def take(self, by: User) -> str:
        """Open the vote. The message says that the founders are being notified only if any of them is."""
        message = super().take(by)
        if vote_link_recipients(Member.objects.founders()):
            return str(message)
        return gettext("The vote is open, but no voter can vote yet.")


class RemindVoters(StepForVoters):
    verb = balloting.remind_voters
    usual_in = (Status.VOTING,)
    title = _("Remind those who have not voted")
    button = _("Send the reminder")
    done = _("The reminder is on its way.")

    def preview(self) -> Preview:
        missing = self.record.ballot.missing
        return Preview(
            [
                _("These founders have not voted: %(founders)s.") % {"founders": ", ".join(map(str, missing))},
                *self.describe_founders_without_voter(missing),
                *describe_waiting_voters(missing),
                _("Each of their voters gets a link that opens the ballot without a password."),
            ],
            vote_link_recipients(missing),
        )


class ExtendVoting(ApplicationStep):
    """Give the founders more days to vote, also after a ballot has lapsed."""

    verb: ClassVar[Verb] = balloting.extend_voting
    usual_in: ClassVar[tuple[Status, ...]] = (Status.LAPSED,)
    title = _("Extend the vote")
    button = _("Extend the founders’ vote")
    done = _("The vote was extended; the founders are being notified.")

    prompts = {
        "days": _("Enter the number of days, from 1 to 90."),
        "reason": _("Write the reason; the founders will read it."),
    }

    days = CountFormField(label=_("How many days longer?"), min_value=1, max_value=90, initial=7)
    reason = textarea_field(_("Reason"), _("The founders read exactly these words."), max_length=2000, rows=4)

    def preview(self) -> Preview:
        ballot = self.record.ballot
        start = max(ballot.last_day, timezone.localdate())
        return Preview(
            [
                _("Founders get as many days as you enter, counted from %(day)s.")
                % {"day": formats.date_format(start, "DATE_FORMAT")},
                _("Votes already cast stay and may be changed."),
            ],
            vote_link_recipients(ballot.voting),
        )


class CloseVoting(ApplicationStep):
    """Close the ballot and issue its minutes without waiting for the scheduled task."""

    verb = balloting.close_voting
    usual_in = (Status.VOTING,)
    title = _("Close the vote")
    button = _("Close the founders’ vote")
    done = _("The vote is closed and the minutes are written.")

    def preview(self) -> Preview:
        ballot = self.record.ballot
        outcome = Ballot.Outcome(ballot.tally(settled=True).if_closed_now)
        voters = emails.result_recipients(ballot.entitled.all(), [self.record])
        return Preview(
            [
                _("The votes are counted now: %(outcome)s.") % {"outcome": outcome.label},
                _("The minutes will be issued; founders will no longer be able to vote or object."),
            ],
            deduplicate_recipients([*emails.staff_recipients(), *voters]),
        )


class ReopenVoting(ExtendVoting):
    """Set aside the founders' decision and start a new round of voting."""

    verb = balloting.reopen_voting
    usual_in = ()
    is_rare = True
    title = _("Reopen the decision")
    button = _("Let the founders vote again")
    done = _("The decision is reopened; the founders are being notified.")

    days = CountFormField(label=_("For how many days is the vote open?"), min_value=1, max_value=90, initial=14)

    def preview(self) -> Preview:
        if Progress(self.record).was_told:
            effect = _("The applicant is emailed that the decision is being reviewed, and asked not to pay or sign.")
        elif self.record.status == Status.APPROVED:
            effect = _(
                "The approval is no longer valid; the applicant’s page will say again that the founders are deciding."
            )
        else:
            effect = _("The applicant has not been told of the decision against it, and will not be.")
        return Preview(
            [
                effect,
                _(
                    "The founders vote again. The votes of the first round are set aside; they stay in the history "
                    "and its minutes."
                ),
                _("Recusals stay."),
                _("Emails about the reversed decision that have not been sent yet are discarded."),
            ],
            vote_link_recipients(self.record.ballot.voting),
        )
