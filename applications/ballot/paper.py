"""One person's ballot paper for one member, on an application or a question."""

from collections.abc import Callable
from dataclasses import dataclass, field

from django.forms import Form
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import cached_property
from django.utils.translation import gettext

from applications.ballot.forms import BallotForm, ObjectionForm
from applications.double_roles import is_result_hidden
from applications.exceptions import Refused
from applications.models import Application, Ballot, Question, Status, Subject, Vote
from applications.models.ballot import Stand
from applications.procedures import procedure_of
from applications.vote_links import VoteLink
from cluster_portal.base.requests.emailed_links import (
    redirect_with_new_token,
)
from cluster_portal.base.requests.rate_limits import HOUR, count_and_check_limit
from members.models import Member, User

# The rate limit on how often one member may vote, recuse itself or withdraw on one ballot.
BALLOT_ACTIONS_PER_HOUR = 10


@dataclass
class BallotPaper:
    """One voter's ballot paper: the subject, the user, and the member that they act for.

    `link` and `link_reference` are set if the user came by an emailed link instead of logging in. `forms` has the forms
    that replace the empty ones on the page, by the name of their context variable.
    """

    subject: Subject
    person: User
    member: Member
    link: VoteLink | None = None
    link_reference: str = ""
    forms: dict[str, Form] = field(default_factory=dict)

    def url(self, name: str = "") -> str:
        """Return the URL of the ballot page, or of the action `name` ("recuse", "object" or "take-back")."""
        if self.link and name:
            return reverse(f"ballots:link-{name}", args=[self.link_reference])
        if self.link:
            return reverse("ballots:link", args=[self.link_reference])
        if isinstance(self.subject, Question):
            return reverse(f"ballots:question-{name or 'vote'}", args=[self.subject.pk, self.member.pk])
        return reverse(f"ballots:{name or 'detail'}", args=[self.subject.pk])

    @property
    def action_urls(self) -> dict[str, str]:
        """Return the URLs of the voter's actions: "object", "take_back" and, on an application, "recuse"."""
        urls = {"object": self.url("object"), "take_back": self.url("take-back")}
        if isinstance(self.subject, Application):
            urls["recuse"] = self.url("recuse")
        return urls

    def redirect_to_ballot(self, request: HttpRequest) -> HttpResponseBase:
        """Redirect to the ballot page after the user has voted, recused, objected or withdrawn a vote.

        An emailed vote link works for one action only, so a user who came by one is redirected to a new link.
        """
        if not self.link:
            return redirect(self.url())
        link = VoteLink.make(self.subject.ballot, self.member, self.person, after=timezone.now())
        return redirect_with_new_token(request, "ballots:link", link.token)

    @property
    def own_vote(self) -> Vote | None:
        """Return the vote that the member cast itself, or None. A vote recorded by the coordinator is ignored."""
        cast = self.subject.ballot.votes.exclude(manner=Vote.Manner.RECORDED)
        return cast.filter(founder=self.member).first()

    @property
    def is_open(self) -> bool:
        return self.subject.status == Status.VOTING and not self.subject.ballot.is_over

    @cached_property
    def hides_result(self) -> bool:
        """Whether the voter acts for the applicant, and so may see only their own member's vote."""
        return isinstance(self.subject, Application) and is_result_hidden(self.person, self.subject)

    def build_context(self, request: HttpRequest, mine: Stand, *, has_forms: bool) -> dict[str, object]:
        """Return the template variables of the forms. `mine` is the member's stand, as the page shows it."""
        own_vote = None
        if mine.vote and not mine.vote.is_recorded:
            own_vote = mine.vote
        # If the form that the user sent is not on the page any more, its text is shown so that it is not lost.
        typed = ""
        if not has_forms or ("objection_form" in self.forms and not mine.is_recorded):
            typed = posted_free_text(request)
        return {
            "paper": self,
            "founder": self.member,
            "mine": mine,
            "has_forms": has_forms,
            "has_voted": own_vote is not None,
            "may_object": mine.is_recorded,
            "form": BallotForm(earlier=own_vote, decisions=self.subject.ballot.decisions),
            "objection_form": ObjectionForm(),
            "typed": typed,
            **self.forms,
        }

    def count_against_rate_limit(self) -> None:
        """Count one action against the member's hourly rate limit, and raise Refused if the limit is exceeded.

        The limit exists because every action sends emails to other people.
        """
        key = f"{self.subject.ballot.pk} {self.member.pk}"
        if not count_and_check_limit("steps on a ballot", key, amount=BALLOT_ACTIONS_PER_HOUR, seconds=HOUR):
            raise Refused(
                gettext("Your organisation has changed its vote too often. Wait an hour, then cast your final vote.")
            )

    def check_may_act(self, may: Callable[[Ballot, User, VoteLink | None, Member], object]) -> None:
        """Check that the user may act on the ballot now, and raise Refused or a subclass of it otherwise.

        Raise VotingClosed if voting has ended. Then call `may` with the ballot, user, link and member. It is
        the check for one action, such as `voting.require_member_able_to_vote`, and raises if that action is not
        allowed. Views call this before validating their form, so that the user sees such a refusal whatever the form
        contains.
        """
        if not self.is_open:
            raise procedure_of(self.subject).closed_error()
        may(self.subject.ballot, self.person, self.link, self.member)


def posted_free_text(request: HttpRequest) -> str:
    for name in ("comment", "word", "objection"):
        text = request.POST.get(name, "").strip()
        if text:
            return text
    return ""
