"""The personal link in the emails about an event or a call, which answers without a log-in."""

from django.core import signing
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import render
from django.utils.translation import gettext

from cluster_portal.base.requests.emailed_links import NOT_VALID, OPEN_AGAIN, by_emailed_link, lead_on, only_for
from news.calls import answering as calls
from news.events import answering as events
from news.events.outsiders import addresses_of_outsiders
from news.models import Post
from news.respondents import Respondent, read_token

NOTHING = "news/closed_link.html"


@by_emailed_link
def by_link(request: HttpRequest, token: str) -> HttpResponseBase:
    """The invitation and every later email lead here. Only a button does anything, for mail programs look at links by
    themselves.
    """
    typed = request.POST.get("names") or request.POST.get("text", "")
    try:
        key, person = read_token(token)
    except signing.BadSignature:
        return render(request, NOTHING, {"why": NOT_VALID if token else OPEN_AGAIN, "typed": typed}, status=404)
    post = Post.objects.live().events_and_calls().filter(pk=key).first()
    if post is None:
        why = gettext("This event or partner search is no longer announced.")
        return render(request, NOTHING, {"why": why, "typed": typed}, status=410)
    if not may_know(person, post):
        why = gettext("This link no longer works: the post is for members only, and your email address has no access.")
        return render(request, NOTHING, {"why": why, "typed": typed}, status=410)
    if account := person.account():
        only_for(account, request, typed)
    without_name = Respondent(person.email).token(post)  # or the page would offer that name again
    answer = calls.answer if post.is_call else events.answer
    return answer(request, post, person, lead_on(request, "events:link", without_name))


def may_know(person: Respondent, post: Post) -> bool:
    """Of a post for members only a link shows what its email said, and to nobody else but a guest who is still
    expected.
    """
    if not post.members_only or person.member():
        return True
    is_expected = post.is_event and post.registrations.listed().filter(email=person.email).exists()
    return is_expected and person.email not in addresses_of_outsiders(post)
