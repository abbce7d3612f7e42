"""Rate limits for log-in attempts.

Each client (IP address) has a limited number of attempts at an account. Once all clients together have made too many,
each client gets one attempt. This slows attackers down, but someone who knows the password can still log in from
anywhere.

A device on which the user has logged in before has limits of its own. Its cookie contains a signature for each such
account. The signature covers the password hash, so changing the password invalidates it.
"""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from allauth.account.models import EmailAddress
from allauth.account.signals import password_reset, user_logged_in
from django.conf import settings
from django.core.exceptions import ValidationError
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponseBase
from django.utils import timezone
from django.utils.crypto import constant_time_compare, get_random_string, salted_hmac
from django.utils.translation import gettext as _

from cluster_portal.base.requests.rate_limits import client_ip, count_and_check_limit, reset_rate_limit
from members.accounts.log_ins import record_log_in_attempt
from members.models import LogIn, User

LIMIT_PERIOD_SECONDS = 15 * 60  # The period of all limits except CLIENT_ATTEMPTS_PER_MINUTE.
ATTEMPTS_PER_CLIENT_AND_ACCOUNT = 5  # Attempts of one client or known device at one account.
ATTEMPTS_PER_ACCOUNT = 20  # Attempts of all clients at one account. Beyond this, each client gets one attempt.
CLIENT_ATTEMPTS_PER_MINUTE = 30  # Attempts of one client or known device at all accounts.
REFUSED_MAX = 100  # Refused log-ins of one client at all accounts.

DEVICE = "device"  # The salt of the device cookie and its signatures.
DEVICE_SECONDS = 180 * 86400  # How long the cookie lasts after the last log-in.
DEVICE_ACCOUNTS = 5  # How many accounts the cookie remembers.


def find_user_by_email(address: str) -> User | None:
    """Return the user who logs in with this email address, or None.

    It takes one query whether or not the account exists, so the response time reveals nothing.
    """
    found = EmailAddress.objects.filter(email=address.lower()).order_by("-verified").select_related("user").first()
    return found.user if found else None


def count_attempt_or_refuse(request: HttpRequest, means: str, address: str) -> None:
    """Count an attempt to log in with this email address, and raise ValidationError if it is over a rate limit.

    `means` is the log-in method, a value of `LogIn.Means`: a password or an emailed code. A refusal is recorded in the
    account's log-in history, at most once an hour for each IP address.
    """
    user = find_user_by_email(address)
    account = str(user.pk) if user else address.lower()
    if _count_attempt_against_limits(request, means, account, _known_device_id(request, user)):
        return
    # Record the refusal only once an hour for each client, or continued attempts would flood the log.
    if user and count_and_check_limit("told", f"{user.pk} {client_ip(request)}", amount=1, seconds=3600):
        record_log_in_attempt(request, user, means, LogIn.Refusal.TOO_MANY)
    raise ValidationError(
        _(
            "Too many attempts. Wait a quarter of an hour, log in another way, or use a device on which you have logged"
            " in before."
        ),
        code="too_many_login_attempts",
    )


def _count_attempt_against_limits(request: HttpRequest, means: str, account: str, device: str) -> bool:
    """Count a log-in attempt against the rate limits, and return whether it is allowed.

    `means` is the log-in method, a value of `LogIn.Means`. `account` is the user's primary key, or the email address if
    there is no account. `device` is the ID of the browser if the user has logged in with it before, or else an empty
    string.
    """
    source = device or client_ip(request)
    pair = f"{account} {source}"
    if not count_and_check_limit("tries", source, CLIENT_ATTEMPTS_PER_MINUTE, seconds=60):
        return False
    if not count_and_check_limit(means, pair, ATTEMPTS_PER_CLIENT_AND_ACCOUNT, LIMIT_PERIOD_SECONDS):
        return False
    if device:
        return True
    since = timezone.now() - timedelta(seconds=LIMIT_PERIOD_SECONDS)
    refused = LogIn.objects.filter(client=source, at__gt=since).exclude(refusal="")
    if refused[:REFUSED_MAX].count() >= REFUSED_MAX:
        return False
    if count_and_check_limit(f"{means}, all", account, ATTEMPTS_PER_ACCOUNT, LIMIT_PERIOD_SECONDS):
        return True
    return count_and_check_limit(f"{means}, one", pair, amount=1, seconds=LIMIT_PERIOD_SECONDS)


@receiver([user_logged_in, password_reset])
def reset_attempt_counters(
    request: HttpRequest, user: User, of: Sequence[str] = (LogIn.Means.PASSWORD, LogIn.Means.CODE), **_context: Any
) -> None:
    """Reset the rate limit counters of the user's log-in attempts, after a successful log-in or password reset.

    `of` lists the log-in methods whose counters are reset.
    """
    pair = f"{user.pk} {_known_device_id(request, user) or client_ip(request)}"
    for means in of:
        reset_rate_limit(means, pair)
        reset_rate_limit(f"{means}, all", str(user.pk))
        reset_rate_limit(f"{means}, one", pair)


def _known_device_id(request: HttpRequest, user: User | None) -> str:
    """Return the ID from the browser's device cookie if `user` has logged in with this browser before.

    Return an empty string if they have not, or if their password has changed since.
    """
    device_id, signatures = read_device_cookie(request)
    if user is None:
        return ""
    if any(constant_time_compare(signature, device_signature(device_id, user)) for signature in signatures):
        return device_id
    return ""


@receiver(user_logged_in)
def remember_device(request: HttpRequest, response: HttpResponseBase, user: User, **_context: Any) -> None:
    """Add `user` to the device cookie, which lists the accounts that most recently logged in on this device."""
    device_id, signatures = read_device_cookie(request)
    if not device_id:
        device_id = get_random_string(22)
    latest = device_signature(device_id, user)
    others = [signature for signature in signatures if signature != latest]
    newest_first = [latest, *others][:DEVICE_ACCOUNTS]
    response.set_signed_cookie(
        settings.DEVICE_COOKIE_NAME,
        ":".join([device_id, *newest_first]),
        salt=DEVICE,
        max_age=DEVICE_SECONDS,
        secure=settings.HTTPS,
        httponly=True,
        samesite="Lax",
    )


def read_device_cookie(request: HttpRequest) -> tuple[str, list[str]]:
    """Return the browser's random ID and its list of signatures from the signed device cookie.

    The cookie has one signature (an HMAC) for each account that recently logged in with this browser. Without a valid
    cookie, the ID and the list are empty.
    """
    value = request.get_signed_cookie(settings.DEVICE_COOKIE_NAME, "", salt=DEVICE, max_age=DEVICE_SECONDS) or ""
    device_id, *signatures = value.split(":")
    return device_id, signatures


def device_signature(device_id: str, user: User) -> str:
    """Return the HMAC that the device cookie stores as proof that the user has logged in on this device.

    It covers the user's password hash, so a new password invalidates it.
    """
    return salted_hmac(DEVICE, f"{device_id}:{user.pk}:{user.password}", algorithm="sha256").hexdigest()
