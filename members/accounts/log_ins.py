"""Recording successful log-ins, and refused ones with the reason."""

import logging
from typing import Any

from allauth.account.authentication import get_authentication_records
from allauth.account.signals import login_code_rejected, user_logged_in
from allauth.mfa.models import Authenticator
from allauth.mfa.signals import authentication_failed
from django.dispatch import receiver
from django.http import HttpRequest

from cluster_portal.base.requests.rate_limits import client_ip, hash_limit_key
from members.models import LogIn, User

logger = logging.getLogger(__name__)
# Both dictionaries map a substring of the User-Agent header to a name. The first match wins, so the order matters.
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


def record_log_in_attempt(
    request: HttpRequest, user: User | None, means: str, refusal: str = "", second_factor: str = "", address: str = ""
) -> None:
    """Save a `LogIn` row and write a log line for a log-in, or for a refused attempt if `refusal` is given.

    `means` is the log-in method (`LogIn.Means`), and `refusal` is the reason (`LogIn.Refusal`). If there is no `user`,
    a hash of the email `address` that was entered is stored instead.
    """
    log_in = LogIn.objects.create(
        user=user,
        typed="" if user else hash_limit_key("typed address", address.lower()),
        client=client_ip(request),
        browser=describe_user_agent(request.headers.get("User-Agent", "")),
        means=means,
        second_factor=second_factor,
        refusal=refusal,
    )
    if user:
        whose = f"person {user.pk}"
    else:
        whose = f"no account ({log_in.typed[:8]})"
    logger.info("log-in by %s, %s, from %s: %s", means, whose, log_in.client, refusal or "done")


def describe_user_agent(user_agent: str) -> str:
    """Return the browser and operating system of a User-Agent header, such as "Firefox, Windows"."""
    found = []
    for names in (BROWSERS, SYSTEMS):
        for substring, name in names.items():
            if substring in user_agent:
                found.append(name)
                break
    return ", ".join(found)


def authentication_methods_used(request: HttpRequest, user: User) -> tuple[str, str]:
    """Return `(log-in method, second factor)` as used so far in this session, such as `("password", "totp")`.

    Each is an empty string if that step has not happened.
    """
    means = ""
    second_factor = ""
    for step in get_authentication_records(request, user):
        if step["method"] != "mfa":
            means = step["method"]
            second_factor = ""
        elif step.get("passwordless"):
            # A passkey that is used without a password is the first step.
            means = step["type"]
            second_factor = ""
        else:
            second_factor = step["type"]
    return means, second_factor


@receiver(user_logged_in)
def _record_successful_log_in(request: HttpRequest, user: User, **_context: Any) -> None:
    means, second_factor = authentication_methods_used(request, user)
    record_log_in_attempt(request, user, means, second_factor=second_factor)


@receiver(login_code_rejected)
def _record_wrong_code(request: HttpRequest, user: User, **_context: Any) -> None:
    record_log_in_attempt(request, user, LogIn.Means.CODE, LogIn.Refusal.WRONG)


@receiver(authentication_failed)
def _record_wrong_second_factor(
    request: HttpRequest, user: User, authenticator: Authenticator, **_context: Any
) -> None:
    means, _second_factor = authentication_methods_used(request, user)
    record_log_in_attempt(request, user, means, LogIn.Refusal.WRONG, second_factor=authenticator.type)
