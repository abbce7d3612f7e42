"""A written vote's overview at the desk."""

from collections import Counter
from dataclasses import replace
from operator import attrgetter

from django.db.models import prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from applications.counting import Result, Tally
from applications.desk.overview import emails_card_context, tally_figures, timeline_entries
from applications.models import Minutes, Question
from applications.models.ballot import FoundersVote
from applications.questions.desk.log import history_entries
from applications.questions.desk.reach import present_reach_context
from applications.questions.wording import describe_outcome, describe_what_it_takes
from applications.questions.workflow import why_cannot_ask_again
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.paging import page_of_rows
from cluster_portal.desk.timeline import FilterLink, Timeline, requested_entry_count

# The number of entries comes from the URL, and the database refuses a huge limit.
TIMELINE_VOTES_MAX = 10_000


def show_overview(desk: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Show the question, its state and its votes. Whom email reaches is costly, and is worked out only if asked."""
    question: Question = desk.get_editable_or_404(request, pk)
    ballot = question.ballot
    prefetch_related_objects([ballot], "votes", "recusals")
    tally = ballot.tally(settled=True)
    figures = tally_figures(tally)
    if not ballot.rule.quorum:
        figures[0] = replace(figures[0], line="")
    # One entry more than is shown tells the timeline that there are earlier ones.
    history = history_entries(question, min(requested_entry_count(request) + 1, TIMELINE_VOTES_MAX))
    context = {
        "question": question,
        "ballot": ballot,
        "outcome": describe_outcome(question),
        "forecast": _describe_forecast(tally),
        "figures": figures,
        "what_it_takes": describe_what_it_takes(ballot.rule, tally.entitled),
        "timeline": Timeline(request, question, timeline_entries(history)),
        **_votes_context(request, ballot.stands()),
        **emails_card_context(question.topic),
    }
    if ballot.closed_at:
        context |= _result_context(question)
    if question.is_open and "reach" in request.GET:
        context |= present_reach_context(question)
    return desk.show(request, "admin/applications/question/overview.html", question.title, **context)


def _describe_forecast(tally: Tally) -> str:
    if tally.if_closed_now == Result.APPROVED:
        return _("With the votes so far, the decision would pass.")
    if tally.if_closed_now == Result.REJECTED:
        return _("With the votes so far, the decision would not pass.")
    return _("Too few have voted so far.")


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


def _votes_context(request: HttpRequest, stands: list[FoundersVote]) -> dict[str, object]:
    """Return one page of the group of members that the query parameter `votes` names, and links to the other groups."""
    disputed = [stand for stand in stands if stand.state == "objected"]
    groups = {
        "": (_("All"), stands),
        "missing": (_("Have not voted"), [stand for stand in stands if not stand.is_counted]),
        "comments": (_("With comments"), [stand for stand in stands if stand.vote and stand.vote.comment]),
        "disputed": (_("Disputed"), disputed),
    }
    chosen = request.GET.get("votes", "")
    if chosen not in groups:
        chosen = ""
    page = page_of_rows(request, groups[chosen][1], attrgetter("founder.pk"))
    prefetch_related_objects([stand.vote for stand in page.rows if stand.vote], "voter")
    name_counts = Counter(stand.founder.name for stand in stands)
    return {
        "page": page,
        "vote_filters": [
            FilterLink(f"{title} ({len(group)})", f"?votes={name}#tally", name == chosen)
            for name, (title, group) in groups.items()
            if group or name == chosen
        ],
        "shared_names": {name for name, count in name_counts.items() if count > 1},
        "disputed_count": len(disputed),
        "has_paper_votes": any(stand.is_recorded for stand in stands),
    }
