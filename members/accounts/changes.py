"""Changes to how a person logs in. Each ends the other sessions, and the address from before is sent a link that stops
it (`AccountAdapter.send_notification_mail`).
"""

from datetime import timedelta
from typing import Any

from allauth.account import app_settings
from allauth.account.adapter import get_adapter
from allauth.account.models import EmailAddress
from allauth.account.signals import email_added
from allauth.account.utils import user_pk_to_url_str
from allauth.mfa.models import Authenticator
from django.conf import settings
from django.core import signing
from django.db import transaction
from django.db.models import ProtectedError, QuerySet
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base.requests.emailed_links import NOT_VALID, OPEN_AGAIN, by_emailed_link, only_for
from cluster_portal.base.requests.sessions import end_sessions
from members.models import AccountChange, User
from members.people.addresses import move_along, people_with

A_MOMENT = timedelta(minutes=1)  # within which a change is recorded after it was made
signer = signing.Signer(salt="members.people.account_changes")


def stop_url(change: AccountChange) -> str:
    return settings.SITE_URL + reverse("stop-change", args=[signer.sign_object(change.pk)])


@receiver(email_added)
def tell_of_another_address(request: HttpRequest, user: User, email_address: EmailAddress, **_context: Any) -> None:
    """allauth tells of every other change itself."""
    get_adapter().send_notification_mail("account/email/email_added", user, {"added_email": email_address.email})


def address_changes_before(change: AccountChange) -> QuerySet[AccountChange]:
    """The changes that took the account from other addresses and can still be stopped, the first of each: those are
    told of what follows as well.
    """
    return (
        change.user.account_changes.filter(
            what=AccountChange.What.EMAIL_CHANGED,
            stopped_at=None,
            changed_at__gt=timezone.now() - AccountChange.STOPPABLE,
        )
        .exclude(old_address=change.old_address)
        .order_by("old_address", "changed_at")
        .distinct("old_address")
    )


class AddressTaken(Exception):
    """The address from before the change is another account's now."""


def stop(change: AccountChange) -> None:
    """Give the account back to the address that it had before, without a password, and undo what was changed since;
    what was removed does not come back. Raises AddressTaken.
    """
    with transaction.atomic():
        user = User.objects.select_for_update().get(pk=change.user_id)
        change.refresh_from_db()
        if not change.can_be_stopped:
            return
        give_back(user, change)
        factors = Authenticator.objects.filter(user=user)
        factors.filter(created_at__gte=change.changed_at - A_MOMENT).delete()
        if not factors.exclude(type=Authenticator.Type.RECOVERY_CODES).exists():
            factors.delete()
        since = user.account_changes.filter(changed_at__gte=change.changed_at, stopped_at=None)
        since.update(stopped_at=timezone.now())
        end_sessions(user)
        key = f"{user_pk_to_url_str(user)}-{app_settings.PASSWORD_RESET_TOKEN_GENERATOR().make_token(user)}"
        context = {"user": user, "password_reset_url": get_adapter().get_reset_password_from_key_url(key)}
        get_adapter().send_mail("members/emails/change_stopped", user.email, context)


def give_back(user: User, change: AccountChange) -> None:
    """Make the old address the account's only one, and let no password open it: whoever changed the account may have
    added another long before.
    """
    address = change.old_address
    # Somebody has signed up with it since. Its owner may even have confirmed that account, by logging in as ever.
    since = User.objects.exclude(pk=user.pk).filter(
        email__iexact=address, date_joined__gte=change.changed_at, is_staff=False
    )
    try:
        since.filter(representations=None).delete()
    except ProtectedError as error:  # there is an application already
        raise AddressTaken from error
    if people_with(address).exclude(pk=user.pk).exists():
        raise AddressTaken
    EmailAddress.objects.filter(user=user).delete()
    EmailAddress.objects.create(user=user, email=address, verified=True, primary=True)
    if user.email != address:
        move_along(user.email, address)
    user.email = address
    user.set_unusable_password()
    user.save(update_fields=["email", "password"])


@by_emailed_link
def stop_change(request: HttpRequest, token: str) -> HttpResponse:
    """The link in the email leads here; only the button stops the change, for mail programs look at links by
    themselves.
    """
    try:
        change = AccountChange.objects.get(pk=signer.unsign_object(token))
    except (signing.BadSignature, AccountChange.DoesNotExist):
        return render(request, "members/stop_change.html", {"why": NOT_VALID if token else OPEN_AGAIN}, status=404)
    # Whoever finds the account gone may have made another one with its address.
    only_for(User.objects.filter(email=change.old_address).first() or change.user, request)
    context = {"change": change}
    if request.method == "POST":
        try:
            stop(change)
        except AddressTaken:
            return render(request, "members/stop_change.html", {**context, "is_taken": True}, status=409)
        return redirect(request.path)
    return render(request, "members/stop_change.html", context)
