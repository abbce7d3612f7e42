"""Middleware that rejects unsafe requests, requires a log-in, prevents caching and records who made a change."""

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
from pghistory import middleware as pghistory_middleware

from cluster_portal.base.forms import unsent
from cluster_portal.base.requests.masking import mask_link_tokens

METHODS = ("GET", "HEAD", "POST", "OPTIONS")
# The names of the URL parameters that carry a secret from an emailed link.
SECRETS = {"token", "key", "uidb64"}
# A path such as //evil.example/ leads to another site when it is used in a link or a redirect. Browsers also read a
# backslash as a slash, and ignore tabs and line breaks.
OTHER_SITE = re.compile(r"/[\t\r\n]*[/\\]")


def refuse_odd_requests(get_response: Callable[[HttpRequest], HttpResponseBase]) -> Callable:
    """Return middleware that rejects unsupported HTTP methods, and paths that a browser would read as another site.

    Views can then safely link or redirect to `request.path`.
    """

    def middleware(request: HttpRequest) -> HttpResponseBase:
        """Reject an unsupported method (405) or a path like "//other.site" (400), and pass other requests on."""
        if request.method not in METHODS:
            return HttpResponseNotAllowed(METHODS)
        if OTHER_SITE.match(request.path):
            return bad_request(request, BadRequest())
        return get_response(request)

    return middleware


class LogInMiddleware(LoginRequiredMiddleware):
    """Require a log-in unless the view is exempt, and preserve form input that arrives after the session ended."""

    def process_view(self, request: HttpRequest, view_func: Callable[..., HttpResponseBase], *arguments: Any) -> Any:
        """Require a log-in unless the view is public. For a public view, the user is not loaded from the database."""
        if not getattr(view_func, "login_required", True):
            return None
        return super().process_view(request, view_func, *arguments)

    def handle_no_permission(
        self, request: HttpRequest, view_func: Callable[..., HttpResponseBase]
    ) -> HttpResponseRedirect:
        """Redirect to the log-in page. For a POST, try to store the input and tell the user whether that worked."""
        response = super().handle_no_permission(request, view_func)
        if request.method != "POST":
            return response
        if unsent.store_unsent_input(request, view_func, response):
            message = _(
                "You were logged out in the meantime, so nothing is saved yet. Log in: what you typed has been kept."
            )
        else:
            message = _(
                "You were logged out in the meantime, so nothing was saved. Go back, copy what you typed, and log in."
            )
        messages.warning(request, message)
        return response


class PrivatePagesMiddleware(MiddlewareMixin):
    """Forbid browsers and proxies to store private pages, so that the Back button shows nothing after a log-out.

    A response is private in any of these cases:

    - The view requires a log-in, or was opened by an emailed link.
    - The visitor has a session. Even public pages and error pages show the user's name in their header.
    - It sets a cookie, as the log-in form does.

    Responses that declare themselves `public` in Cache-Control are the same for everyone and are left alone.
    """

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        """Forbid caching a response that may contain personal data, unless its Cache-Control says "public"."""
        if self._is_private(request, response) and "public" not in response.get("Cache-Control", ""):
            patch_cache_control(response, private=True, no_store=True)
        return response

    def _is_private(self, request: HttpRequest, response: HttpResponseBase) -> bool:
        """Return whether the response may contain personal data. This does not load the session."""
        if settings.SESSION_COOKIE_NAME in request.COOKIES or response.cookies:
            return True
        match = request.resolver_match
        if match is None:
            return False
        has_secret_in_url = not SECRETS.isdisjoint(match.kwargs)
        return has_secret_in_url or getattr(match.func, "login_required", True)


class HistoryMiddleware(pghistory_middleware.HistoryMiddleware):
    """Record the user and the URL of each change in the history, with the tokens of emailed links masked."""

    def get_context(self, request: HttpRequest) -> dict[str, Any]:
        context = super().get_context(request)
        return {**context, "url": mask_link_tokens(context["url"])}
