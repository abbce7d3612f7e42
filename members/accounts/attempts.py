"""How often one may try to get into an account.

A client has so many tries at an account. Where all of them together have had too many, each has one: strangers are
slowed down, and whoever knows the password gets in from anywhere. A device that was in before counts for itself. Its
cookie names each account by a seal that only the portal can make, of the account's present password: a new one breaks
it.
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

from cluster_portal.base.requests.rate_limits import client, count_and_allow, forget
from members.accounts.log_ins import record
from members.models import LogIn, User

SECONDS = 15 * 60
TRIES = 5  # of a client or a known device at an account
TRIES_OF_ALL = 20  # of all clients together at an account, before each has but one
TRIES_A_MINUTE = 30  # of a client or a known device, at all accounts
REFUSED_MAX = 100  # log-ins of a client, at all accounts

DEVICE = "device"
DEVICE_SECONDS = 180 * 86400  # after the last log-in
DEVICE_ACCOUNTS = 5


def owner(address: str) -> User | None:
    """Whose account one gets into with this address. One statement, whether there is an account or not."""
    found = EmailAddress.objects.filter(email=address.lower()).order_by("-verified").select_related("user").first()
    return found.user if found else None


def count_try(request: HttpRequest, means: str, address: str) -> None:
    """Count a try to get into the address's account, by its password or by an email. Raises ValidationError where it is
    one too many.
    """
    user = owner(address)
    if may_try(request, means, str(user.pk) if user else address.lower(), known_device(request, user)):
        return
    if user and count_and_allow(
        "told", f"{user.pk} {client(request)}", 1, 3600
    ):  # or whoever goes on trying fills the record
        record(request, user, means, LogIn.Refusal.TOO_MANY)
    raise ValidationError(
        _(
            "Too many attempts. Wait a quarter of an hour, log in another way, or use a device on which you have logged"
            " in before."
        ),
        "too_many_login_attempts",
    )


def may_try(request: HttpRequest, means: str, account: str, device: str) -> bool:
    """Whether this try, which is counted, is one of those that are allowed."""
    one = device or client(request)
    if not (
        count_and_allow("tries", one, TRIES_A_MINUTE, 60) and count_and_allow(means, f"{account} {one}", TRIES, SECONDS)
    ):
        return False
    if device:
        return True
    refused = LogIn.objects.filter(client=one, at__gt=timezone.now() - timedelta(seconds=SECONDS)).exclude(refusal="")
    return refused[:REFUSED_MAX].count() < REFUSED_MAX and (
        count_and_allow(f"{means}, all", account, TRIES_OF_ALL, SECONDS)
        or count_and_allow(f"{means}, one", f"{account} {one}", 1, SECONDS)
    )


@receiver([user_logged_in, password_reset])
def forgive(
    request: HttpRequest, user: User, of: Sequence[str] = (LogIn.Means.PASSWORD, LogIn.Means.CODE), **_context: Any
) -> None:
    """Forget the tries before: whoever has got in, or followed the link in the email, is the owner."""
    pair = f"{user.pk} {known_device(request, user) or client(request)}"
    for means in of:
        forget(means, pair)
        forget(f"{means}, all", str(user.pk))
        forget(f"{means}, one", pair)


def known_device(request: HttpRequest, user: User | None) -> str:
    """The device's mark, if `user` has logged in on it with the present password; else nothing."""
    mark, seals = device_of(request)
    is_known = user is not None and any(constant_time_compare(one, seal(mark, user)) for one in seals)
    return mark if is_known else ""


@receiver(user_logged_in)
def remember_device(request: HttpRequest, response: HttpResponseBase, user: User, **_context: Any) -> None:
    """Let the device be known as one of `user`, beside the people who have logged in on it before."""
    mark, seals = device_of(request)
    mark = mark or get_random_string(22)
    latest = seal(mark, user)
    response.set_signed_cookie(
        settings.DEVICE_COOKIE_NAME,
        ":".join([mark, latest, *(one for one in seals if one != latest)][: 1 + DEVICE_ACCOUNTS]),
        salt=DEVICE,
        max_age=DEVICE_SECONDS,
        secure=settings.HTTPS,
        httponly=True,
        samesite="Lax",
    )


def device_of(request: HttpRequest) -> tuple[str, list[str]]:
    """The device's mark and the seals of its accounts, as its cookie has them."""
    value = request.get_signed_cookie(settings.DEVICE_COOKIE_NAME, "", salt=DEVICE, max_age=DEVICE_SECONDS) or ""
    mark, *seals = value.split(":")
    return mark, seals


def seal(mark: str, user: User) -> str:
    return salted_hmac(DEVICE, f"{mark}:{user.pk}:{user.password}", algorithm="sha256").hexdigest()
