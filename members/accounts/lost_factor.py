"""Resetting a lost second factor.

It takes two people: a superuser requests the reset at the desk, and the user confirms it by an emailed link.
"""

from allauth.account.adapter import get_adapter
from allauth.mfa.models import Authenticator
from django.contrib import messages
from django.contrib.admin.models import CHANGE, LogEntry
from django.core import signing
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from cluster_portal.base.requests.emailed_links import OPEN_AGAIN, moves_url_token_to_cookie, refuse_other_user
from members.models import User

SALT = "members.people.lost_factor"
LINK_SECONDS = 72 * 3600


def _authenticator_pks(person: User) -> list[int]:
    return sorted(Authenticator.objects.filter(user=person).values_list("pk", flat=True))


def describe_reset_obstacles(person: User, asked_by: User) -> list[str]:
    """Return the reasons why `asked_by` cannot request a reset of the person's second factor, if any."""
    reasons = []
    if not _authenticator_pks(person):
        reasons.append(_("This person does not use two-factor authentication."))
    if person == asked_by:
        reasons.append(_("It takes two people: ask another administrator of the portal."))
    if not person.is_active:
        reasons.append(_("The account is closed."))
    return reasons


def make_reset_token(person: User, asked_by: User) -> str:
    """Return the signed token for the link that resets the person's second factor at the request of `asked_by`.

    The token is valid only while the person's authenticators are unchanged.
    """
    return signing.dumps([person.pk, asked_by.pk, _authenticator_pks(person)], salt=SALT)


def _parse_reset_token(token: str, users: QuerySet[User]) -> tuple[User, User] | None:
    """Return the person and the requesting superuser that a reset token names, looked up in `users`.

    Return None if the token is forged, expired or used, if either account is inactive, or if the requester is not a
    superuser any more.
    """
    try:
        person_pk, asked_by_pk, factors = signing.loads(token, salt=SALT, max_age=LINK_SECONDS)
    except signing.BadSignature:
        return None
    both = users.filter(pk__in=[person_pk, asked_by_pk], is_active=True).order_by("pk")
    people = {user.pk: user for user in both}
    if len(people) < 2 or not people[asked_by_pk].is_superuser or _authenticator_pks(people[person_pk]) != factors:
        return None
    return people[person_pk], people[asked_by_pk]


@moves_url_token_to_cookie
@transaction.atomic
def reset_second_factor_view(request: HttpRequest, token: str) -> HttpResponse:
    """Show the reset request from an emailed link, and delete the user's second factors on POST.

    The reset also ends the user's other sessions and notifies them by email. Only a POST resets anything, because email
    programs open links automatically.
    """
    users = User.objects.all()
    if request.method == "POST":
        users = users.select_for_update()
    people = _parse_reset_token(token, users)
    if people:
        refuse_other_user(people[0], request)
    if people and request.method == "POST":
        person, asked_by = people
        Authenticator.objects.filter(user=person).delete()
        done = gettext_noop("The person confirmed it: two-factor authentication was reset.")
        LogEntry.objects.log_actions(asked_by.pk, [person], CHANGE, done, single_object=True)
        get_adapter().send_notification_mail("mfa/email/second_factor_reset", person)
        messages.success(request, _("Two-factor authentication has been reset. Log in and set it up again."))
        return redirect("account_login")
    context = {"people": people, "open_again": "" if token else OPEN_AGAIN}
    return render(request, "members/reset_second_factor.html", context, status=200 if people else 404)
