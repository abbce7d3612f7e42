"""The personal link in emails about an event or a call, by which the recipient responds without logging in.

The link can be forwarded, so it shows only the email's content, public information and the recipient's own response.
Everything else requires a log-in.
"""

from django.core import signing
from django.http import HttpRequest, HttpResponse, HttpResponseBase, QueryDict
from django.shortcuts import render
from django.utils.translation import gettext

from cluster_portal.base.requests.emailed_links import (
    describe_unusable_link,
    moves_url_token_to_cookie,
    redirect_with_new_token,
    refuse_other_user,
)
from members.models import AccountChange
from news.models import Post
from news.permissions import may_use_emailed_link
from news.questions.asking import typed_replies
from news.respondents import Respondent, read_token


def render_closed_link(
    request: HttpRequest, why: str, status: int = 410, data: QueryDict | None = None
) -> HttpResponse:
    """Say why the post is out of reach, and quote what was posted, or `data`, so that it is not lost."""
    context = {"why": why, "typed": typed_text(data or request.POST)}
    return render(request, "news/closed_link.html", context, status=status)


def typed_text(data: QueryDict) -> str:
    """Return what a person has typed into the form of an event, a call or a survey."""
    return "\n".join(filter(None, [data.get("names"), data.get("text"), typed_replies(data)]))


@moves_url_token_to_cookie
def respond_by_link_view(request: HttpRequest, token: str) -> HttpResponseBase:
    """Let the holder of a signed token register for an event, or answer a call or a survey.

    The invitation and all later emails link here. A GET changes nothing, because mail programs open links by
    themselves.
    """
    try:
        post_pk, person = read_token(token)
    except signing.BadSignature:
        return render_closed_link(request, describe_unusable_link(request, token), 404)
    post = Post.objects.live().filter(pk=post_pk).first()
    if post is None or not post.kind.invitation_template:
        return render_closed_link(request, gettext("This post is no longer published."))
    if _has_moved_away(person, post):
        why = gettext(
            "This link was made for an email address that has since been changed. Log in with the new address to"
            " continue."
        )
        return render_closed_link(request, why)
    if not may_use_emailed_link(person, post):
        why = gettext("This link no longer works: the post is for members only, and your email address has no access.")
        return render_closed_link(request, why)
    if request.user.is_authenticated and (account := person.account()):
        refuse_other_user(account, request, typed_text(request.POST))
    # The next page gets a token without the person's name. Otherwise its form would offer that name again.
    token_without_name = Respondent(person.email).token(post)
    return post.kind.respond(request, person, redirect_with_new_token(request, "events:link", token_without_name))


def _has_moved_away(person: Respondent, post: Post) -> bool:
    """Return whether an account has left the address, and nobody else uses it for this post.

    The link cannot follow the account, because somebody else may read the old mailbox.
    """
    changes = AccountChange.objects.filter(what=AccountChange.What.EMAIL_CHANGED, old_address=person.email)
    if person.name or not changes.exists():
        return False
    return not (person.member() or person.account() or post.registrations.filter(email=person.email).exists())
