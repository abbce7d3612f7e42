"""The personal link in emails about an event or a call, by which the recipient responds without logging in.

The link can be forwarded, so it shows only the email's content, public information and the recipient's own response.
Everything else requires a log-in.
"""

from django.core import signing
from django.http import HttpRequest, HttpResponseBase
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

CLOSED_LINK_TEMPLATE = "news/closed_link.html"


@moves_url_token_to_cookie
def respond_by_link_view(request: HttpRequest, token: str) -> HttpResponseBase:
    """Let the holder of a signed token register for an event, or answer a call or a survey.

    The invitation and all later emails link here. A GET changes nothing, because mail programs open links by
    themselves. If the link no longer works, the page shows any submitted text so that it is not lost.
    """
    typed = request.POST.get("names") or request.POST.get("text", "")
    typed = f"{typed}\n{typed_replies(request.POST)}".strip()
    try:
        post_pk, person = read_token(token)
    except signing.BadSignature:
        reason = describe_unusable_link(request, token)
        return render(request, CLOSED_LINK_TEMPLATE, {"why": reason, "typed": typed}, status=404)
    post = Post.objects.live().filter(pk=post_pk).first()
    if post is None or not post.kind.invitation_template:
        why = gettext("This post is no longer published.")
        return render(request, CLOSED_LINK_TEMPLATE, {"why": why, "typed": typed}, status=410)
    if _has_moved_away(person, post):
        why = gettext(
            "This link was made for an email address that has since been changed. Log in with the new address to"
            " continue."
        )
        return render(request, CLOSED_LINK_TEMPLATE, {"why": why, "typed": typed}, status=410)
    if not may_use_emailed_link(person, post):
        why = gettext("This link no longer works: the post is for members only, and your email address has no access.")
        return render(request, CLOSED_LINK_TEMPLATE, {"why": why, "typed": typed}, status=410)
    if request.user.is_authenticated and (account := person.account()):
        refuse_other_user(account, request, typed)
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
