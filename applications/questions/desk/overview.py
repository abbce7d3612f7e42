"""A written vote's overview at the desk."""

from dataclasses import replace

from django.http import HttpRequest, HttpResponse
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from applications.counting import Result, Tally
from applications.desk.overview import emails_card_context, tally_figures, timeline_entries
from applications.models import Minutes, Question
from applications.questions.agenda import Count, count_decisions, number_decisions
from applications.questions.desk.log import history_entries
from applications.questions.desk.reach import present_reach_context
from applications.questions.desk.votes_card import load_member_rows, tally_rows, votes_card_context
from applications.questions.wording import describe_outcome, describe_what_it_takes
from applications.questions.workflow import why_cannot_ask_again
from applications.workflow.balloting import votes_lost_since
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.timeline import Timeline


def show_overview(desk: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Show the question, its state and its votes. Whom email reaches is costly, and is worked out only if asked."""
    question: Question = desk.get_editable_or_404(request, pk)
    ballot = question.ballot
    rows = load_member_rows(ballot)
    tally = tally_rows(ballot, rows)
    figures = tally_figures(tally)
    counts = count_decisions(ballot)
    if counts:
        # Only the turnout is common to all decisions.
        figures = figures[:1]
    if not ballot.rule.quorum:
        figures[0] = replace(figures[0], line="")
    context = {
        "question": question,
        "ballot": ballot,
        "outcome": describe_outcome(question),
        "forecast": _describe_forecast(tally, counts),
        "decisions": number_decisions(question, counts),
        "figures": figures,
        "what_it_takes": describe_what_it_takes(ballot.rule, tally.entitled, question.decisions),
        "timeline": Timeline(request, question, timeline_entries(history_entries(question))),
        **votes_card_context(request, ballot, rows),
        **emails_card_context(question.topic),
    }
    if ballot.closed_at:
        context |= _result_context(question)
    if question.status == question.Status.VOTING and not question.is_open:
        context["is_interrupted"] = votes_lost_since(ballot) is not None
    if question.is_open and "reach" in request.GET:
        context |= present_reach_context(question)
    return desk.show(request, "admin/applications/question/overview.html", question.title, **context)


def _describe_forecast(tally: Tally, counts: list[Count]) -> str:
    if not tally.voted:
        return _("There are no votes to count yet.")
    if tally.if_closed_now == Result.INQUORATE:
        return _("Too few have voted so far.")
    if counts:
        numbers = {"passed": sum(count["has_passed"] for count in counts), "total": len(counts)}
        return _("With the votes so far, %(passed)d of %(total)d decisions would pass.") % numbers
    if tally.passes:
        return _("With the votes so far, the decision would pass.")
    return _("With the votes so far, the decision would not pass.")


def _result_context(question: Question) -> dict[str, object]:
    """Return the minutes of a counted vote, and what has followed it or can follow."""
    minutes = Minutes.objects.filter(question=question).listed()
    urls = {file["language"]: file["url"] for edition in minutes for file in edition.files}
    return {
        "minutes": minutes,
        "minutes_url": urls.get(get_language()),
        "repetitions": question.repetitions.all(),
        "can_ask_again": not why_cannot_ask_again(question),
    }
