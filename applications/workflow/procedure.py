"""The procedure of the founders' ballot on an application. `applications/procedures.py` explains its methods."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import Q
from django.utils import formats, timezone
from django.utils.translation import gettext as _

from applications import emails
from applications.counting import Tally
from applications.exceptions import NotEntitled, VotingClosed
from applications.models import Application, Minutes, Status, Vote
from applications.models.minutes import MinutesData
from applications.procedures import Procedure
from applications.workflow.balloting import why_cannot_vote_further
from applications.workflow.minutes import complete_content, word_content
from applications.workflow.transitions import set_status
from cluster_portal.base.saving import save_fields
from members.models import Member, User
from members.permissions import founder_user_votes_for, lock_and_check_is_voter, voter_waiting_period_end

# For each outcome, the name of the email to the coordinator's staff and the name of the email to the voters.
EMAILS_BY_OUTCOME = {
    "approved": ("founders_approved", "result_approved"),
    "rejected": ("founders_rejected", "result_rejected"),
    "inquorate": ("voting_lapsed", "result_lapsed"),
    "all_recused": ("all_recused", "result_all_recused"),
}


@dataclass
class AdmissionProcedure(Procedure):
    """The founders vote through their voters, and a person votes for one founder."""

    application: Application

    closes_early = True
    always_sends_receipt = False
    recordable_choices = tuple(Vote.Choice.values)

    def members_voted_for(self, user: User) -> list[Member]:
        founder = founder_user_votes_for(user)
        return [founder] if founder else []

    def lock_and_check_votes_for(self, user: User, member: Member) -> bool:
        """Lock the founder and the role of its voter."""
        return lock_and_check_is_voter(user, member)

    def require_voting_member(self, user: User, member_pk: int | None) -> Member:
        """Return the user's founder, unless it is not on the ballot or the user is a new voter who must still wait."""
        founder = None
        if user.is_active:
            founder = founder_user_votes_for(user)
        if founder is None or not self.application.ballot.entitled.filter(pk=founder.pk).exists():
            raise NotEntitled(_("Only a founder’s voter may vote on this application."))
        if until := voter_waiting_period_end(user):
            moment = formats.date_format(timezone.localtime(until), "DATETIME_FORMAT")
            raise NotEntitled(_("You may vote from %(moment)s.") % {"moment": moment})
        return founder

    def accepts_link(self, user: User, member_pk: int, made_at: datetime) -> bool:
        """Accept the link for as long as the user votes for its founder."""
        return any(founder.pk == member_pk for founder in self.members_voted_for(user))

    def closed_error(self) -> VotingClosed:
        return VotingClosed()

    def check_paper_date(self, decided_on: date) -> None:
        """Accept any day, because the founders may have met before the ballot was opened."""

    def why_cannot_extend(self) -> str:
        """Refuse if all founders have recused themselves, or if a lapsed vote is now left to a meeting."""
        return why_cannot_vote_further(self.application)

    def restart_voting(self, **values: object) -> None:
        """Also take back the application's outcome, if it had one."""
        # The email about the new deadline serves as a reminder, so reminders that were due earlier are skipped.
        save_fields(self.application.ballot, reminded_at=timezone.now(), **values)
        set_status(self.application, Status.VOTING, decided_at=None)

    def save_outcome(self, status: Status, closed_at: datetime) -> None:
        if status == Status.REJECTED:
            # The applicant must see no change until the coordinator sends the rejection, not even a new `updated_at`.
            save_fields(self.application, status=status, decided_at=closed_at)
        elif status == Status.LAPSED:
            set_status(self.application, status, decided_at=None)
        else:
            set_status(self.application, status, decided_at=closed_at)

    def complete_minutes_content(self, content: MinutesData) -> MinutesData:
        """Add the applicant, and the minutes that these supersede."""
        return complete_content(self.application, content)

    def word_minutes(self, minutes: Minutes) -> MinutesData:
        return word_content(minutes)

    def announce_outcome(self, minutes: Minutes, tally: Tally) -> None:
        """Email the staff and the voters. The applicant hears from the coordinator."""
        application = self.application
        ballot = application.ballot
        context = {"ballot": ballot, "minutes": minutes, "tally": tally}
        if tally.all_recused:
            staff_email, voters_email = EMAILS_BY_OUTCOME["all_recused"]
        else:
            staff_email, voters_email = EMAILS_BY_OUTCOME[ballot.outcome]
        voters = emails.result_recipients(ballot.entitled.all(), [application])
        for kind, email_name, recipients, roles in (
            ("voting_closed", staff_email, emails.staff_recipients(), emails.STAFF),
            ("ballot_result", voters_email, voters, emails.VOTERS),
        ):
            key = f"{application.topic}:{kind}:{minutes.number}"
            emails.queue_application_email(
                application, email_name, recipients, context, key=key, kind=kind, roles=roles
            )

    def call_new_voters(self) -> bool:
        """Ask the voters to vote whose waiting period has ended, or whose call was recalled."""
        ballot = self.application.ballot
        roles = list(ballot.new_voters())
        addresses = [address for _series, address in emails.find_recalled_calls(self.application.topic)]
        if addresses and not ballot.is_over:
            voters = emails.voting_representatives(ballot.missing).exclude(votes_from__gt=timezone.now())
            roles += voters.filter(user__email__in=addresses)
        if not roles:
            return False
        save_fields(ballot, called_at=timezone.now())
        emails.email_vote_links(self.application, "please_vote", ballot.missing, Q(pk__in=[role.pk for role in roles]))
        return True

    def email_voters(
        self,
        mail: str,
        members: Iterable[Member],
        *,
        without: User | None = None,
        after: datetime | None = None,
        **about: object,
    ) -> None:
        among = ~Q(user=without) if without else Q()
        emails.email_vote_links(self.application, mail, members, among, after=after, **about)

    def email_staff(self, mail: str, **about: object) -> None:
        emails.email_staff(self.application, mail, **about)

    def recall_emails(self, *mails: str) -> None:
        emails.cancel_unsent_emails(self.application, *mails)
