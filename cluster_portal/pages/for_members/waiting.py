"""The card “Waiting for you”: what a member's person is asked to do.

An item is listed only for a person who can do it, and leads to the page on which it is done.
"""

from dataclasses import dataclass
from operator import attrgetter

from django.db.models import prefetch_related_objects
from django.urls import reverse
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from applications.ballot.waiting import applications_awaiting_vote
from applications.double_roles import is_result_hidden
from applications.models import Ballot
from applications.questions.own_votes import awaited_votes, own_questions, own_stands
from cluster_portal.base.dates import day_in_words
from cluster_portal.base.money import ZERO, euros
from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.shortening import shorten
from cluster_portal.pages.for_members.proposals import proposals_of
from members.fees.account import payable_fees
from members.figures.views import answer_url
from members.figures.years import open_request_or_latest_figures
from members.models import Fee, FeeSettings, Member, MemberAccessRequest, User
from members.people.represented import members_of_address
from members.permissions import roles_of, voter_waiting_period_end
from news.surveys.start_page import open_surveys_of


@dataclass(frozen=True)
class WaitingItem:
    """One row of the card."""

    icon: str
    title: str
    detail: str
    url: str
    action: str  # The label of the button.
    member: Member | None = None  # The row names it to a person who acts for several members.
    overdue: str = ""  # A sentence about the last day, if that has passed.


def to_do_items_for(user: User) -> list[WaitingItem]:
    """Return everything that waits for the user. Items with a deadline come first."""
    return [
        *_pending_ballot_items(user),
        *_written_vote_items(user),
        *_survey_items(user),
        *unpaid_fee_items(user),
        *_access_request_items(user),
        *_returned_proposal_items(user),
        *_yearly_confirmation_items(user),
        *_figures_request_items(user),
    ]


def unpaid_fee_items(user: User) -> list[WaitingItem]:
    """Return one item for each member that has something to pay and whose main representative the user is."""
    owned = _members_owned_by(user)
    # For most of the year nothing is unpaid, and the query of the payable fees is slow to build.
    if not Fee.objects.filter(member__in=owned).unpaid().exists():
        return []
    fees_by_member: dict[int, list[Fee]] = {}
    for fee in payable_fees().filter(member__in=owned).order_by("year", "pk"):
        fees_by_member.setdefault(fee.member_id, []).append(fee)
    # Without the settings there is no account to pay to, and no page that says how to pay.
    if not fees_by_member or not FeeSettings.objects.exists():
        return []
    return [_payment_item(member, fees_by_member[member.pk]) for member in owned if member.pk in fees_by_member]


def _payment_item(member: Member, fees: list[Fee]) -> WaitingItem:
    """Return the item that asks for one payment of all these fees, by the earliest of their last days."""
    details = [fee.title for fee in fees]
    overdue = ""
    due_days = [fee.last_day for fee in fees if fee.last_day]
    if any(fee.state == Fee.Standing.OVERDUE for fee in fees):
        overdue = _("The last day to pay was %(day)s") % {"day": date_format(min(due_days))}
    elif due_days:
        details.append(_("due by %(day)s") % {"day": day_in_words(min(due_days))})
    return WaitingItem(
        icon="euro",
        title=_("Pay %(amount)s") % {"amount": euros(sum((fee.left for fee in fees), ZERO))},
        detail=" · ".join(details),
        url=reverse("organisation-fees", args=[member.slug]),
        action=_("How to pay"),
        member=member,
        overdue=overdue,
    )


def _pending_ballot_items(user: User) -> list[WaitingItem]:
    """Return the ballots that wait for the user's vote. A new voter has none until the waiting period is over."""
    if not roles_of(user).is_voter:
        return []
    applications = applications_awaiting_vote(user)
    if not applications or voter_waiting_period_end(user):
        return []
    return [
        WaitingItem(
            icon="vote",
            title=_("Vote on an application: %(name)s") % {"name": application},
            detail=_describe_ballot_deadline(application.ballot, user),
            url=reverse("ballots:detail", args=[application.pk]),
            action=_("Read and vote"),
        )
        for application in applications
    ]


def _written_vote_items(user: User) -> list[WaitingItem]:
    """Return one item for each question and member that has yet to vote. A newcomer is told from when they may."""
    under_way = [question for question in own_questions(user) if question.is_open]
    if not under_way:
        return []
    return [
        WaitingItem(
            icon="vote",
            title=_("Vote on a question: %(title)s") % {"title": vote.question},
            detail=vote.obstacle or _describe_ballot_deadline(vote.question.ballot, user),
            url=vote.url,
            action=vote.action,
            member=vote.member,
        )
        for vote in awaited_votes(user, own_stands(user, under_way))
    ]


def _describe_ballot_deadline(ballot: Ballot, user: User) -> str:
    """Return the line that says until when members can vote, with the time of day if the ballot ends early."""
    if ballot.ends_early and ballot.application and not is_result_hidden(user, ballot.application):
        return _("Vote by %(day)s") % {"day": date_format(timezone.localtime(ballot.ends_at), "DATETIME_FORMAT")}
    return _("Vote by %(day)s") % {"day": date_format(ballot.last_day)}


def _survey_items(user: User) -> list[WaitingItem]:
    return [
        WaitingItem(
            icon="list-checks",
            title=_("Answer the survey: %(title)s") % {"title": survey.post.title},
            detail=_("Answer by %(day)s") % {"day": date_format(require_not_none(survey.post.answer_by))},
            url=survey.post.get_absolute_url(),
            action=_("Answer"),
            member=survey.member,
        )
        for survey in open_surveys_of(user.email)
        if not survey.is_answered
    ]


def _access_request_items(user: User) -> list[WaitingItem]:
    """Return the unanswered requests for access to the members whose main representative the user is."""
    owned = {member.pk: member for member in _members_owned_by(user)}
    if not owned:
        return []
    requests = MemberAccessRequest.objects.filter(organisation__in=owned, answered_at=None).exclude(person=user)
    return [
        WaitingItem(
            icon="user-plus",
            title=_("Answer the request for access"),
            detail=str(request.person),
            url=request.get_absolute_url(),
            action=_("Answer"),
            member=owned[request.organisation_id],
        )
        for request in requests.select_related("person").order_by("asked_at", "pk")
    ]


def _returned_proposal_items(user: User) -> list[WaitingItem]:
    return [
        WaitingItem(
            icon="undo-2",
            title=_("Correct the returned post"),
            detail=shorten(proposal.title, 60),
            url=reverse("proposals:edit", args=[proposal.pk]),
            action=_("Edit and resend"),
            member=proposal.member,
        )
        for proposal in proposals_of(user)
        if proposal.returned_at
    ]


def _yearly_confirmation_items(user: User) -> list[WaitingItem]:
    """Return the active members that the user may edit and whose data nobody has confirmed for a year."""
    roles = roles_of(user)
    return [
        WaitingItem(
            icon="building-2",
            title=_("Confirm your organisation’s data"),
            detail=_("We ask once a year."),
            url=reverse("edit-organisation", args=[member.slug], fragment="confirmation"),
            action=_("Check and confirm"),
            member=member,
        )
        for member in members_of_address(user.email).active
        if roles.may_edit(member) and member.needs_confirmation
    ]


def _figures_request_items(user: User) -> list[WaitingItem]:
    """Return the open requests for the figures of the active members whose main representative the user is."""
    members = [member for member in _members_owned_by(user) if member.status == Member.Status.ACTIVE]
    prefetch_related_objects(members, "yearly_figures")
    items = []
    for member in members:
        figures = open_request_or_latest_figures(member)
        if figures and figures.is_open_request:
            item = WaitingItem(
                icon="chart-column",
                title=_("Enter your %(year)s figures") % {"year": figures.year},
                detail=_("Employees, turnover, exports and R&D"),
                url=answer_url(member, figures.year),
                action=_("Enter figures"),
                member=member,
            )
            items.append(item)
    return items


def _members_owned_by(user: User) -> list[Member]:
    """Return the active and the suspended members whose main representative the user is, in directory order."""
    members = members_of_address(user.email)
    owned = filter(roles_of(user).owns, members.active + members.suspended)
    return sorted(owned, key=attrgetter("sort_key"))
