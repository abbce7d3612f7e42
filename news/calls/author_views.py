"""The page on which the person who proposed a call for partners closes it."""

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.http import require_http_methods

from cluster_portal.base.database import lock_for_share
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import keeps_rights
from members.models import Member, User
from members.permissions import logged_in_user_or_403
from news.calls.closing import close_call
from news.models import Post
from news.permissions import readable_posts
from news.slugs import get_post_by_slug_or_404


@require_http_methods(["GET", "HEAD", "POST"])
def close_call_view(request: HttpRequest, slug: str) -> HttpResponse:
    user = logged_in_user_or_403(request)
    post = get_post_by_slug_or_404(readable_posts(user).filter(is_call=True), slug)
    if post.acting_author() != user:
        raise PermissionDenied
    if request.method == "POST":
        _close_as_author(post, user)
    elif post.takes_answers:
        return render(request, "news/calls/close.html", {"post": post})
    messages.success(request, _("The partner search is closed."))
    return redirect(post)


@transaction.atomic
def _close_as_author(post: Post, user: User) -> None:
    """Close the call unless it is closed already. Raise PermissionDenied if the user has lost the right meanwhile."""
    # Whatever ends the user's access locks the member's row first, so it has either finished or waits for this.
    lock_for_share(Member.objects.filter(pk=require_not_none(post.member_id)))
    post = get_object_or_404(Post.objects.live().select_for_update(), pk=post.pk)
    if not keeps_rights(user) or post.acting_author() != user:
        raise PermissionDenied
    if post.takes_answers:
        close_call(post)
