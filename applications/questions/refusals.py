"""What a person is told when their ballot paper for a question no longer works, or they have sent it twice."""

from datetime import timedelta

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from applications.ballot.forms import read_answer
from applications.ballot.paper import BallotPaper, posted_free_text
from applications.models import VoteHistory
from applications.questions.agenda import count_decisions, number_decisions
from applications.questions.wording import describe_outcome
from applications.vote_links import VoteLink
from cluster_portal.base.required import require_not_none

# After this time a used link confirms no vote, so that whoever finds it cannot try out how the member voted.
SECOND_PRESS_WITHIN = timedelta(minutes=2)


def refuse_former_voter(request: HttpRequest, *, status: int) -> HttpResponse:
    """Refuse somebody who has lost the right to a ballot paper. The page says nothing about the question."""
    why = _("You can no longer vote on behalf of this organisation here. If this is a mistake, ask the coordinator.")
    return _render(request, {"why": why}, status)


def refuse_ended_link(request: HttpRequest, paper: BallotPaper, link: VoteLink) -> HttpResponse | None:
    """Return the page that says that the link is used or the vote has ended, or None if the link still works."""
    ballot = paper.subject.ballot
    question = require_not_none(ballot.question)
    context: dict[str, object] = {"question": question, "founder": paper.member}
    if not paper.is_open:
        context["why"] = describe_outcome(question) or _("The time to vote is over; the result is not here yet.")
        if ballot.closed_at:
            context["tally"] = ballot.tally()
            context["decisions"] = number_decisions(question, count_decisions(ballot))
        next_vote = question.next_vote
        if next_vote and next_vote.ballot.entitled.contains(paper.member):
            context["next_vote"] = next_vote
    elif not link.is_spent(ballot):
        return None
    elif ballot.votes.filter(founder=paper.member, objected_at=None).exists():
        context["why"] = _("Your organisation has voted, so this link has been used.")
    else:
        context["why"] = _("This link has been used, and your organisation has no vote recorded now.")
    if confirmation := describe_repeated_press(request, paper):
        if paper.is_open:
            context["why"] = confirmation
        return _render(request, {**context, "is_done": True}, 200)
    return _render(request, context, 410)


def describe_repeated_press(request: HttpRequest, paper: BallotPaper) -> str:
    """Confirm what the request asks for if that has just been done. Otherwise return an empty string."""
    if request.method != "POST":
        return ""
    since = timezone.now() - SECOND_PRESS_WITHIN
    ballot = paper.subject.ballot
    vote = ballot.votes.filter(founder=paper.member).first()
    choice = read_answer(request.POST, ballot.decisions)
    words = posted_free_text(request).split()
    if vote is None:
        earlier = VoteHistory.objects.filter(ballot=ballot.pk, founder=paper.member.pk)
        if not choice and not words and request.POST.get("seen") in [one.cast_at.isoformat() for one in earlier]:
            return _("The vote has been withdrawn.")
    elif vote.is_recorded:
        if vote.objected_at and not choice and vote.objection.split() == words:
            return _("The coordinator is being notified. The recorded vote no longer counts.")
    elif vote.cast_at > since and (vote.voter, vote.answer, vote.comment.split()) == (paper.person, choice, words):
        return _("You have voted. Thank you.")
    return ""


def _render(request: HttpRequest, context: dict[str, object], status: int) -> HttpResponse:
    context = {**context, "typed": posted_free_text(request)}
    response = render(request, "applications/questions/paper_ended.html", context, status=status)
    response["X-Robots-Tag"] = "noindex"
    return response
