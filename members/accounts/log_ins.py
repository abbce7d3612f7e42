"""Log-ins are recorded, and those that were refused with the reason."""

import logging
from typing import Any

from allauth.account.authentication import get_authentication_records
from allauth.account.signals import login_code_rejected, user_logged_in
from allauth.mfa.models import Authenticator
from allauth.mfa.signals import authentication_failed
from django.dispatch import receiver
from django.http import HttpRequest

from cluster_portal.base.requests.rate_limits import client, hashed
from members.models import LogIn, User

logger = logging.getLogger(__name__)
BROWSERS = {
    "Edg": "Edge",
    "OPR": "Opera",
    "SamsungBrowser": "Samsung Internet",
    "Firefox": "Firefox",
    "FxiOS": "Firefox",
    "Chrome": "Chrome",
    "CriOS": "Chrome",
    "Safari": "Safari",
}
SYSTEMS = {
    "Android": "Android",
    "iPhone": "iPhone",
    "iPad": "iPad",
    "Windows": "Windows",
    "Mac OS X": "macOS",
    "CrOS": "ChromeOS",
    "Linux": "Linux",
}


def record(
    request: HttpRequest, user: User | None, means: str, refusal: str = "", second_factor: str = "", address: str = ""
) -> None:
    """Record a log-in of `user`, or one that was refused, to the account or to an address that has none."""
    log_in = LogIn.objects.create(
        user=user,
        typed="" if user else hashed("typed address", address.lower()),
        client=client(request),
        browser=browser(request.headers.get("User-Agent", "")),
        means=means,
        second_factor=second_factor,
        refusal=refusal,
    )
    whose = f"person {user.pk}" if user else f"no account ({log_in.typed[:8]})"
    logger.info("log-in by %s, %s, from %s: %s", means, whose, log_in.client, refusal or "done")


def browser(user_agent: str) -> str:
    """The browser and its system as people call them: "Firefox, Windows"."""
    found = (next((name for sign, name in names.items() if sign in user_agent), "") for names in (BROWSERS, SYSTEMS))
    return ", ".join(filter(None, found))


def steps(request: HttpRequest, user: User) -> tuple[str, str]:
    """By what the person has shown who they are, as far as they have come: the first step, and the second factor."""
    means = second_factor = ""
    for step in get_authentication_records(request, user):
        if step["method"] != "mfa":
            means, second_factor = step["method"], ""
        elif step.get("passwordless"):
            means, second_factor = step["type"], ""
        else:
            second_factor = step["type"]
    return means, second_factor


@receiver(user_logged_in)
def logged_in(request: HttpRequest, user: User, **_context: Any) -> None:
    means, second_factor = steps(request, user)
    record(request, user, means, second_factor=second_factor)


@receiver(login_code_rejected)
def code_refused(request: HttpRequest, user: User, **_context: Any) -> None:
    record(request, user, LogIn.Means.CODE, LogIn.Refusal.WRONG)


@receiver(authentication_failed)
def second_factor_refused(request: HttpRequest, user: User, authenticator: Authenticator, **_context: Any) -> None:
    record(request, user, steps(request, user)[0], LogIn.Refusal.WRONG, authenticator.type)
