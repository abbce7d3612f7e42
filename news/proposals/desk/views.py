"""The desk's pages on which the coordinator reads a proposal, and publishes or returns it."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.to_do import ToDoList
from news.desk.preview import render_preview
from news.permissions import may_email_all_members
from news.proposals.accepting import GONE, find_proposal
from news.proposals.desk.start_page import TO_REVIEW
from news.proposals.desk.steps import PublishProposal, ReturnProposal, build_preview_post


def review_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Show the proposal and what publishing it would do. On POST, publish it."""
    proposal = find_proposal(pk, lock=request.method == "POST")
    if proposal is None:
        return _redirect_from_missing_proposal(request)
    step = PublishProposal(submitted_data(request), proposal, may_email_all=may_email_all_members(request.user))
    return post_admin.run_step(request, step)


def return_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    proposal = find_proposal(pk, lock=request.method == "POST")
    if proposal is None:
        return _redirect_from_missing_proposal(request)
    return post_admin.run_step(request, ReturnProposal(submitted_data(request), record=proposal))


def preview_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Render the page that the proposal would have on the site, in the language in which it is written."""
    proposal = find_proposal(pk)
    if proposal is None:
        return _redirect_from_missing_proposal(request)
    return render_preview(request, build_preview_post(proposal), proposal.language)


def count_waiting_proposals(request: HttpRequest) -> int:
    """Return how many proposals are in the user's to-do list, which is their only list at the desk."""
    return sum(group.total for group in ToDoList(request.user, [TO_REVIEW]).groups())


def _redirect_from_missing_proposal(request: HttpRequest) -> HttpResponse:
    messages.warning(request, GONE)
    return redirect("admin:index")
