"""Saves a post from the desk's form, with all that follows from the edit."""

from django.contrib import messages
from django.http import HttpRequest
from django.utils.translation import gettext, gettext_noop

from cluster_portal.desk.admin import DeskAdmin
from news.desk.forms import PostForm
from news.mail import emails
from news.models import Post, Proposal
from news.newsletter.posts import recall_newsletters_with
from news.pictures import delete_pictures_no_longer_used
from news.proposals.desk.editing_first import ProposedPostForm, requested_proposal_pk
from news.proposals.discarding import delete_proposals
from news.questions.results import delete_replies


def save_post(post_admin: DeskAdmin, request: HttpRequest, post: Post, form: PostForm) -> None:
    """Save the post and its files, and delete the pictures that the edit has left unused.

    Warn of a reused slug or a change of visibility. Editing an event or a call may also send or cancel emails.
    A post that was made from a proposal replaces it.
    """
    before = Post.objects.filter(pk=post.pk).first()
    if before and before.is_from_member and post.member_id != before.member_id:
        _detach_author(request, post)
    post.save()
    for label in form.lost_replies:
        delete_replies(post, label)
    if isinstance(form, ProposedPostForm):
        delete_proposals(Proposal.objects.filter(pk=requested_proposal_pk(request)))
    if form.save_files():
        post_admin.log_done(request, post, gettext_noop("Files were added or removed."))
    if before and "project_members" in form.changed_data:
        post_admin.log_done(request, post, gettext_noop("Members were added to the project or removed from it."))
    if "slug" in form.changed_data:
        _warn_of_reused_slug(request, post)
    if before:
        if not post.is_hidden and post.members_only != before.members_only:
            _handle_visibility_change(request, post, before)
        post.kind.after_edit(request, post, before, has_changed=form.has_changed())
    delete_pictures_no_longer_used([form.initial.get(name) or "" for name in ("body_lt", "body_en")])


def _detach_author(request: HttpRequest, post: Post) -> None:
    """Make a proposed post the cluster's own, because its new member did not write it, and say so."""
    post.is_from_member = False
    post.author = None
    message = gettext(
        "You changed the member, so the post is no longer shown as coming from a member, and its author gets no"
        " more emails about it."
    )
    messages.warning(request, message)


def _warn_of_reused_slug(request: HttpRequest, post: Post) -> None:
    """Warn the coordinator if another post was once published under this post's slug."""
    former = Post.objects.formerly_at(post.slug).first()
    if former:
        message = gettext(
            "“%(title)s” had this address before. Old links to it will lead to this post once this one is published."
        )
        messages.warning(request, message % {"title": former})


def _handle_visibility_change(request: HttpRequest, post: Post, before: Post) -> None:
    """Warn the coordinator that a published post has become members-only or public.

    If it became members-only, also cancel its unsent emails to subscribers who may not read it, and the unsent
    newsletters that include it.
    """
    if post.members_only:
        emails.cancel_unsent_to_non_members(post)
        if count := recall_newsletters_with(before):
            message = gettext("Unsent copies of a newsletter with this post were cancelled: %(count)d.")
            messages.warning(request, message % {"count": count})
        message = gettext(
            "Only members see the post now. Copies that others made while it was public cannot be recalled."
        )
    else:
        message = gettext("Everyone sees the post now, with its pictures and files.")
    messages.warning(request, message)
