"""The view of the members' start page."""

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe

from applications.questions.own_votes import own_questions
from cluster_portal.desk.permissions import is_coordinator
from cluster_portal.pages.for_members.coordinator import coordinator_card
from cluster_portal.pages.for_members.demand import demand_card
from cluster_portal.pages.for_members.organisations import own_organisations
from cluster_portal.pages.for_members.proposals import count_waiting, has_proposed
from cluster_portal.pages.for_members.waiting import to_do_items_for, unpaid_fee_items
from members.contacts.listing import contact_counts
from members.contacts.opt_in import opt_in_form_if_unanswered
from members.models import Member, User
from members.namesakes import distinct_names
from members.people.represented import members_of_address
from members.permissions import logged_in_user_or_403, may_read_for_members, render_members_only_403
from news.calls.card import open_calls_for
from news.document_list import render_documents_card
from news.events.status_labels import labelled_coming_events
from news.models import Post
from news.surveys.start_page import open_surveys_of

NEWS_SHOWN = 3


@require_safe
def members_start_page(request: HttpRequest) -> HttpResponse:
    """Show a member's person what waits for them, and what is on in the cluster.

    A person whose members are all suspended gets a page without anything that is for members only. Staff who act
    for no member are sent to the desk, which is their start page.
    """
    user = logged_in_user_or_403(request)
    represented = members_of_address(user.email)
    members = represented.active + represented.suspended
    if not members and is_coordinator(user):
        return redirect("admin:index")
    if not members:
        return render_members_only_403(request)
    context: dict[str, object] = {
        "members": members,
        "member_names": distinct_names(members),
        "acts_for_several": len(members) > 1,
        "coordinator_card": coordinator_card(),
    }
    if not represented.active:
        context["waiting"] = unpaid_fee_items(user)
        return render(request, "pages/for_members/suspended.html", context)
    context["organisations"] = own_organisations(user, members)
    context |= _cards_context(user, represented.active)
    return render(request, "pages/for_members/start.html", context)


def _cards_context(user: User, members: list[Member]) -> dict[str, object]:
    """Return the template variables of the cards for a user who has access on behalf of these active members."""
    return {
        "waiting": to_do_items_for(user),
        "answered_surveys": list(dict.fromkeys(one.post for one in open_surveys_of(user.email) if one.is_answered)),
        "first_question": next(iter(own_questions(user)), None),
        "coming_events": labelled_coming_events(user),
        "open_calls": open_calls_for(user, members),
        "demand_card": demand_card(tuple(member.pk for member in members)),
        "news": Post.objects.visible_to(user).in_news()[:NEWS_SHOWN],
        "documents_card": render_documents_card(is_for_member=may_read_for_members(user)),
        "contacts_question": opt_in_form_if_unanswered(user),
        "contact_counts": contact_counts(),
        "waiting_proposals": count_waiting(user),
        "has_proposed": has_proposed(user),
    }
