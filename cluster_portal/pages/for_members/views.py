"""The view of the members' start page."""

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe

from cluster_portal.desk.permissions import is_coordinator
from cluster_portal.pages.for_members.coordinator import coordinator_card
from cluster_portal.pages.for_members.organisations import own_organisations
from cluster_portal.pages.for_members.waiting import unpaid_fees, waiting_for
from members.contacts.listing import contact_counts
from members.contacts.question import question_for
from members.directory.partners import demand_for
from members.models import Member, User
from members.people.represented import represented_by, suspended_members_of
from members.permissions import members_only_refusal, signed_in
from news.calls.card import open_calls_for
from news.document_list import newest_documents
from news.events.marks import coming_events
from news.models import Post
from news.proposals.permissions import own_proposals

PARTNERS_SHOWN = 3
NEWS_SHOWN = 3


@require_safe
def for_members(request: HttpRequest) -> HttpResponse:
    """Show a member's person what waits for them, and what is on in the cluster.

    A person whose members are all suspended gets a page without anything that is for members only. Staff who act
    for no member are sent to the desk, which is their start page.
    """
    user = signed_in(request)
    active = list(represented_by(user.email))
    suspended = list(suspended_members_of(user.email))
    members = active + suspended
    if not members and is_coordinator(user):
        return redirect("admin:index")
    if not members:
        return members_only_refusal(request)
    context: dict[str, object] = {
        "members": members,
        "acts_for_several": len(members) > 1,
        "coordinator": coordinator_card(),
    }
    if not active:
        context["waiting"] = unpaid_fees(user)
        return render(request, "pages/for_members/suspended.html", context)
    context["organisations"] = own_organisations(user, members)
    context |= _cards(user, active)
    return render(request, "pages/for_members/start.html", context)


def _cards(user: User, members: list[Member]) -> dict[str, object]:
    """Return the template variables of the cards for a user who has access on behalf of these active members."""
    proposals = own_proposals(user)
    return {
        "waiting": waiting_for(user),
        "coming_events": coming_events(user),
        "open_calls": open_calls_for(user, members),
        "demand": demand_for(members, PARTNERS_SHOWN),
        "news": Post.objects.visible_to(user).in_news()[:NEWS_SHOWN],
        "documents": newest_documents(user),
        "contacts_question": question_for(user),
        "contact_counts": contact_counts(),
        "waiting_proposals": proposals.waiting().count(),
        "has_proposed": proposals.exists() or Post.objects.filter(author=user, member__in=members).exists(),
    }
