"""The desk's views that lead to the steps in `news.desk.publishing_steps`."""

from collections.abc import Iterable

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext

from cluster_portal.desk.admin import DeskAdmin, parse_pk, submitted_data
from members.permissions import logged_in_user_or_403
from news.desk.old_news import PublishOldNews
from news.desk.publishing_steps import TEST_BUTTON, PublishStep, UnpublishStep
from news.mail import emails
from news.models import Post, PostQuerySet
from news.permissions import may_email_all_members

PUBLISH_URL_NAME = "admin:news_post_publish"
UNPUBLISH_URL_NAME = "admin:news_post_take_back"


def publish_view(post_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Show the confirmation page for publishing the posts. On POST, publish them or send the user a test email."""
    posts = _selected_posts(request)
    may_be_old = len(posts) == 1 and not PublishOldNews.obstacle(posts[0])
    step = PublishStep(
        submitted_data(request), posts, may_email_all=may_email_all_members(request.user), may_be_old=may_be_old
    )
    if TEST_BUTTON in request.POST and posts.emailable().exists():
        _send_test_emails(request, posts.emailable())
    return post_admin.run_step(request, step)


def publish_old_news_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    return post_admin.step_view(request, pk, PublishOldNews)


def unpublish_view(post_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    return post_admin.run_step(request, UnpublishStep(submitted_data(request), _selected_posts(request)))


def redirect_to_step(url_name: str, posts: Iterable[Post]) -> HttpResponse:
    return redirect(reverse(url_name, query={"post": [post.pk for post in posts]}))


def _selected_posts(request: HttpRequest) -> PostQuerySet:
    """Return the posts that the query string names. Raises Http404 if there are none.

    A POST locks their rows, so that they cannot change between the step's checks and its writes.
    """
    posts = Post.objects.filter(pk__in=[parse_pk(Post, value) for value in request.GET.getlist("post")])
    if request.method == "POST":
        # `all` keeps these rows, which may change before the lock, out of the result.
        for post in posts.all():
            post.render_ahead()
        list(posts.order_by("pk").select_for_update().values_list("pk"))
    if not posts:
        raise Http404
    return posts


def _send_test_emails(request: HttpRequest, posts: PostQuerySet) -> None:
    user = logged_in_user_or_403(request)
    for post in posts:
        emails.send_test(post, user)
    message = gettext("The test is on its way to %(address)s, in both languages.")
    messages.success(request, message % {"address": user.email})
