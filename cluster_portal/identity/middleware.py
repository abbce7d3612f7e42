"""Middleware that keeps the portal closed until the cluster has been set up."""

from collections.abc import Callable
from typing import Any

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.utils.translation import gettext

from cluster_portal.identity.current import caching_identity, identity

# Views whose URL names have these prefixes (allauth's log-in and account pages) work before the set-up.
OPEN_PREFIXES = ("account_", "mfa_")
# These are the URL names of the admin views that the set-up itself needs.
SET_UP_URL_NAMES = ("identity_set_up", "move-in", "login", "jsi18n")
RETRY_AFTER_SECONDS = 3600

open_views: set[Callable] = set()


def allow_before_setup[View: Callable](view: View) -> View:
    """Decorate a view so that it works even before the portal has been set up, when other views answer 503."""
    open_views.add(view)
    return view


class IdentityMiddleware:
    """Cache the identity for each request, and answer with a 503 page until the cluster has been set up.

    At the desk, a superuser is redirected to the set-up form instead.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        """Handle the request with the cluster's `Identity` cached, so that it is queried at most once."""
        with caching_identity():
            return self.get_response(request)

    def process_view(self, request: HttpRequest, view: Callable, *_arguments: Any) -> HttpResponse | None:
        """Answer with a 503 response until the portal has been set up. Return None to let the view run.

        Log-in pages, the set-up form and `@allow_before_setup` views always run. In the admin, a superuser is
        redirected to the set-up form instead.
        """
        url_name = ""
        app_name = ""
        if request.resolver_match:
            url_name = request.resolver_match.url_name or ""
            app_name = request.resolver_match.app_name
        if view in open_views or identity().is_set_up or url_name.startswith(OPEN_PREFIXES):
            return None
        if app_name == "admin":
            # The admin itself sends anonymous visitors to the log-in page.
            if url_name in SET_UP_URL_NAMES or not request.user.is_authenticated:
                return None
            if request.user.is_superuser:
                return redirect("admin:identity_set_up")
        response: HttpResponse
        if app_name == "ninja":
            # Clients of the API expect JSON.
            response = JsonResponse({"detail": gettext("The portal is being set up.")}, status=503)
        else:
            response = render(request, "identity/being_set_up.html", status=503)
        response["Retry-After"] = str(RETRY_AFTER_SECONDS)
        response["Cache-Control"] = "no-store"
        return response
