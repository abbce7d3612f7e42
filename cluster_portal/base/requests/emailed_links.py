"""Links in emails that act: whoever opens one may vote, subscribe or leave without a password.

Such a link's token is a key, and an address is read by many: logs, the browser's history, whoever looks at the screen.
So the first visit changes the token for a cookie, which is sent to that page alone, and leads on to an address that
holds the link's reference, which opens nothing by itself. Looking changes nothing, however often an email scanner does.

A link is one person's, and may have been forwarded: a view that acts or shows something in that person's name says so
by `only_for`.
"""

import re
from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

from django.conf import settings
from django.contrib.auth.base_user import AbstractBaseUser
from django.contrib.auth.decorators import login_not_required
from django.core import signing
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.urls import reverse
from django.utils import translation
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext_lazy as _
from django.views.decorators.cache import never_cache

from cluster_portal.base.required import required

View = TypeVar("View", bound=Callable[..., HttpResponseBase])
SALT = "cluster_portal.emailed_links"
SECONDS = 3600  # since the last look at the page
REFERENCE = re.compile("[0-9a-f]{16}")

# Why a link opens nothing: the view was given a wrong token, or none.
NOT_VALID = _("This link is not valid: it may not have been copied in full. Open it again from the email.")
OPEN_AGAIN = _(
    "Open the link in the email again: its page works for an hour. If you have just opened it, allow cookies for this "
    "site in your browser."
)


def reference(token: str) -> str:
    """What stands for the link in addresses: always the same, so that its page is found again, and no key."""
    return salted_hmac(SALT, token, algorithm="sha256").hexdigest()[:16]


class ForAnother(Exception):
    """Whoever is logged in is not the person whose link was opened."""

    def __init__(self, typed: str) -> None:
        super().__init__()
        self.typed = typed


def only_for(person: AbstractBaseUser, request: HttpRequest, typed: str = "") -> None:
    """Refuse the link, which is this person's, while somebody else is logged in: the page says how to go on, and shows
    them what they have `typed`. Without a log-in the link is a key.
    """
    if request.user.is_authenticated and request.user != person:
        raise ForAnother(typed)


def by_emailed_link(view: View) -> View:
    """Give the view the token of the link that was opened; "" where the browser no longer holds it, or never did.

    A POST to the link's own address holds its token as well: mail programs unsubscribe so, without a cookie (RFC 8058).
    """

    @login_not_required
    @never_cache
    @wraps(view)
    def opened(request: HttpRequest, token: str, **kwargs: Any) -> HttpResponseBase:
        is_reference = REFERENCE.fullmatch(token) is not None
        if not is_reference and request.method != "POST":
            return led_to(address(request, token), request, token)
        if is_reference:
            token = token_in_cookie(request, token)
        try:
            response = view(request, token, **kwargs)
        except ForAnother as refusal:
            context = {"page": address(request, token), "typed": refusal.typed}
            response = render(request, "another_account.html", context, status=403)
        if is_reference and token:
            keep_in_cookie(response, request, token)
        return response

    return cast(View, opened)


def lead_on(request: HttpRequest, view_name: str, token: str) -> HttpResponseBase:
    """To the page of another link of the same kind, which the browser holds from now on: what was done by the first one
    spent it.
    """
    return led_to(reverse(view_name, kwargs={"token": reference(token)}), request, token)


def led_to(page: str, request: HttpRequest, token: str) -> HttpResponseBase:
    response = HttpResponseRedirect(page)
    keep_in_cookie(response, request, token)
    return response


def address(request: HttpRequest, token: str) -> str:
    """The address of the page asked for, in the current language, with the link's reference in the token's place."""
    match = required(request.resolver_match)
    return reverse(match.view_name, kwargs={**match.kwargs, "token": reference(token)})


def cookie_name(link: str) -> str:
    prefix = "__Secure-" if settings.HTTPS else ""
    return f"{prefix}link-{link}-{translation.get_language()}"


def keep_in_cookie(response: HttpResponseBase, request: HttpRequest, token: str) -> None:
    """Let the browser keep the token for an hour from now, for the link's page and what lies below it.

    The page has an address in each language, and a cookie for each.
    """
    link = reference(token)
    for language, _name in settings.LANGUAGES:
        with translation.override(language):
            name = cookie_name(link)
            path = address(request, token).partition(link)[0] + f"{link}/"
        response.set_cookie(
            name,
            signing.dumps(token, salt=SALT + link),
            max_age=SECONDS,
            path=path,
            secure=settings.HTTPS,
            httponly=True,
            samesite="Lax",
        )


def token_in_cookie(request: HttpRequest, link: str) -> str:
    """The token that the browser holds for the link of this reference, or ""."""
    try:
        return signing.loads(request.COOKIES.get(cookie_name(link), ""), salt=SALT + link, max_age=SECONDS)
    except signing.BadSignature:
        return ""
