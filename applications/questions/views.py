"""The pages and downloads of a question for those who are logged in."""

from django.http import Http404, HttpRequest, HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.views.decorators.http import require_safe

from applications.ballot.views import find_minutes_or_404, minutes_response
from applications.models import Question
from applications.questions.permissions import may_read_question
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entry_checks import staff_entry_checks_required


def _readable_question_or_404(request: HttpRequest, pk: int) -> Question:
    question = get_object_or_404(Question.objects.select_related("ballot__rule"), pk=pk)
    if not may_read_question(request.user, question):
        raise Http404
    return question


@require_safe
@staff_entry_checks_required
def question_page(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Show the question."""
    return render(request, "applications/questions/detail.html", {"question": _readable_question_or_404(request, pk)})


@require_safe
@staff_entry_checks_required
def serve_question_file(request: HttpRequest, pk: int, file_pk: int) -> HttpResponseBase:
    """Serve a file that is part of the proposed decision."""
    question = _readable_question_or_404(request, pk)
    return attachment_response(request, get_object_or_404(question.documents, pk=file_pk))


@require_safe
@staff_entry_checks_required
def download_question_minutes(request: HttpRequest, pk: int, file_name: str) -> HttpResponseBase:
    """Serve the question's minutes as a PDF, by a file name such as "2026-03.lt.pdf"."""
    question = _readable_question_or_404(request, pk)
    record, language = find_minutes_or_404(question.minutes.listed(), file_name)
    return minutes_response(request, record, language)
