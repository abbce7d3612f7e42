"""The view of the members' start page."""

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe

from cluster_portal.desk.permissions import is_coordinator
from cluster_portal.pages.for_members.coordinator import coordinator_card
from cluster_portal.pages.for_members.demand import demand_card
from cluster_portal.pages.for_members.organisations import own_organisations
from cluster_portal.pages.for_members.proposals import count_waiting, has_proposed
from cluster_portal.pages.for_members.waiting import unpaid_fees, waiting_for
from members.contacts.listing import contact_counts
from members.contacts.question import question_for
from members.models import Member, User
from members.people.represented import members_of_address
from members.permissions import may_read_for_members, members_only_refusal, signed_in
from news.calls.card import open_calls_for
from news.document_list import documents_card
from news.events.status_labels import coming_events
from news.models import Post

NEWS_SHOWN = 3


@require_safe
def for_members(request: HttpRequest) -> HttpResponse:
    """Show a member's person what waits for them, and what is on in the cluster.

    A person whose members are all suspended gets a page without anything that is for members only. Staff who act
    for no member are sent to the desk, which is their start page.
    """
    user = signed_in(request)
    represented = members_of_address(user.email)
    members = represented.active + represented.suspended
    if not members and is_coordinator(user):
        return redirect("admin:index")
    if not members:
        return members_only_refusal(request)
    context: dict[str, object] = {
        "members": members,
        "acts_for_several": len(members) > 1,
        "coordinator_card": coordinator_card(),
    }
    if not represented.active:
        context["waiting"] = unpaid_fees(user)
        return render(request, "pages/for_members/suspended.html", context)
    context["organisations"] = own_organisations(user, members)
    context |= _cards(user, represented.active)
    return render(request, "pages/for_members/start.html", context)


def _cards(user: User, members: list[Member]) -> dict[str, object]:
    """Return the template variables of the cards for a user who has access on behalf of these active members."""
    return {
        "waiting": waiting_for(user),
        "coming_events": coming_events(user),
        "open_calls": open_calls_for(user, members),
        "demand_card": demand_card(tuple(member.pk for member in members)),
        "news": Post.objects.visible_to(user).in_news()[:NEWS_SHOWN],
        "documents_card": documents_card(is_for_member=may_read_for_members(user)),
        "contacts_question": question_for(user),
        "contact_counts": contact_counts(),
        "waiting_proposals": count_waiting(user),
        "has_proposed": has_proposed(user),
    }
