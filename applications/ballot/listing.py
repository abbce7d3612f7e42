"""The list of ballots: applications for founders' voters, and questions for everybody who may read them."""

from django.core.exceptions import PermissionDenied
from django.db.models import Exists, OuterRef
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import render

from applications.double_roles import applications_with_hidden_result
from applications.models import Application, Minutes, Question, Status
from applications.permissions import readable_for_meetings
from applications.questions.own_votes import OPEN_FIRST, awaited_votes, own_stands
from applications.questions.permissions import may_manage_questions, questions_of_representative
from cluster_portal.desk.entry_checks import run_entry_checks
from members.accounts.second_factor import should_prompt_voter_to_set_up
from members.models import Member
from members.permissions import founder_user_votes_for, logged_in_user_or_403, voter_waiting_period_end


def ballot_list(request: HttpRequest) -> HttpResponseBase:
    """List what waits for the user's vote, and then the rest. Refuse a user who is no voter and has no question."""
    user = logged_in_user_or_403(request)
    founder = founder_user_votes_for(user)
    readable = questions_of_representative(user)
    if may_manage_questions(user) and Question.objects.exclude(pk__in=readable).exists():
        if response := run_entry_checks(request):
            return response
        readable = Question.objects.all()
    questions = list(readable.select_related("ballot").defer("text").order_by(*OPEN_FIRST))
    if founder is None and not questions:
        raise PermissionDenied
    stands = own_stands(user, questions)
    awaited = awaited_votes(user, stands)
    listed_above = {vote.question for vote in awaited}
    context: dict[str, object] = {
        "awaited_votes": awaited,
        "questions": [(question, stands[question]) for question in questions if question not in listed_above],
    }
    if founder:
        context |= _applications_context(request, founder)
    return render(request, "applications/ballot/list.html", context)


def _applications_context(request: HttpRequest, founder: Member) -> dict[str, object]:
    """Return the applications for meetings, and the founder's ballots: waiting, voted on but open, and finished."""
    has_minutes = Exists(Minutes.objects.filter(application=OuterRef("pk")))
    hides_result = Exists(applications_with_hidden_result(request.user).filter(pk=OuterRef("pk")))
    ours = Application.objects.filter(ballot__entitled=founder).with_ballot()
    ours = ours.annotate(has_minutes=has_minutes, hides_result=hides_result)
    applications = ours.order_by("-ballot__closed_at", "-updated_at", "-pk")
    under_way = [application for application in applications if application.status == Status.VOTING]
    under_way.sort(key=lambda application: (application.ballot.closes_at, application.pk))
    past = [application for application in applications if application.status != Status.VOTING]
    votes = [(application, application.ballot.stand_of(founder)) for application in under_way]
    readable = readable_for_meetings().filter(~hides_result)
    readable = readable.select_related("meeting").order_by("-decided_at", "submitted_at")
    return {
        "founder": founder,
        "before_meeting": [application for application in readable if not application.meeting],
        "after_meeting": [application for application in readable if application.meeting],
        "asks_second_factor": should_prompt_voter_to_set_up(request),
        "waits_until": voter_waiting_period_end(request.user),
        "waiting": [(application, mine) for application, mine in votes if not mine.has_voted_or_recused],
        "under_way": [(application, mine) for application, mine in votes if mine.has_voted_or_recused],
        "past": [(application, application.ballot.stand_of(founder)) for application in past],
    }
