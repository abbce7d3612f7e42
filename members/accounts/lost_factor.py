"""Resetting a second factor that somebody has lost takes two: a superuser asks for it at the desk, and the person
confirms it from their mailbox.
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

from cluster_portal.base.requests.emailed_links import OPEN_AGAIN, by_emailed_link, only_for
from members.models import User

SALT = "members.people.lost_factor"
LINK_SECONDS = 72 * 3600


def factors_of(person: User) -> list[int]:
    return sorted(Authenticator.objects.filter(user=person).values_list("pk", flat=True))


def obstacles(person: User, asked_by: User) -> list[str]:
    found = []
    if not factors_of(person):
        found.append(_("This person does not use two-factor authentication."))
    if person == asked_by:
        found.append(_("It takes two people: ask another administrator of the portal."))
    if not person.is_active:
        found.append(_("The account is closed."))
    return found


def token_for(person: User, asked_by: User) -> str:
    """What the link in the email says: it holds for the factors that the person has now."""
    return signing.dumps([person.pk, asked_by.pk, factors_of(person)], salt=SALT)


def read(token: str, users: QuerySet[User]) -> tuple[User, User] | None:
    """The person and the superuser of the link, among `users`; None where it was used, is too old or none of ours."""
    try:
        person_pk, asked_by_pk, factors = signing.loads(token, salt=SALT, max_age=LINK_SECONDS)
    except signing.BadSignature:
        return None
    both = users.filter(pk__in=[person_pk, asked_by_pk], is_active=True).order_by("pk")
    people = {user.pk: user for user in both}
    if len(people) < 2 or not people[asked_by_pk].is_superuser or factors_of(people[person_pk]) != factors:
        return None
    return people[person_pk], people[asked_by_pk]


@by_emailed_link
@transaction.atomic
def reset_second_factor(request: HttpRequest, token: str) -> HttpResponse:
    """The link in the email leads here; only the button resets anything, for mail programs look at links by
    themselves.
    """
    does_it = request.method == "POST"
    people = read(token, User.objects.select_for_update() if does_it else User.objects.all())
    if people:
        only_for(people[0], request)
    if people and does_it:
        person, asked_by = people
        Authenticator.objects.filter(user=person).delete()
        done = gettext_noop("The person confirmed it: two-factor authentication was reset.")
        LogEntry.objects.log_actions(asked_by.pk, [person], CHANGE, done, single_object=True)
        get_adapter().send_notification_mail("mfa/email/second_factor_reset", person)
        messages.success(request, _("Two-factor authentication has been reset. Log in and set it up again."))
        return redirect("account_login")
    context = {"people": people, "open_again": "" if token else OPEN_AGAIN}
    return render(request, "members/reset_second_factor.html", context, status=200 if people else 404)
