"""The procedure of a written vote. `applications/procedures.py` explains its methods.

It never closes early, so that every member has until the last day to vote or to object to deciding in writing. Nobody
recuses themselves, so that the numbers in the email stay true: a member with an interest abstains.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

from django.utils import timezone
from django.utils.translation import gettext as _

from applications.counting import Tally
from applications.exceptions import NotEntitled, Refused, VotingClosed
from applications.models import Minutes, Question, Status, Vote
from applications.models.minutes import MinutesData
from applications.procedures import Procedure
from applications.questions import emails
from applications.questions.agenda import count_decisions, number_decisions
from applications.questions.minutes import complete_content
from applications.questions.minutes_text import word_content
from applications.questions.roll import rights_of, voting_rights, voting_roles
from cluster_portal.base.database import lock_for_share
from cluster_portal.base.dates import short_date
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.permissions import keeps_rights
from members.models import Member, User


@dataclass
class QuestionProcedure(Procedure):
    """The people on the roll vote until the deadline. Nobody recuses themselves, because the electorate is fixed."""

    question: Question

    closes_early = False
    always_sends_receipt = True
    recordable_choices = Vote.CAST

    def members_voted_for(self, user: User) -> list[Member]:
        return list(self.question.ballot.entitled.filter(pk__in=voting_roles().filter(user=user).values("member")))

    def lock_and_check_votes_for(self, user: User, member: Member) -> bool:
        """Lock the member and then the role, in the order in which a change of its people does."""
        return (
            keeps_rights(user)
            and lock_for_share(Member.objects.public().filter(pk=member.pk))
            and lock_for_share(voting_roles().filter(user=user, member=member))
        )

    def require_voting_member(self, user: User, member_pk: int | None) -> Member:
        """Ask the roll, and never guess for which of several members the user means to vote."""
        rights = [right for right in rights_of(user, self.question) if member_pk in (None, right.role.member_id)]
        if not rights:
            raise NotEntitled(
                _("A founder votes through its voters, and another member through its main representatives.")
            )
        if len(rights) > 1:
            raise NotEntitled(_("You act for several organisations. Choose the one for which you vote."))
        if obstacle := rights[0].obstacle:
            raise NotEntitled(obstacle)
        return rights[0].role.member

    def accepts_link(self, user: User, member_pk: int, made_at: datetime) -> bool:
        """Refuse a link from before the person's waiting period, because it may have gone to a wrong address."""
        if self.question.status != Question.Status.VOTING:
            # The roll is gone, and the link only shows the result.
            return any(member.pk == member_pk for member in self.members_voted_for(user))
        for right in rights_of(user, self.question):
            if right.role.member_id == member_pk:
                return right.entry.announced_at is None or right.entry.announced_at < made_at
        return False

    def closed_error(self) -> VotingClosed:
        return VotingClosed(_("Voting on this question is closed. Your vote was not recorded."))

    def check_paper_date(self, decided_on: date) -> None:
        """Refuse a paper from before the opening, when there was no final text to vote on."""
        first_day = timezone.localdate(self.question.ballot.opened_at)
        if decided_on < first_day:
            raise Refused(
                _("The paper cannot be older than the vote, which opened on %(day)s.") % {"day": short_date(first_day)}
            )

    def why_cannot_extend(self) -> str:
        """Refuse once there are minutes, because the members have been told the result."""
        if self.question.status != Question.Status.VOTING:
            return _("The vote has ended. You can ask the question again instead.")
        return ""

    def restart_voting(self, **values: object) -> None:
        """Save only the ballot, because a question that is extended is still open."""
        save_fields(self.question.ballot, **values)

    def save_outcome(self, status: Status, closed_at: datetime) -> None:
        """Save the question's status. A decision changes nothing else."""
        passed_count = sum(count["has_passed"] for count in count_decisions(self.question.ballot))
        save_fields(self.question, status=Question.Status(status.value), passed_count=passed_count)

    def complete_minutes_content(self, content: MinutesData) -> MinutesData:
        """Add the text, the files and the changes of the roll, which must not be deleted yet."""
        return complete_content(self.question, content)

    def word_minutes(self, minutes: Minutes) -> MinutesData:
        return word_content(minutes)

    def announce_outcome(self, minutes: Minutes, tally: Tally) -> None:
        """Tell each member the result and its own vote, and forget the roll."""
        question = self.question
        emails.recall_emails(question, *emails.ABOUT_OPEN_VOTE)
        # A reworded email about one decision would give one count as the whole, so an agenda has its own kinds.
        to_members = "agenda_result" if question.decisions else "ballot_result"
        to_staff = "agenda_closed" if question.decisions else "voting_closed"
        decisions = number_decisions(question, count_decisions(question.ballot))
        stands = question.ballot.stands()
        emails.email_members(question, to_members, stands, minutes=minutes, tally=tally, decisions=decisions)
        emails.email_staff(question, to_staff, minutes=minutes, tally=tally, decisions=decisions)
        question.roll.all().delete()

    def call_new_voters(self) -> bool:
        """Put new people on the roll, announce those who must wait, and ask those to vote who now may."""
        question = self.question
        if not question.is_open:
            return False
        members = list(question.ballot.entitled.all())
        rights = voting_rights(question, members)
        newcomers = [right for right in rights if right.entry.pk is None]
        for right in newcomers:
            right.entry.save()
            if right.entry.announced_at:
                emails.email_new_representative(question, right)
        uncalled = [right for right in rights if right.may_vote and not right.entry.is_called]
        if uncalled:
            # Those who find a paper vote in their member's name are called too, so that they can check it.
            has_voted = {stand.member.pk for stand in question.ballot.stands() if stand.has_voted_or_recused}
            emails.call_new_representatives(question, [one for one in uncalled if one.role.member_id not in has_voted])
            question.roll.filter(pk__in=[right.entry.pk for right in uncalled]).update(is_called=True)
        has_repeated = emails.repeat_recalled_calls(question, rights)
        has_renewed = emails.renew_invitations(question, members)
        has_called_contacts = emails.call_new_contacts(question)
        # A suspended member misses reminders and extensions, so its people are asked again if it returns.
        inactive = question.roll.filter(is_called=True).exclude(member__status=Member.Status.ACTIVE)
        reset_count = inactive.update(is_called=False)
        return bool(newcomers or uncalled or has_repeated or has_renewed or has_called_contacts or reset_count)

    def email_voters(
        self,
        mail: str,
        members: Iterable[Member],
        *,
        without: User | None = None,
        after: datetime | None = None,
        **about: object,
    ) -> None:
        """Email the people on the roll, once for each of their members."""
        emails.email_vote_links(self.question, mail, members, without=without, after=after, about=about)

    def email_staff(self, mail: str, **about: object) -> None:
        """Email the staff, except about a withdrawn vote, which asks nothing of them."""
        if mail != "taken_back":
            emails.email_staff(self.question, mail, **about)

    def recall_emails(self, *mails: str) -> None:
        """Recall the question's emails. A member must still hear of a paper vote, whatever the deadline is now."""
        emails.recall_emails(self.question, *(mail for mail in mails if mail != "vote_recorded"))
