"""The list of written votes at the desk."""

from operator import attrgetter

from django.db.models import OuterRef, Q
from django.http import HttpRequest, HttpResponse

from applications.models import Ballot, Question, Vote
from cluster_portal.base.database import count_subquery
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.paging import page_of_rows

# These expressions count a question's votes and its entitled members.
TURNOUT = {
    "voted": count_subquery(Vote.objects.filter(ballot=OuterRef("ballot"), objected_at=None)),
    "entitled": count_subquery(Ballot.entitled.through.objects.filter(ballot=OuterRef("ballot"))),
}


def list_questions(desk: DeskAdmin, request: HttpRequest) -> HttpResponse:
    questions = desk.get_queryset(request).annotate(**TURNOUT, has_ended=~Q(status=Question.Status.VOTING))
    page = page_of_rows(request, list(questions.defer("text").order_by("has_ended", "-pk")), attrgetter("pk"))
    return desk.show(request, "admin/applications/question/list.html", desk.list_title, page=page)
