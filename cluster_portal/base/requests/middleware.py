"""Every page asks for a log-in, what was shown under one is not stored, no path leads to another site, and changes are
recorded with who made them.
"""

import re
from collections.abc import Callable
from typing import Any

from django.conf import settings
from django.contrib import messages
from django.contrib.auth.middleware import LoginRequiredMiddleware
from django.core.exceptions import BadRequest
from django.http import HttpRequest, HttpResponseNotAllowed, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.utils.cache import patch_cache_control
from django.utils.deprecation import MiddlewareMixin
from django.utils.translation import gettext as _
from django.views.defaults import bad_request
from pghistory import middleware

from cluster_portal.base.forms import unsent
from cluster_portal.base.requests.masking import masked

METHODS = ("GET", "HEAD", "POST", "OPTIONS")
SECRETS = {"token", "key", "uidb64"}  # parts of the addresses that are emailed to one person
# In a link or a redirect, //evil.example/ leads away; browsers take a backslash for a slash, and drop tabs and line
# breaks.
OTHER_SITE = re.compile(r"/[\t\r\n]*[/\\]")


def refuse_odd_requests(get_response: Callable[[HttpRequest], HttpResponseBase]) -> Callable:
    """So that no view need think of them: TRACE and whatever else no page answers; and a path that a browser would take
    for the address of another site, where a page links or leads back to it.
    """

    def answer(request: HttpRequest) -> HttpResponseBase:
        if request.method not in METHODS:
            return HttpResponseNotAllowed(METHODS)
        return bad_request(request, BadRequest()) if OTHER_SITE.match(request.path) else get_response(request)

    return answer


class LogInMiddleware(LoginRequiredMiddleware):
    """Every page asks for a log-in unless it says otherwise; what a form held when its session had ended is
    not lost.
    """

    def process_view(self, request: HttpRequest, view_func: Callable[..., HttpResponseBase], *arguments: Any) -> Any:
        """Django's asks the database who is there before it looks whether the page is everybody's."""
        return (
            super().process_view(request, view_func, *arguments) if getattr(view_func, "login_required", True) else None
        )

    def handle_no_permission(
        self, request: HttpRequest, view_func: Callable[..., HttpResponseBase]
    ) -> HttpResponseRedirect:
        to_the_log_in = super().handle_no_permission(request, view_func)
        if request.method == "POST":
            kept = _(
                "You were logged out in the meantime, so nothing is saved yet. Log in: what you typed has been kept."
            )
            lost = _(
                "You were logged out in the meantime, so nothing was saved. Go back, copy what you typed, and log in."
            )
            messages.warning(request, kept if unsent.keep(request, view_func, to_the_log_in) else lost)
        return to_the_log_in


class PrivatePagesMiddleware(MiddlewareMixin):
    """No browser and no proxy stores a private page: after the log-out, Back shows nothing of it.

    Private is what needs a log-in or was opened by a link from an email, whatever a visitor with a session gets (a
    public page names the person in its head, and so does an error page), and what sets a cookie (a log-in form). Files
    that say themselves that they are public are the same for everybody.
    """

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        """The session itself is not asked."""
        match = request.resolver_match
        is_private = (
            settings.SESSION_COOKIE_NAME in request.COOKIES
            or response.cookies
            or (match and (getattr(match.func, "login_required", True) or not SECRETS.isdisjoint(match.kwargs)))
        )
        if is_private and "public" not in response.get("Cache-Control", ""):
            patch_cache_control(response, private=True, no_store=True)
        return response


class HistoryMiddleware(middleware.HistoryMiddleware):
    """Who made a change, and on which page; the token of a link in an email is no part of that."""

    def get_context(self, request: HttpRequest) -> dict[str, Any]:
        context = super().get_context(request)
        return {**context, "url": masked(context["url"])}
