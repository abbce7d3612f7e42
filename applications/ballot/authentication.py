"""A voter's access to a ballot, and the view decorators that grant it by log-in or by emailed link."""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import wraps
from typing import Any

from django.core.exceptions import PermissionDenied
from django.forms import Form
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext

from applications.exceptions import Refused, VotingClosed
from applications.models import Application, Ballot, Status, Vote
from applications.permissions import may_see_ballot
from applications.vote_links import VoteLink
from cluster_portal.base.requests.emailed_links import (
    NOT_VALID,
    OPEN_AGAIN,
    moves_url_token_to_cookie,
    public_token_hash,
    redirect_with_new_token,
    refuse_other_user,
)
from cluster_portal.base.requests.rate_limits import HOUR, count_and_check_limit
from members.models import Member, User
from members.permissions import founder_user_votes_for, logged_in_user_or_403

# The rate limit on how often one founder may vote, recuse itself or withdraw on one ballot.
BALLOT_ACTIONS_PER_HOUR = 10


@dataclass
class BallotPaper:
    """One voter's ballot paper: the application, the user, and the founder that the user votes for.

    `link` and `link_reference` are set if the user came by an emailed link instead of logging in. `forms` has the forms
    that replace the empty ones on the page, by the name of their context variable.
    """

    application: Application
    person: User
    founder: Member
    link: VoteLink | None = None
    link_reference: str = ""
    forms: dict[str, Form] = field(default_factory=dict)

    def url(self, name: str = "") -> str:
        """Return the URL of the ballot page, or of the action `name` ("recuse", "object" or "take-back")."""
        if self.link and name:
            return reverse(f"ballots:link-{name}", args=[self.link_reference])
        if self.link:
            return reverse("ballots:link", args=[self.link_reference])
        return reverse(f"ballots:{name or 'detail'}", args=[self.application.pk])

    @property
    def action_urls(self) -> dict[str, str]:
        """Return the URLs of the voter's actions on this ballot, keyed by "recuse", "object" and "take_back"."""
        return {
            "recuse": self.url("recuse"),
            "object": self.url("object"),
            "take_back": self.url("take-back"),
        }

    def redirect_to_ballot(self, request: HttpRequest) -> HttpResponseBase:
        """Redirect to the ballot page after the user has voted, recused, objected or withdrawn a vote.

        An emailed vote link works for one action only, so a user who came by one is redirected to a new link.
        """
        if not self.link:
            return redirect(self.url())
        link = VoteLink.make(self.application.ballot, self.founder, self.person, after=timezone.now())
        return redirect_with_new_token(request, "ballots:link", link.token)

    @property
    def own_vote(self) -> Vote | None:
        """Return the vote that the founder cast itself, or None. A vote recorded by the coordinator is ignored."""
        cast = self.application.ballot.votes.exclude(manner=Vote.Manner.RECORDED)
        return cast.filter(founder=self.founder).first()

    @property
    def is_open(self) -> bool:
        """Return whether votes are still accepted."""
        return self.application.status == Status.VOTING and not self.application.ballot.is_over

    def count_against_rate_limit(self) -> None:
        """Count one action against the founder's hourly rate limit, and raise Refused if the limit is exceeded.

        The limit exists because every action sends emails to other people.
        """
        key = f"{self.application.ballot.pk} {self.founder.pk}"
        if not count_and_check_limit("steps on a ballot", key, amount=BALLOT_ACTIONS_PER_HOUR, seconds=HOUR):
            raise Refused(
                gettext("Your organisation has changed its vote too often. Wait an hour, then cast your final vote.")
            )

    def check_may_act(self, may: Callable[[Ballot, User, VoteLink | None], object]) -> None:
        """Check that the user may act on the ballot now, and raise Refused or a subclass of it otherwise.

        Raise VotingClosed if voting has ended. Then call `may` with the ballot, the user and the emailed link. It is
        the check for one action, such as `voting.require_founder_able_to_vote`, and raises if that action is not
        allowed. Views call this before validating their form, so that the user sees such a refusal whatever the form
        contains.
        """
        if not self.is_open:
            raise VotingClosed
        may(self.application.ballot, self.person, self.link)


View = Callable[..., HttpResponseBase]


def voter_required(view: View) -> View:
    """Restrict a view to users who vote for a founding member. Other users get a 403 response.

    The view receives that founder as the argument after `request`.
    """

    @wraps(view)
    def checked(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Call the view with the user's founder, or respond with 403 if the user is not a voter."""
        founder = founder_user_votes_for(request.user)
        if founder is None:
            if posted_free_text(request):
                # The user lost the role while the page was open. Show the typed text, so that it is not lost.
                why = gettext(
                    "You no longer vote for a founder, so nothing was recorded. If this is a mistake, ask the"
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
        if not may_see_ballot(request.user, application):
            raise Http404
        return view(request, BallotPaper(application, logged_in_user_or_403(request), founder))

    return checked


def authenticate_by_vote_link(view: View) -> View:
    """Decorate a ballot view so that it serves voters who follow an emailed link instead of logging in.

    The view receives a `BallotPaper`, which has the application, the user and the founder that the user votes for,
    instead of the URL's token. If the link is invalid or already used, or voting has ended, the user gets an error page
    that also shows any typed text.
    """

    @moves_url_token_to_cookie
    @wraps(view)
    def checked(request: HttpRequest, token: str, **kwargs: Any) -> HttpResponseBase:
        """Call the view with the `BallotPaper` for the link's token, or render why the link cannot be used."""
        link = VoteLink.from_token(token)
        application = None
        if link:
            applications = Application.objects.select_related("ballot__rule", "municipality")
            application = applications.filter(ballot=link.ballot_id).first()
        if link is None or application is None:
            return _render_refusal_page(request, str(NOT_VALID if token else OPEN_AGAIN))
        person = link.person()
        if person is None:
            return _render_refusal_page(
                request,
                gettext(
                    "The person to whom this link was emailed no longer votes for that founder. Another of its voters"
                    " can vote."
                ),
            )
        refuse_other_user(person, request, posted_free_text(request))
        founder = Member.objects.get(pk=link.founder_id)
        paper = BallotPaper(application, person, founder, link=link, link_reference=public_token_hash(token))
        if not paper.is_open:
            why = gettext("Voting on this application has closed.")
            if request.method == "POST" and paper.own_vote is None:
                why = VotingClosed().message
            return _render_refusal_page(request, why, application=application, is_closed=True)
        if link.is_spent(application.ballot):
            has_no_vote = paper.founder in application.ballot.missing
            if has_no_vote:
                why = gettext("This link has been used. Log in to vote, or open the link in the latest email.")
            else:
                why = gettext("Your organisation has voted or recused itself, so this link has been used.")
            return _render_refusal_page(request, why, application=application, has_no_vote=has_no_vote)
        return view(request, paper, **kwargs)

    return checked


def _render_refusal_page(request: HttpRequest, why: str, *, status: int = 410, **context: Any) -> HttpResponse:
    """Render the page that says `why` the user cannot vote and shows any text the user typed.

    If `context` has an application whose ballot has closed, the page also shows the result.
    """
    application = context.get("application")
    ballot = None
    if application:
        ballot = Ballot.objects.filter(application=application).exclude(closed_at=None).first()
    tally = None
    if ballot:
        tally = ballot.tally()
    context |= {"why": why, "typed": posted_free_text(request), "ballot": ballot, "tally": tally}
    response = render(request, "applications/ballot/link_ended.html", context, status=status)
    response["X-Robots-Tag"] = "noindex"
    return response


def posted_free_text(request: HttpRequest) -> str:
    """Return the free text posted in a vote, recusal or objection form, or an empty string."""
    for name in ("comment", "word", "objection"):
        text = request.POST.get(name, "").strip()
        if text:
            return text
    return ""
