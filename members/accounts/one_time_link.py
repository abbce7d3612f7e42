"""A one-time log-in link for staff who cannot receive email. `manage.py create_coordinator` prints it.

The link works once, within 24 hours. It replaces only the first step of a log-in, so a user with a second factor is
still asked for it.
"""

import time

from allauth.account.authentication import get_authentication_records
from allauth.account.internal.flows.login import perform_login, record_authentication
from allauth.account.models import Login
from django.conf import settings
from django.contrib.auth import logout
from django.contrib.auth.tokens import PasswordResetTokenGenerator
from django.core.cache import cache
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import translation
from django.utils.crypto import get_random_string

from cluster_portal.base.requests.emailed_links import moves_url_token_to_cookie
from cluster_portal.desk.permissions import is_coordinator
from members.models import LogIn, User

LINK_LIFETIME_SECONDS = 24 * 3600
# The cache key of the random value that identifies a user's latest link. The cache is in PostgreSQL.
LATEST = "one-time-link-%d"


class OneTimeToken(PasswordResetTokenGenerator):
    """A password reset token that also expires after 24 hours or when a newer link is issued.

    Like Django's token, it is invalidated by the next log-in and by a new email address or password.
    """

    key_salt = "members.people.one_time_link"

    def _make_hash_value(self, user: User, timestamp: int) -> str:
        """Return the data that the token signs: Django's usual value plus a random value cached for the user.

        Each new link replaces the random value, so only the user's latest link is valid.
        """
        # If the cache entry has expired, the random default makes every token invalid.
        latest = cache.get(LATEST % user.pk, get_random_string(22))
        return f"{super()._make_hash_value(user, timestamp)}{latest}"

    def make_token(self, user: User) -> str:
        """Return a new token for a one-time log-in link, and invalidate the user's previous token."""
        cache.set(LATEST % user.pk, get_random_string(22), LINK_LIFETIME_SECONDS)
        return super().make_token(user)


tokens = OneTimeToken()


def issue_log_in_url(person: User) -> str:
    """Return a new one-time log-in URL for the person. Their previous link stops working."""
    with translation.override(person.language):
        return settings.SITE_URL + reverse("one-time-link", args=[f"{person.pk}:{tokens.make_token(person)}"])


def _find_user_by_token(token: str, people: QuerySet[User]) -> User | None:
    """Return the user among `people` whom the token logs in, or None. Only staff can log in this way."""
    pk, _colon, user_token = token.partition(":")
    if not pk.isdecimal():
        return None
    person = people.filter(pk=pk).first()
    if person and is_coordinator(person) and tokens.check_token(person, user_token):
        return person
    return None


def has_logged_in_by_link(request: HttpRequest, person: User) -> bool:
    """Return whether the person's session began with a one-time link within the last 24 hours."""
    steps = get_authentication_records(request, person)
    return (
        bool(steps) and steps[0]["method"] == LogIn.Means.LINK and time.time() - steps[0]["at"] < LINK_LIFETIME_SECONDS
    )


def log_in_by_link(request: HttpRequest, person: User) -> HttpResponse:
    """Log in the person whose link has been checked, and redirect to their first page or their second factor."""
    # Another user may be logged in with this browser.
    logout(request)
    record_authentication(request, person, LogIn.Means.LINK)
    return perform_login(request, Login(user=person, email=person.email))


@moves_url_token_to_cookie
@transaction.atomic
def one_time_log_in_view(request: HttpRequest, token: str) -> HttpResponse:
    """Show the page of a one-time log-in link. On POST, log out the current user and log in the link's user.

    Only a POST logs in, because programs that pass the link on open it automatically.
    """
    users = User.objects.all()
    if request.method == "POST":
        users = users.select_for_update()
    person = _find_user_by_token(token, users)
    if person and request.method == "POST":
        return log_in_by_link(request, person)
    context = {"person": person, "was_opened": bool(token)}
    return render(request, "members/one_time_link.html", context, status=200 if person else 404)
