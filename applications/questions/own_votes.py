"""How the members that a person acts for have voted on questions, and which votes still wait for that person."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from django.db.models import Case, F, When
from django.urls import reverse
from django.utils.translation import gettext as _

from applications.models import Question, Vote
from applications.models.ballot import Stand
from applications.questions.permissions import active_members_of, questions_of_representative
from applications.questions.roll import rights_of
from cluster_portal.base.requests.memo import cache_per_request
from members.models import Member, User
from members.namesakes import distinct_names

# Open questions come in the order of their deadlines, and then the others, the newest first.
OPEN_FIRST = (Case(When(status=Question.Status.VOTING, then="ballot__closes_at")).asc(nulls_last=True), F("pk").desc())


@dataclass(frozen=True)
class AwaitedVote:
    """A member's missing vote that a person is asked to cast. `obstacle` says until when a newcomer must wait."""

    question: Question
    member: Member
    label: str  # The member's name, told apart from the person's other members.
    obstacle: str

    @property
    def url(self) -> str:
        return reverse("ballots:question-vote", args=[self.question.pk, self.member.pk])

    @property
    def action(self) -> str:
        if self.obstacle:
            return _("Read the question")
        return _("Read and vote")


@cache_per_request
def own_questions(user: User) -> list[Question]:
    """Return the questions that the user reads as a representative, the open ones first, without their texts."""
    return list(questions_of_representative(user).select_related("ballot").defer("text").order_by(*OPEN_FIRST))


def own_stands(user: User, questions: Sequence[Question]) -> dict[Question, list[Stand]]:
    """Return for each question the stands of the entitled members in which the user has a role, in two queries."""
    by_ballot = {question.ballot.pk: question for question in questions}
    members = active_members_of(user).filter(ballots__in=by_ballot).only("name", "company_code", "number", "is_founder")
    entitled = list(members.annotate(ballot_pk=F("ballots")))
    cast = Vote.objects.filter(ballot__in=by_ballot, founder__in=entitled)
    votes = {(vote.ballot_id, vote.founder_id): vote for vote in cast}
    stands: dict[Question, list[Stand]] = {question: [] for question in questions}
    names = distinct_names(list(set(entitled)))
    for member in entitled:
        stand = Stand(member, votes.get((member.ballot_pk, member.pk)), None)
        stand.label = names[member.pk]
        stands[by_ballot[member.ballot_pk]].append(stand)
    return stands


def awaited_votes(user: User, stands: Mapping[Question, list[Stand]]) -> list[AwaitedVote]:
    """Return the missing votes among the user's `own_stands` that are theirs to cast, the earliest deadline first."""
    awaited = []
    for question, own in stands.items():
        missing = {stand.member: stand.label for stand in own if not stand.is_counted}
        if not missing or not question.is_open:
            continue
        for right in rights_of(user, question):
            if right.role.member in missing and not right.is_self_appointed:
                awaited.append(AwaitedVote(question, right.role.member, missing[right.role.member], right.obstacle))
    return sorted(awaited, key=lambda vote: vote.question.ballot.closes_at)
