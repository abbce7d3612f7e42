"""Emailed links that let their holder act without a password, for example to vote or unsubscribe.

The token in such a link is a secret, but URLs end up in logs, in browser history and on screen. The first visit
therefore moves the token into a cookie that is limited to that page. It then redirects to a URL that contains only a
reference, which grants no access by itself. A GET changes no data, so email scanners do no harm.

A link belongs to one person but may have been forwarded. A view that acts or shows data in that person's name must call
`refuse_other_user`.
"""

import re
from collections.abc import Callable
from functools import wraps
from typing import Any, cast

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

from cluster_portal.base.required import require_not_none

SALT = "cluster_portal.emailed_links"
# The lifetime of the cookie, counted from the latest visit to the page.
COOKIE_LIFETIME_SECONDS = 3600
REFERENCE = re.compile("[0-9a-f]{16}")

# The messages for a view that receives an invalid token, or an empty one.
NOT_VALID = _("This link is not valid: it may not have been copied in full. Open it again from the email.")
OPEN_AGAIN = _(
    "Open the link in the email again: its page works for an hour. If you have just opened it, allow cookies for this "
    "site in your browser."
)


def describe_unusable_link(request: HttpRequest, token: str, unsaved: str = "") -> str:
    """Say why the link's token cannot be used. After a POST, begin with `unsaved` or “Nothing was saved”."""
    why = NOT_VALID if token else OPEN_AGAIN
    if request.method != "POST":
        return str(why)
    outcome = unsaved or _("Nothing was saved.")
    return f"{outcome} {why}"


def public_token_hash(token: str) -> str:
    """Return a short, non-secret hash of an emailed link's token, which replaces the token in URLs."""
    return salted_hmac(SALT, token, algorithm="sha256").hexdigest()[:16]


class LinkForAnotherUser(Exception):
    """The logged-in user is not the person to whom the link was sent."""

    def __init__(self, typed: str) -> None:
        """Store the user's form input, `typed`, so that the "logged in as someone else" page can display it."""
        super().__init__()
        self.typed = typed


def refuse_other_user(person: AbstractBaseUser, request: HttpRequest, typed: str = "") -> None:
    """Raise LinkForAnotherUser if someone other than the link's owner, `person`, is logged in.

    The error page explains how to continue, and displays `typed` so that the user's input is not lost. Anonymous
    visitors are allowed, because the link itself authenticates them.
    """
    if request.user.is_authenticated and request.user != person:
        raise LinkForAnotherUser(typed)


def moves_url_token_to_cookie[View: Callable[..., HttpResponseBase]](view: View) -> View:
    """Decorate a view that is opened by an emailed link, so that its token moves from the URL into a cookie.

    The view needs no log-in and is never cached. It receives the real token, or "" if the cookie is missing or has
    expired. A POST may also have the token in its URL, because email clients unsubscribe that way, without cookies (RFC
    8058).
    """

    @login_not_required
    @never_cache
    @wraps(view)
    def wrapper(request: HttpRequest, token: str, **kwargs: Any) -> HttpResponseBase:
        """Move the token from the URL into a cookie and redirect, or else call the view with the real token.

        Respond with 403 if the view finds that the link was sent to someone other than the logged-in user.
        """
        is_reference = REFERENCE.fullmatch(token) is not None
        if not is_reference and request.method != "POST":
            url = _path_with_token_hash(request, token)
            if request.GET:
                url += f"?{request.GET.urlencode()}"
            return _redirect_with_token_cookie(url, request, token)
        if is_reference:
            token = token_in_cookie(request, token)
        try:
            response = view(request, token, **kwargs)
        except LinkForAnotherUser as refusal:
            context = {"page": _path_with_token_hash(request, token), "typed": refusal.typed}
            response = render(request, "another_account.html", context, status=403)
        if is_reference and token:
            set_token_cookies(response, request, token)
        return response

    return cast(View, wrapper)


def redirect_with_new_token(request: HttpRequest, view_name: str, token: str) -> HttpResponseBase:
    """Redirect to the view `view_name` as if the user had opened an emailed link with the new secret `token`.

    The token is stored in cookies, and the URL has only its hash. Use this after an action has used up the previous
    token. The new one must be for the same kind of link as the current page.
    """
    return _redirect_with_token_cookie(reverse(view_name, kwargs={"token": public_token_hash(token)}), request, token)


def _redirect_with_token_cookie(url: str, request: HttpRequest, token: str) -> HttpResponseBase:
    """Return a redirect to `url` that also stores the secret token of an emailed link in cookies."""
    response = HttpResponseRedirect(url)
    set_token_cookies(response, request, token)
    return response


def _path_with_token_hash(request: HttpRequest, token: str) -> str:
    """Return the requested page's path in the current language, with the secret token replaced by its public hash."""
    match = require_not_none(request.resolver_match)
    return reverse(match.view_name, kwargs={**match.kwargs, "token": public_token_hash(token)})


def cookie_name(link: str) -> str:
    """Return the name of the cookie that stores an emailed link's token, in the current language.

    `link` is the token's public hash, as it appears in the URL.
    """
    prefix = "__Secure-" if settings.HTTPS else ""
    return f"{prefix}link-{link}-{translation.get_language()}"


def set_token_cookies(response: HttpResponseBase, request: HttpRequest, token: str) -> None:
    """Store the signed token for an hour in cookies that are limited to the link's page and the paths below it.

    The page has a different path in each language, so each language gets its own cookie.
    """
    link = public_token_hash(token)
    for language, _name in settings.LANGUAGES:
        with translation.override(language):
            name = cookie_name(link)
            path = _path_with_token_hash(request, token).partition(link)[0] + f"{link}/"
        response.set_cookie(
            name,
            signing.dumps(token, salt=SALT + link),
            max_age=COOKIE_LIFETIME_SECONDS,
            path=path,
            secure=settings.HTTPS,
            httponly=True,
            samesite="Lax",
        )


def token_in_cookie(request: HttpRequest, link: str) -> str:
    """Return an emailed link's secret token from its cookie, or "" if the cookie is missing, invalid or expired.

    `link` is the token's public hash, as it appears in the URL.
    """
    try:
        return signing.loads(
            request.COOKIES.get(cookie_name(link), ""), salt=SALT + link, max_age=COOKIE_LIFETIME_SECONDS
        )
    except signing.BadSignature:
        return ""
