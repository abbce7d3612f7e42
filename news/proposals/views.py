"""The pages on which a member's person writes, lists, corrects and withdraws their proposals."""

from django.contrib import messages
from django.db import transaction
from django.db.models import OuterRef
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.http import require_safe

from cluster_portal.base.database import count_subquery
from cluster_portal.base.forms import unsent
from cluster_portal.base.text.bilingual import current_language
from members.models import Member, User
from members.people.represented import members_represented_by
from members.permissions import has_member_access, logged_in_user_or_403, render_members_only_403
from news import text
from news.models import CallAnswer, Post, Proposal
from news.models.proposal import BODY_LENGTH, ProposalQuerySet
from news.proposals.discarding import delete_proposals
from news.proposals.forms import ProposalForm, check_picture_within_limit, precompute_text_checks
from news.proposals.permissions import own_proposals
from news.proposals.sending import TooManyWaiting, limit_message, lock_members_of, members_at_limit, send_proposal


@require_safe
def proposal_list(request: HttpRequest) -> HttpResponse:
    """List the user's proposals, and the posts that the accepted ones have become."""
    author = logged_in_user_or_403(request)
    if not has_member_access(author):
        return render_members_only_403(request)
    members = members_represented_by(author.email)
    proposals = own_proposals(author).select_related("member").order_by("-sent_at", "-pk")
    posts = Post.objects.filter(author=author, member__in=members).select_related("member")
    answer_count = count_subquery(CallAnswer.objects.for_author().filter(post=OuterRef("pk")))
    at_limit = members_at_limit(members)
    context = {
        "returned": proposals.returned(),
        "waiting": proposals.waiting(),
        "accepted": posts.hidden(),
        "published": posts.live().annotate(answer_count=answer_count),
        "names_member": len(members) > 1,
        "limit_messages": [limit_message(member) for member in at_limit],
        "may_propose": len(at_limit) < len(members),
    }
    return render(request, "news/proposals/list.html", context)


@unsent.preserves_unsent_input
def write_proposal(request: HttpRequest, pk: int | None = None) -> HttpResponse:
    """Show or send the form for a new proposal, or for correcting the user's proposal with this primary key."""
    typed_before = unsent.recover_unsent_input(request)
    if request.method == "POST":
        return _submit_posted_proposal(request, pk)
    author = logged_in_user_or_403(request)
    if not has_member_access(author):
        return render_members_only_403(request)
    proposal = _find_proposal_or_none(own_proposals(author), pk)
    is_gone = pk is not None and proposal is None
    if is_gone and typed_before is None:
        return _redirect_from_missing_proposal(request)
    form = ProposalForm(
        typed_before, instance=proposal or _new_proposal(author), members=members_represented_by(author.email)
    )
    return _render_proposal_form(request, form, is_gone=is_gone)


def withdraw_proposal(request: HttpRequest, pk: int) -> HttpResponse:
    author = logged_in_user_or_403(request)
    if not has_member_access(author):
        return render_members_only_403(request)
    matching = own_proposals(author).filter(pk=pk)
    if request.method == "POST":
        if delete_proposals(matching):
            messages.success(request, _("The proposal has been withdrawn and deleted."))
            return redirect("proposals:list")
    elif proposal := matching.first():
        return render(request, "news/proposals/withdraw.html", {"proposal": proposal})
    return _redirect_from_missing_proposal(request)


def _find_proposal_or_none(proposals: ProposalQuerySet, pk: int | None) -> Proposal | None:
    if pk is None:
        return None
    return proposals.filter(pk=pk).first()


def _new_proposal(author: User) -> Proposal:
    return Proposal(author=author, language=current_language())


def _submit_posted_proposal(request: HttpRequest, pk: int | None) -> HttpResponse:
    """Send the posted proposal to the coordinator, or show what was typed with the reason why it was not sent."""
    author = logged_in_user_or_403(request)
    if not has_member_access(author):
        return _render_access_lost_page(request)
    check_picture_within_limit(request.FILES, author)
    precompute_text_checks(request.POST, _find_proposal_or_none(own_proposals(author), pk))
    with transaction.atomic():
        members = lock_members_of(author)
        if not members:
            return _render_access_lost_page(request)
        proposal = _find_proposal_or_none(own_proposals(author).select_for_update(of=["self"]), pk)
        is_gone = pk is not None and proposal is None
        instance = proposal or _new_proposal(author)
        form = ProposalForm(request.POST, request.FILES, instance=instance, members=members)
        if form.is_valid() and not is_gone:
            try:
                send_proposal(form.instance, form.described_picture())
            except TooManyWaiting as refusal:
                form.add_error(None, str(refusal))
            else:
                messages.success(request, _("Sent to the coordinator. We will email you the answer."))
                return redirect("proposals:list")
    return _render_proposal_form(request, form, is_gone=is_gone)


def _render_proposal_form(request: HttpRequest, form: ProposalForm, *, is_gone: bool) -> HttpResponse:
    """Render the form. If the proposal that was being corrected `is_gone`, the form sends its text as a new one."""
    proposal = form.instance
    at_limit: list[Member] = []
    if not form.is_bound and proposal.pk is None:
        at_limit = list(members_at_limit(form.members))
    elif not form.is_bound and proposal.returned_at:
        at_limit = list(members_at_limit(form.members.filter(pk=proposal.member_id)))
    context = {
        "form": form,
        "proposal": proposal,
        "is_gone": is_gone,
        "unsent": form.is_bound and request.method != "POST",
        "limit_messages": [limit_message(member) for member in at_limit],
        "shows_form": proposal.pk is not None or len(at_limit) < len(form.members),
    }
    return render(request, "news/proposals/form.html", context)


def _render_access_lost_page(request: HttpRequest) -> HttpResponse:
    """Return a 403 page with the posted text, for a user who has lost their access while they were writing."""
    body = text.FULL.submitted_markdown(request.POST, "body").strip()
    # Anybody with an account can reach this page, so it renders no more than a proposal may have.
    if len(body) <= BODY_LENGTH:
        body = text.FULL.strip_markup(body)
    context = {"title": request.POST.get("title", ""), "body": body}
    return render(request, "news/proposals/refused.html", context, status=403)


def _redirect_from_missing_proposal(request: HttpRequest) -> HttpResponse:
    """Redirect from a proposal that is gone to the user's list. Another person's proposal gets the same answer."""
    messages.info(request, _("That proposal is no longer here: it has been accepted or withdrawn."))
    return redirect("proposals:list")
