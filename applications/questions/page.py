"""Renders a question's page, for those who are logged in and for the holder of an emailed link."""

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from applications.ballot.paper import BallotPaper
from applications.models import Question
from applications.models.ballot import Stand
from applications.questions.agenda import count_decisions, number_decisions
from applications.questions.own_votes import awaited_votes, own_questions, own_stands
from applications.questions.permissions import active_members_of, may_manage_questions, may_read_question
from applications.questions.replies import reply_address_of
from applications.questions.roll import voting_rights, voting_roles
from applications.questions.wording import describe_outcome, describe_what_it_takes
from members.models import User
from members.namesakes import distinct_names


def render_question_page(
    request: HttpRequest, question: Question, paper: BallotPaper | None, *, status: int = 200
) -> HttpResponse:
    """Render the question with one member's ballot paper, or without any for a reader who acts for no entitled member.

    The others' votes appear once that member has voted or the time is over. A cancelled vote shows none.
    """
    ballot = question.ballot
    stands = ballot.stands()
    names = distinct_names([stand.member for stand in stands])
    for stand in stands:
        stand.label = names[stand.member.pk]
    counts = count_decisions(ballot) if ballot.closed_at else []
    context: dict[str, object] = {
        "question": question,
        "ballot": ballot,
        "is_open": question.is_open,
        "outcome": describe_outcome(question),
        "rule_words": describe_what_it_takes(ballot.rule, len(stands), question.decisions),
        "decisions": number_decisions(question, counts),
    }
    if question.is_open:
        context["reply_address"] = reply_address_of(question)
    if paper:
        context |= _paper_context(request, question, paper, stands)
    if paper is None or paper.link is None:
        context |= _logged_in_context(request, question)
    if question.status != Question.Status.CANCELLED and (context.get("has_voted") or not question.is_open):
        context["tally"] = ballot.tally()
        context["with_vote"] = [stand for stand in stands if stand.vote]
        context["without_vote"] = [stand.label for stand in stands if not stand.vote]
    return render(request, "applications/questions/detail.html", context, status=status)


def _paper_context(
    request: HttpRequest, question: Question, paper: BallotPaper, stands: list[Stand]
) -> dict[str, object]:
    """Return the member's stand, who casts its vote, and the stands of the person's other members."""
    rights = []
    if question.is_open:
        rights = voting_rights(question, [paper.member])
    right = next((one for one in rights if one.role.user == paper.person), None)
    mine = next(stand for stand in stands if stand.member == paper.member)
    context = paper.build_context(request, mine, has_forms=right is not None and right.may_vote)
    context["right"] = right
    context["voters"] = [str(one.role.user) for one in rights if not one.is_self_appointed]
    if paper.link is None:
        other_pks = set(active_members_of(paper.person).exclude(pk=paper.member.pk).values_list("pk", flat=True))
        context["other_stands"] = [stand for stand in stands if stand.member.pk in other_pks]
    else:
        roles = voting_roles().filter(user=paper.person, member__ballots=question.ballot)
        context["votes_for_others"] = roles.exclude(member=paper.member).exists()
    if context["has_voted"]:
        context |= _other_questions_context(request, question, paper.person)
    return context


def _other_questions_context(request: HttpRequest, question: Question, person: User) -> dict[str, object]:
    """Return the person's missing votes on other questions. A link may be forwarded, so it gives only a count."""
    others = [other for other in own_questions(person) if other != question and other.is_open]
    awaited = awaited_votes(person, own_stands(person, others))
    if request.user == person:
        return {"awaited_votes": awaited}
    return {"awaited_count": len({vote.question for vote in awaited})}


def _logged_in_context(request: HttpRequest, question: Question) -> dict[str, object]:
    """Return what leads to pages that an emailed link does not open."""
    context: dict[str, object] = {
        "minutes": question.minutes.listed(),
        "may_manage": may_manage_questions(request.user),
    }
    neighbours = {"earlier": question.repeats or question.corrects, "next_vote": question.next_vote}
    for name, other in neighbours.items():
        if other and may_read_question(request.user, other):
            context[name] = other
    return context
