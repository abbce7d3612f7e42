"""The ballot paper in a voter's hands, to which one comes by logging in or by the link in an email."""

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
    by_emailed_link,
    lead_on,
    only_for,
    reference,
)
from cluster_portal.base.requests.rate_limits import count_and_allow
from members.models import Member, User
from members.permissions import founder_of, signed_in

STEPS_AN_HOUR = 10  # of a founder on a ballot


@dataclass
class Paper:
    """A ballot paper in somebody's hands: whose, for which founder, and by which link if not by logging in."""

    application: Application
    person: User
    founder: Member
    link: VoteLink | None = None
    link_reference: str = ""
    forms: dict[str, Form] = field(default_factory=dict)

    def address(self, name: str = "") -> str:
        """The address of the paper, or of one of its actions ("recuse", "object", "take-back")."""
        suffix = f"-{name}" if name else ""
        if self.link:
            return reverse(f"ballots:link{suffix}", args=[self.link_reference])
        return reverse(f"ballots:{name or 'detail'}", args=[self.application.pk])

    @property
    def urls(self) -> dict[str, str]:
        """The addresses of its actions, for templates."""
        return {name: self.address(name.replace("_", "-")) for name in ("recuse", "object", "take_back")}

    def after_step(self, request: HttpRequest) -> HttpResponseBase:
        """To the paper as it is now; who came by a link gets a new one, for what was done has spent it."""
        if not self.link:
            return redirect(self.address())
        link = VoteLink.make(self.application.ballot, self.founder, self.person, after=timezone.now())
        return lead_on(request, "ballots:link", link.token)

    @property
    def own_vote(self) -> Vote | None:
        """The vote that the founder has cast itself."""
        cast = self.application.ballot.votes.exclude(manner=Vote.Manner.RECORDED)
        return cast.filter(founder=self.founder).first()

    @property
    def is_open(self) -> bool:
        return self.application.status == Status.VOTING and not self.application.ballot.is_over

    def count_step(self) -> None:
        """Raise Refused where the founder changes its mind too often: each time others are emailed."""
        if not count_and_allow(
            "steps on a ballot", f"{self.application.ballot.pk} {self.founder.pk}", STEPS_AN_HOUR, 3600
        ):
            raise Refused(
                gettext("Your organisation has changed its vote too often. Wait an hour, then cast your final vote.")
            )

    def check(self, may: Callable[[Ballot, User, VoteLink | None], object]) -> None:
        """Raise what is refused however the form is filled in: VotingClosed, or what `may` raises."""
        if not self.is_open:
            raise VotingClosed
        may(self.application.ballot, self.person, self.link)


View = Callable[..., HttpResponseBase]


def for_voters(view: View) -> View:
    """Give the view the founder for which this person votes; refuse everybody else."""

    @wraps(view)
    def checked(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        founder = founder_of(request.user)
        if founder is None:
            if typed_words(request):  # the role ended while the page was open
                why = gettext(
                    "You no longer vote for a founder, so nothing was recorded. If this is a mistake, ask the"
                    " coordinator."
                )
                return refused(request, why, status=403, no_voter=True)
            raise PermissionDenied
        return view(request, founder, *args, **kwargs)

    return checked


def by_log_in(view: View) -> View:
    """Give the view the paper of the person who is logged in; others' ballots are not found."""

    @wraps(view)
    @for_voters
    def checked(request: HttpRequest, founder: Member, pk: int) -> HttpResponseBase:
        application = get_object_or_404(Application.objects.select_related("ballot__rule", "municipality"), pk=pk)
        if not may_see_ballot(request.user, application):
            raise Http404
        return view(request, Paper(application, signed_in(request), founder))

    return checked


def by_link(view: View) -> View:
    """Give the view the paper that an emailed link opens; a link that has ended gives back what was typed."""

    @by_emailed_link
    @wraps(view)
    def checked(request: HttpRequest, token: str, **kwargs: Any) -> HttpResponseBase:
        link = VoteLink.read(token)
        applications = Application.objects.select_related("ballot__rule", "municipality")
        application = applications.filter(ballot=link.ballot_id).first() if link else None
        if link is None or application is None:
            return refused(request, str(NOT_VALID if token else OPEN_AGAIN))
        person = link.person()
        if person is None:
            return refused(
                request,
                gettext(
                    "The person to whom this link was emailed no longer votes for that founder. Another of its voters"
                    " can vote."
                ),
            )
        only_for(person, request, typed_words(request))
        paper = Paper(application, person, Member.objects.get(pk=link.founder_id), link, reference(token))
        if not paper.is_open:
            is_late = request.method == "POST" and paper.own_vote is None
            why = VotingClosed().message if is_late else gettext("Voting on this application has closed.")
            return refused(request, why, application=application, is_closed=True)
        if link.is_spent(application.ballot):
            has_no_vote = paper.founder in application.ballot.missing
            used = (
                gettext("This link has been used. Log in to vote, or open the link in the latest email.")
                if has_no_vote
                else gettext("Your organisation has voted or recused itself, so this link has been used.")
            )
            return refused(request, used, application=application, has_no_vote=has_no_vote)
        return view(request, paper, **kwargs)

    return checked


def refused(request: HttpRequest, why: str, *, status: int = 410, **context: Any) -> HttpResponse:
    """Why nothing can be done here, what was typed, and the way on; of a closed ballot its result."""
    application = context.get("application")
    ballot = Ballot.objects.filter(application=application).exclude(closed_at=None).first() if application else None
    context |= {
        "why": why,
        "typed": typed_words(request),
        "ballot": ballot,
        "tally": ballot.tally() if ballot else None,
    }
    response = render(request, "applications/ballot/link_ended.html", context, status=status)
    response["X-Robots-Tag"] = "noindex"
    return response


def typed_words(request: HttpRequest) -> str:
    """What the person wrote into the form that was sent, whichever it was."""
    return next(filter(None, (request.POST.get(name, "").strip() for name in ("comment", "word", "objection"))), "")
