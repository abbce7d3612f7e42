"""The view decorators that give a voter a ballot paper, by log-in or by emailed link."""

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.utils.translation import gettext

from applications.ballot.paper import BallotPaper, posted_free_text
from applications.exceptions import VotingClosed
from applications.models import Application, Ballot, Status
from applications.permissions import may_see_ballot
from applications.questions.refusals import refuse_ended_link, refuse_former_voter
from applications.vote_links import VoteLink
from cluster_portal.base.requests.emailed_links import (
    describe_unusable_link,
    moves_url_token_to_cookie,
    public_token_hash,
    refuse_other_user,
)
from members.models import Member
from members.permissions import founder_user_votes_for, logged_in_user_or_403

View = Callable[..., HttpResponseBase]


def voter_required(view: View) -> View:
    """Restrict a view to users who vote for a founding member. Other users get a 403 response.

    The view receives that founder as the argument after `request`.
    """

    @wraps(view)
    def checked(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        founder = founder_user_votes_for(request.user)
        if founder is None:
            if posted_free_text(request):
                # The user lost the role while the page was open. Show the typed text, so that it is not lost.
                why = gettext(
                    "You no longer vote on behalf of a founder, so nothing was recorded. If this is a mistake, ask the"
                    " coordinator."
                )
                return _render_refusal_page(request, why, status=403, no_voter=True)
            raise PermissionDenied
        return view(request, founder, *args, **kwargs)

    return checked


def authenticate_by_log_in(view: View) -> View:
    """Decorate a ballot view so that it serves logged-in voters.

    The view receives a `BallotPaper`, which has the application, the user and the founder that the user votes for,
    instead of the URL's `pk`. A user who is not a voter gets 403, and a ballot that the user may not see gives 404.
    """

    @wraps(view)
    @voter_required
    def checked(request: HttpRequest, founder: Member, pk: int) -> HttpResponseBase:
        """Call the view with the voter's `BallotPaper` for application `pk`, or raise Http404."""
        application = get_object_or_404(Application.objects.select_related("ballot__rule", "municipality"), pk=pk)
        if may_see_ballot(request.user, application):
            return view(request, BallotPaper(application, logged_in_user_or_403(request), founder))
        if application.status == Status.WITHDRAWN and founder.ballots.filter(application=application).exists():
            why = gettext("The applicant has withdrawn the application.")
            return _render_refusal_page(request, why, status=404, application=application, is_closed=True)
        raise Http404

    return checked


def authenticate_by_vote_link(view: View) -> View:
    """Decorate a ballot view so that it serves voters who follow an emailed link instead of logging in.

    The view receives a `BallotPaper`, which has the subject, the user and the member that the user votes for,
    instead of the URL's token. If the link is invalid or already used, or voting has ended, the user gets an error page
    that also shows any typed text.
    """

    @moves_url_token_to_cookie
    @wraps(view)
    def checked(request: HttpRequest, token: str, **kwargs: Any) -> HttpResponseBase:
        """Call the view with the `BallotPaper` for the link's token, or render why the link cannot be used."""
        link = VoteLink.from_token(token)
        ballot = None
        if link:
            ballots = Ballot.objects.select_related("rule", "application__municipality", "question")
            ballot = ballots.filter(pk=link.ballot_id).first()
        if link is None or ballot is None:
            is_vote = any(name.startswith("choice") for name in request.POST)
            unsaved = gettext("Your vote was not saved.") if is_vote else ""
            return _render_refusal_page(request, describe_unusable_link(request, token, unsaved))
        person = link.person()
        if person is None and ballot.question:
            return refuse_former_voter(request, status=410)
        if person is None:
            return _render_refusal_page(
                request,
                gettext(
                    "The person to whom this link was emailed no longer votes on behalf of that founder. Another of"
                    " its voters can vote, unless its membership is suspended or has ended."
                ),
            )
        refuse_other_user(person, request, posted_free_text(request))
        if request.user != person and link.predates_address_change():
            # Somebody else may read the earlier mailbox now.
            why = gettext("Your email address has changed since this link was made. Log in, and open the link again.")
            return _render_refusal_page(request, why)
        member = Member.objects.get(pk=link.member_id)
        paper = BallotPaper(ballot.subject, person, member, link=link, link_reference=public_token_hash(token))
        if ballot.question:
            refusal = refuse_ended_link(request, paper, link)
        else:
            refusal = _refuse_ended_application_link(request, paper, link)
        return refusal or view(request, paper, **kwargs)

    return checked


def _refuse_ended_application_link(request: HttpRequest, paper: BallotPaper, link: VoteLink) -> HttpResponse | None:
    """Return the page that says that the link is used or the ballot has ended, or None if the link still works."""
    application = paper.subject
    if not paper.is_open:
        why = gettext("Voting on this application has closed.")
        if application.status == Status.WITHDRAWN:
            why = gettext("The applicant has withdrawn the application.")
        elif request.method == "POST" and paper.own_vote is None:
            why = VotingClosed().message
        ballot = application.ballot
        if ballot.closed_at and not paper.hides_result:
            return _render_refusal_page(request, why, application=application, ballot=ballot, tally=ballot.tally())
        return _render_refusal_page(request, why, application=application, is_closed=True)
    if link.is_spent(application.ballot):
        has_no_vote = paper.member in application.ballot.missing
        if has_no_vote:
            why = gettext("This link has been used. Log in to vote, or open the link in the latest email.")
        else:
            why = gettext("Your organisation has voted or recused itself, so this link has been used.")
        return _render_refusal_page(request, why, application=application, has_no_vote=has_no_vote)
    return None


def _render_refusal_page(request: HttpRequest, why: str, *, status: int = 410, **context: Any) -> HttpResponse:
    """Render the page that says `why` the user cannot vote and shows any text the user typed."""
    context |= {"why": why, "typed": posted_free_text(request)}
    response = render(request, "applications/ballot/link_ended.html", context, status=status)
    response["X-Robots-Tag"] = "noindex"
    return response
