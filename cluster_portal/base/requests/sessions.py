"""When sessions end: two weeks after the log-in whatever happens, and those of the desk's staff once they are not used.

Those of strangers, in which a log-in that is under way waits, end after an hour, and a client begins so many of them:
nobody fills the table, which is read whole when a person's sessions are ended.
"""

import time
from collections.abc import Callable
from typing import Any

from allauth.account.internal.stagekit import LOGIN_SESSION_KEY
from allauth.account.utils import user_pk_to_url_str
from allauth.core.ratelimit import respond_429
from django.conf import settings
from django.contrib import auth
from django.contrib.auth.base_user import AbstractBaseUser
from django.contrib.auth.signals import user_logged_in
from django.contrib.sessions.models import Session
from django.db import transaction
from django.dispatch import receiver
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.deprecation import MiddlewareMixin

from cluster_portal.base.requests.rate_limits import client, count_and_allow

STAFF_UNUSED = 12 * 3600  # seconds
STRANGERS = 3600  # seconds
STRANGERS_OF_ONE_CLIENT = 1000  # begun in that time
ENDS_WITH_BROWSER = "ends with browser"  # what whoever is logging in has chosen
NOTED_EVERY = 600  # seconds: so a session is not written at each look at a page


@receiver(user_logged_in)
def begin(request: HttpRequest, **_context: Any) -> None:
    request.session["began"] = request.session["used"] = time.time()
    ends_with_browser = request.session.pop(ENDS_WITH_BROWSER, False)
    request.session.set_expiry(0 if ends_with_browser else None)  # None: as the settings have it


class SessionEndMiddleware(MiddlewareMixin):
    """Logs out whose session has ended; then the page asks for a log-in as ever, and keeps what was typed.

    Only a page that needs a log-in asks for it: others, and files, come without the database where they can.
    """

    def process_view(self, request: HttpRequest, view: Callable[..., HttpResponseBase], *_arguments: Any) -> None:
        if not getattr(view, "login_required", True) or not request.user.is_authenticated:
            return
        now, session = time.time(), request.session
        unused = now - session.get("used", 0) if request.user.is_staff else 0
        if now - session.get("began", 0) > settings.SESSION_COOKIE_AGE or unused > STAFF_UNUSED:
            auth.logout(request)
        elif unused > NOTED_EVERY:
            session["used"] = now

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        session = request.session
        if session.modified and not session.is_empty() and auth.SESSION_KEY not in session:
            is_new = session.session_key is None
            if is_new and not count_and_allow("sessions", client(request), STRANGERS_OF_ONE_CLIENT, STRANGERS):
                session.clear()
                return respond_429(request)
            session.set_expiry(STRANGERS)
        return response


@transaction.atomic
def end_sessions(user: AbstractBaseUser, keep: str = "") -> None:
    """End all sessions of the person but that of the key `keep`, and the log-ins that still wait for a code."""
    for session in Session.objects.exclude(session_key=keep).iterator():
        data = session.get_decoded()
        waiting = data.get(LOGIN_SESSION_KEY) or {}
        if data.get(auth.SESSION_KEY) == str(user.pk) or waiting.get("user_pk") == user_pk_to_url_str(user):
            session.delete()
