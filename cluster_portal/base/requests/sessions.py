"""Session expiry.

Every session ends two weeks after the log-in. A staff session also ends after twelve hours without use.

Anonymous sessions, which store a log-in in progress, end after an hour, and each client may create only a limited
number of them. This keeps the session table small, which matters because `end_sessions` reads all of it.
"""

import time
from typing import Any

from allauth.account.internal.stagekit import LOGIN_SESSION_KEY
from allauth.account.utils import user_pk_to_url_str
from allauth.core.ratelimit import respond_429
from django.conf import settings
from django.contrib import auth
from django.contrib.auth.base_user import AbstractBaseUser
from django.contrib.auth.signals import user_logged_in
from django.contrib.sessions import middleware
from django.contrib.sessions.exceptions import SessionInterrupted
from django.contrib.sessions.models import Session
from django.db import transaction
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.utils.cache import add_never_cache_headers
from django.utils.deprecation import MiddlewareMixin

from cluster_portal.base.requests.rate_limits import client_ip, count_and_check_limit
from cluster_portal.base.required import require_not_none

STAFF_IDLE_SECONDS = 12 * 3600
ANONYMOUS_SECONDS = 3600
# The number of anonymous sessions that one client may create within ANONYMOUS_SECONDS.
ANONYMOUS_SESSIONS_PER_CLIENT = 1000
# The session key for the user's choice, made while logging in, to end the session when the browser closes.
ENDS_WITH_BROWSER = "ends with browser"
# The time of last use is updated only this often, so that not every page view writes the session.
LAST_USE_UPDATE_SECONDS = 600
# A page loads many of these, so they are served without a query for the session. A private picture has a random name.
URLS_OF_ASSETS = {"colours", "mark", "icon", "media"}


@receiver(user_logged_in)
def _record_login_and_set_expiry(request: HttpRequest, **_context: Any) -> None:
    """Record the time of the log-in in the session, and make it end with the browser if the user chose that."""
    request.session["began"] = request.session["used"] = time.time()
    if request.session.pop(ENDS_WITH_BROWSER, False):
        request.session.set_expiry(0)
    else:
        # None selects the default from the settings.
        request.session.set_expiry(None)


class SessionMiddleware(middleware.SessionMiddleware):
    """Django's sessions, except that a request keeps its response if another one has ended its session meanwhile.

    That happens when a log-in form is sent twice at once. Django would answer 400 although the view has done its work.
    """

    def process_response(self, request: HttpRequest, response: HttpResponse) -> HttpResponse:
        try:
            return super().process_response(request, response)
        except SessionInterrupted:
            add_never_cache_headers(response)
            return response


class SessionEndMiddleware(MiddlewareMixin):
    """Log out users whose session has expired, and limit anonymous sessions.

    After the log-out, `LogInMiddleware` asks for a log-in as usual and preserves form input.
    """

    def process_view(self, request: HttpRequest, *_arguments: Any) -> None:
        """Log the user out if the session is too old or, for staff, has been idle for too long.

        Otherwise update a staff session's time of last use.
        """
        is_asset = require_not_none(request.resolver_match).view_name in URLS_OF_ASSETS
        if is_asset or not request.session.session_key or not request.user.is_authenticated:
            return
        now = time.time()
        session = request.session
        age = now - session.get("began", 0)
        idle_seconds = 0
        if request.user.is_staff:
            idle_seconds = now - session.get("used", 0)
        if age > settings.SESSION_COOKIE_AGE or idle_seconds > STAFF_IDLE_SECONDS:
            auth.logout(request)
        elif idle_seconds > LAST_USE_UPDATE_SECONDS:
            session["used"] = now

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        """Make an anonymous visitor's session expire an hour after it was last changed.

        Respond with 429 instead if the session is new and the client's IP address has created too many.
        """
        session = request.session
        if not session.modified or session.is_empty() or auth.SESSION_KEY in session:
            return response
        is_new = session.session_key is None
        if is_new and not count_and_check_limit(
            "sessions", client_ip(request), amount=ANONYMOUS_SESSIONS_PER_CLIENT, seconds=ANONYMOUS_SECONDS
        ):
            session.clear()
            return respond_429(request)
        session.set_expiry(ANONYMOUS_SECONDS)
        return response


@transaction.atomic
def end_sessions(user: AbstractBaseUser, keep: str = "") -> None:
    """Log the user out everywhere by deleting their sessions, except the one with the session key `keep`.

    Unfinished log-ins that still wait for a code are deleted too.
    """
    for session in Session.objects.exclude(session_key=keep).iterator():
        data = session.get_decoded()
        pending_login = data.get(LOGIN_SESSION_KEY) or {}
        if data.get(auth.SESSION_KEY) == str(user.pk) or pending_login.get("user_pk") == user_pk_to_url_str(user):
            session.delete()
