"""The URLs of written votes at the desk, which are all below `/admin/questions/`."""

from collections.abc import Callable
from functools import partial

from django.http import HttpResponseBase
from django.urls import URLPattern

from applications.models import Question
from applications.questions.desk import listing, opening, overview, paper_votes, steps
from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.site import CoordinatorSite

# Each page has its path, its URL name and its view. A view gets the admin of questions before the request.
PAGES: list[tuple[str, str, Callable[..., HttpResponseBase]]] = [
    ("", "questions", listing.list_questions),
    ("<int:pk>/", "question", overview.show_overview),
    ("new/", "question-new", opening.write_and_open),
    ("<int:pk>/correct/", "question-correct", opening.cancel_and_correct),
    ("<int:pk>/ask-again/", "question-ask-again", opening.ask_question_again),
]
# A step's URL name is "question-" and its key.
STEPS: dict[str, type[steps.QuestionStep]] = {
    "record": paper_votes.RecordPaperVote,
    "remove-vote": paper_votes.RemovePaperVote,
    "remarks": steps.WriteRemarks,
    "extend": steps.ExtendQuestion,
    "cancel": steps.CancelQuestion,
}


def urls(site: CoordinatorSite) -> list[URLPattern]:
    """Return the URL patterns of all pages about written votes, for the staff who work on applications."""
    admin = desk_admin_for(Question)
    patterns = [admin.route(f"questions/{route}", partial(view, admin), name) for route, name, view in PAGES]
    for name, step in STEPS.items():
        view = partial(admin.step_view, step=step)
        patterns.append(admin.route(f"questions/<int:pk>/{name}/", view, f"question-{name}"))
    return patterns
