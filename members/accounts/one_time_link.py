"""The link by which somebody enters to whom no email comes: `manage.py create_coordinator` prints it on the server.

It lets in once, within a day, and stands for the first step of a log-in: whoever has a second factor is asked for it as
ever.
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

from cluster_portal.base.requests.emailed_links import by_emailed_link
from cluster_portal.desk.permissions import is_coordinator
from members.models import LogIn, User

SECONDS = 24 * 3600
LATEST = "one-time-link-%d"  # where the cache, which is in PostgreSQL, has the mark of a person's latest link


class OneTimeToken(PasswordResetTokenGenerator):
    """Django's, which ends with the next log-in and with a new address or password; and here with a newer link and with
    the day.
    """

    key_salt = "members.people.one_time_link"

    def _make_hash_value(self, user: User, timestamp: int) -> str:
        latest = cache.get(LATEST % user.pk, get_random_string(22))  # without one no token is right
        return f"{super()._make_hash_value(user, timestamp)}{latest}"

    def make_token(self, user: User) -> str:
        cache.set(LATEST % user.pk, get_random_string(22), SECONDS)
        return super().make_token(user)


tokens = OneTimeToken()


def new_link(person: User) -> str:
    """The address that lets the person in once; the one before no longer does."""
    with translation.override(person.language):
        return settings.SITE_URL + reverse("one-time-link", args=[f"{person.pk}:{tokens.make_token(person)}"])


def person_of(token: str, people: QuerySet[User]) -> User | None:
    """Whom of `people` the link lets in now: only somebody who works at the desk."""
    key, _colon, mark = token.partition(":")
    person = people.filter(pk=key).first() if key.isdecimal() else None
    return person if person and is_coordinator(person) and tokens.check_token(person, mark) else None


def came_by_link(request: HttpRequest, person: User) -> bool:
    """Whether the person's session began with such a link, within the last day."""
    steps = get_authentication_records(request, person)
    return bool(steps) and steps[0]["method"] == LogIn.Means.LINK and time.time() - steps[0]["at"] < SECONDS


@by_emailed_link
@transaction.atomic
def one_time_link(request: HttpRequest, token: str) -> HttpResponse:
    """Only the button logs in: programs that pass the link on look at it by themselves."""
    logs_in = request.method == "POST"
    person = person_of(token, User.objects.select_for_update() if logs_in else User.objects.all())
    if person and logs_in:
        logout(request)  # whoever was here before
        record_authentication(request, person, LogIn.Means.LINK)
        return perform_login(request, Login(user=person, email=person.email))
    context = {"person": person, "was_opened": bool(token)}
    return render(request, "members/one_time_link.html", context, status=200 if person else 404)
