"""Undoing ("stopping") a change to a user's email addresses, password or second factor.

Each such change ends the user's other sessions, and the previous email address gets a link that undoes it (see
`AccountAdapter.send_notification_mail`).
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

from cluster_portal.base.database import lock_table
from cluster_portal.base.requests.emailed_links import (
    describe_unusable_link,
    moves_url_token_to_cookie,
    refuse_other_user,
)
from cluster_portal.base.requests.sessions import end_sessions
from members.models import AccountChange, Member, User
from members.people.email_addresses import users_with_address
from members.people.moving import move_data_back
from members.privacy import erasure

# A change of an account is recorded just after it is made, so its effects can be slightly older than its record.
RECORDING_DELAY = timedelta(minutes=1)
signer = signing.Signer(salt="members.people.account_changes")


def undo_change_url(change: AccountChange) -> str:
    return settings.SITE_URL + reverse("stop-change", args=[signer.sign_object(change.pk)])


@receiver(email_added)
def notify_of_added_address(request: HttpRequest, user: User, email_address: EmailAddress, **_context: Any) -> None:
    """Email the user that an address was added to their account, with a link that undoes the change.

    This also ends their other sessions. allauth itself reports every other change of credentials.
    """
    get_adapter().send_notification_mail("account/email/email_added", user, {"added_email": email_address.email})


def earlier_undoable_email_changes(change: AccountChange) -> QuerySet[AccountChange]:
    """Return the same user's recent changes of email address that can still be undone.

    They are used to notify the account's previous email addresses of `change` too. Each previous address occurs once,
    with its earliest change. The address that is already notified, `change.old_address`, is left out.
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
    """The email address from before the change belongs to another account."""


def lock_account_for_move(user: User) -> User:
    """Take the locks of an erasure in its order, ending with the members and the account, and return it reloaded."""
    for hook in erasure.HOOKS:
        hook.lock(user)
    lock_table(Member)
    return User.objects.select_for_update().get(pk=user.pk)


def _undo_account_change(change: AccountChange) -> None:
    """Undo a change of an account's credentials and all later ones, to recover the account from an attacker.

    The account gets its old email address back, and loses its password and the second factors that were added since.
    Second factors and addresses that were removed are not restored. All sessions are ended, and the user is emailed a
    link for choosing a new password.

    Nothing happens if the change is too old or already undone. Raises AddressTaken if another account uses the old
    email address.
    """
    with transaction.atomic():
        user = lock_account_for_move(change.user)
        change.refresh_from_db()
        if not change.can_be_stopped:
            return
        _restore_previous_email(user, change)
        factors = Authenticator.objects.filter(user=user)
        factors.filter(created_at__gte=change.changed_at - RECORDING_DELAY).delete()
        if not factors.exclude(type=Authenticator.Type.RECOVERY_CODES).exists():
            factors.delete()
        since = user.account_changes.filter(changed_at__gte=change.changed_at, stopped_at=None)
        since.update(stopped_at=timezone.now(), move_record=None)
        end_sessions(user)
        key = f"{user_pk_to_url_str(user)}-{app_settings.PASSWORD_RESET_TOKEN_GENERATOR().make_token(user)}"
        context = {"user": user, "password_reset_url": get_adapter().get_reset_password_from_key_url(key)}
        get_adapter().send_mail("members/emails/change_stopped", user.email, context)


def _restore_previous_email(user: User, change: AccountChange) -> None:
    """Make the address from before the change the account's only email address, and remove the password.

    All other addresses are deleted, because an attacker may have added one long before. What followed the account to
    another address moves back.

    If an unused account was created with the old address since the change, that account is deleted. Raises AddressTaken
    if the address belongs to any other account.
    """
    address = change.old_address
    # Someone may have signed up with the address since. Its owner may even have verified that new account, by logging
    # in as usual. Delete such an account unless it is in use.
    since = User.objects.exclude(pk=user.pk).filter(
        email__iexact=address, date_joined__gte=change.changed_at, is_staff=False
    )
    try:
        since.filter(representations=None).delete()
    except ProtectedError as error:
        # Other rows, such as an application, already refer to the new account.
        raise AddressTaken from error
    if users_with_address(address).exclude(pk=user.pk).exists():
        raise AddressTaken
    EmailAddress.objects.filter(user=user).delete()
    EmailAddress.objects.create(user=user, email=address, verified=True, primary=True)
    move_data_back(user, change)
    user.email = address
    user.set_unusable_password()
    user.save(update_fields=["email", "password"])


@moves_url_token_to_cookie
def undo_change_view(request: HttpRequest, token: str) -> HttpResponse:
    """Show the change of credentials that an emailed "undo" link names, and undo it on POST.

    Only a POST undoes it, because email programs open links automatically.
    """
    try:
        change = AccountChange.objects.get(pk=signer.unsign_object(token))
    except signing.BadSignature, AccountChange.DoesNotExist:
        why = describe_unusable_link(request, token)
        return render(request, "members/stop_change.html", {"why": why}, status=404)
    # An owner who lost the account may have created a new one with the old address, and be logged in to that.
    refuse_other_user(User.objects.filter(email=change.old_address).first() or change.user, request)
    context = {"change": change}
    if request.method == "POST":
        try:
            _undo_account_change(change)
        except AddressTaken:
            return render(request, "members/stop_change.html", {**context, "is_taken": True}, status=409)
        return redirect(request.path)
    return render(request, "members/stop_change.html", context)
