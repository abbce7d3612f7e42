"""The pages and downloads of a question for those who are logged in."""

from functools import wraps

from django.http import Http404, HttpRequest, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_safe

from applications.ballot.authentication import View
from applications.ballot.paper import BallotPaper
from applications.ballot.views import find_minutes_or_404, minutes_response, object_to_vote, vote_view, withdraw_view
from applications.models import Question
from applications.questions.agenda import number_decisions
from applications.questions.own_votes import awaited_votes, own_stands
from applications.questions.page import render_question_page
from applications.questions.permissions import active_members_of, may_read_question
from applications.questions.refusals import refuse_former_voter
from applications.questions.replies import reply_address_of
from cluster_portal.base.forms.unsent import preserves_unsent_input
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entry_checks import staff_entry_checks_required
from members.permissions import logged_in_user_or_403


def _readable_question_or_404(request: HttpRequest, pk: int) -> Question:
    question = get_object_or_404(Question.objects.select_related("ballot__rule"), pk=pk)
    if not may_read_question(request.user, question):
        raise Http404
    return question


@require_safe
@staff_entry_checks_required
def question_page(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Show the question. Of several members that the user acts for, begin with one that waits for their vote."""
    question = _readable_question_or_404(request, pk)
    user = logged_in_user_or_403(request)
    stands = own_stands(user, [question])
    members = [stand.member for stand in stands[question]]
    if not members:
        return render_question_page(request, question, None)
    member = members[0]
    if len(members) > 1:
        member = next((vote.member for vote in awaited_votes(user, stands) if not vote.obstacle), member)
    return render_question_page(request, question, BallotPaper(question, user, member))


@require_safe
@staff_entry_checks_required
def printable_paper(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Show a blank ballot paper that is printed and signed, for as long as its vote could be recorded."""
    question = _readable_question_or_404(request, pk)
    if not question.is_open:
        return redirect(question)
    context = {
        "question": question,
        "decisions": number_decisions(question),
        "reply_address": reply_address_of(question),
    }
    return render(request, "applications/questions/printable_paper.html", context)


def _authenticate_representative(view: View) -> View:
    """Decorate a ballot view so that it gets the `BallotPaper` of the member that the URL names.

    Any role in that member opens the page. The workflow decides who may vote.
    """

    @wraps(view)
    def checked(request: HttpRequest, pk: int, member_pk: int) -> HttpResponseBase:
        user = logged_in_user_or_403(request)
        member = active_members_of(user).filter(pk=member_pk, ballots__question__pk=pk).first()
        if member is None:
            if request.method == "POST":
                return refuse_former_voter(request, status=404)
            raise Http404
        return view(request, BallotPaper(_readable_question_or_404(request, pk), user, member))

    return staff_entry_checks_required(checked)


vote_by_log_in = preserves_unsent_input(_authenticate_representative(vote_view))
object_by_log_in = preserves_unsent_input(_authenticate_representative(object_to_vote))
take_back_by_log_in = _authenticate_representative(withdraw_view)


@require_safe
@staff_entry_checks_required
def serve_question_file(request: HttpRequest, pk: int, file_pk: int) -> HttpResponseBase:
    question = _readable_question_or_404(request, pk)
    return attachment_response(request, get_object_or_404(question.documents, pk=file_pk))


@require_safe
@staff_entry_checks_required
def download_question_minutes(request: HttpRequest, pk: int, file_name: str) -> HttpResponseBase:
    """Serve the question's minutes as a PDF, by a file name such as "2026-03.lt.pdf"."""
    question = _readable_question_or_404(request, pk)
    record, language = find_minutes_or_404(question.minutes.listed(), file_name)
    return minutes_response(request, record, language)
