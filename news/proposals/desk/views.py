"""The desk's pages on which the coordinator reads a proposal, and publishes or returns it."""

from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path

from cluster_portal.desk.admin import submitted_data
from cluster_portal.desk.to_do import ToDoList
from news.desk.form_page import FormPage
from news.permissions import may_email_all_members
from news.proposals.accepting import GONE, find_proposal
from news.proposals.desk.start_page import TO_REVIEW
from news.proposals.desk.steps import PublishProposal, ReturnProposal, preview_of


class ProposalPages(FormPage):
    """The part of `PostAdmin` that decides on proposals. The start page's to-do list is their only list."""

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs that review a proposal, return it, and show it as a page of the site."""
        wrap = self.admin_site.admin_view
        return [
            path("proposal/<int:pk>/", wrap(self.review_view), name="news_post_proposal"),
            path("proposal/<int:pk>/return/", wrap(self.return_view), name="news_post_proposal_return"),
            path("proposal/<int:pk>/look/", wrap(self.proposal_look_view), name="news_post_proposal_look"),
            *super().get_urls(),
        ]

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Show the list of news, and above it how many proposals wait in the user's to-do list."""
        count = sum(group.total for group in ToDoList(request.user, [TO_REVIEW]).groups())
        return super().changelist_view(request, {"waiting_proposals": count, **(extra_context or {})})

    def review_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the proposal and what publishing it would do. On POST, publish it."""
        proposal = find_proposal(pk, lock=request.method == "POST")
        if proposal is None:
            return _report_gone(request)
        step = PublishProposal(submitted_data(request), proposal, may_email_all=may_email_all_members(request.user))
        return self.run_step(request, step)

    def return_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Ask for the note to the author. On POST, return the proposal with it."""
        proposal = find_proposal(pk, lock=request.method == "POST")
        if proposal is None:
            return _report_gone(request)
        return self.run_step(request, ReturnProposal(submitted_data(request), record=proposal))

    def proposal_look_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Render the page that the proposal would have on the site, in the language in which it is written."""
        proposal = find_proposal(pk)
        if proposal is None:
            return _report_gone(request)
        return self.render_preview(request, preview_of(proposal), proposal.language)


def _report_gone(request: HttpRequest) -> HttpResponse:
    """Redirect to the start page, with a message that the proposal no longer exists."""
    messages.warning(request, GONE)
    return redirect("admin:index")
