"""The portal's allauth adapter.

It sends allauth's emails through the outbox, stores email addresses in lower case, applies our rate limits, and chooses
the page after a log-in.
"""

import time
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from allauth.account import app_settings
from allauth.account.adapter import DefaultAccountAdapter
from allauth.account.authentication import get_authentication_records
from allauth.account.models import EmailAddress
from allauth.core.exceptions import ReauthenticationRequired
from allauth.core.internal.httpkit import clean_client_ip
from django.conf import settings
from django.contrib import messages
from django.contrib.auth.models import AnonymousUser
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.urls import reverse, translate_url
from django.utils import translation
from django.utils.crypto import get_random_string
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.requests.proxies import read_client_ip
from cluster_portal.base.requests.rate_limits import count_email_and_check_limits
from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.base.text.cleaning import clean_email_address
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.accounts import attempts
from members.accounts.log_ins import authentication_methods_used, record_log_in_attempt
from members.accounts.one_time_link import has_logged_in_by_link
from members.accounts.undoing_changes import earlier_undoable_email_changes, undo_change_url
from members.models import AccountChange, LogIn, User
from members.people.moving import move_data_to_new_address, organisations_at
from members.people.represented import members_represented_by
from members.permissions import logged_in_user_or_403

# Maps the URL name of a page to the test of whether a user's log-in leads there. The first test that the user passes
# wins. `contents.py` fills this.
PAGE_AFTER_LOG_IN: dict[str, Callable[[User], bool]] = {}
# Emails that anyone can trigger for any address, by entering it in the sign-up form, the log-in form or their own
# account settings.
TO_STRANGERS = {f"account/email/{name}" for name in ("email_confirmation", "unknown_account")}
# Emails that the owner of an account asks for. An account's address may still be a stranger's until it is verified.
TO_OWNERS = {f"account/email/{name}" for name in ("login_code", "password_reset_key")}


class AccountAdapter(DefaultAccountAdapter):
    def get_client_ip(self, request: HttpRequest) -> str:
        """Replace allauth's method, which fails if X-Forwarded-For has fewer entries than there are trusted proxies."""
        if address := clean_client_ip(read_client_ip(request.META)):
            return address
        raise PermissionDenied("The client has no valid IP address.")

    def send_mail(self, template_prefix: str, email: str, context: dict[str, Any]) -> None:
        """Queue the email in the recipient's language, or in the active language if they have no account.

        Emails that strangers can trigger are rate-limited, and are silently dropped over the limit.
        """
        # Emails to a verified owner ignore the limit but are still counted, so that the response time does not reveal
        # whether an account exists.
        if template_prefix in TO_STRANGERS | TO_OWNERS and not count_email_and_check_limits(email, self.request):
            is_for_verified_owner = template_prefix in TO_OWNERS and EmailAddress.objects.is_verified(email)
            if not is_for_verified_owner:
                return
        user = context.get("user") or User.objects.filter(email__iexact=email).first()
        if user:
            language = user.language
        else:
            language = translation.get_language()
        links = {
            name: _rebase_on_site_url(translate_url(url, language))
            for name, url in context.items()
            if name.endswith("_url") and url
        }
        queue_mails(
            # The key is random, so that the outbox never treats a repeated request as a duplicate.
            key=f"{template_prefix}:{get_random_string(22)}",
            recipients=[Recipient(email, language)],
            template=template_prefix,
            context={**context, "email": email, **links},
            topic="account",
            confidential=True,
        )

    def send_notification_mail(
        self, template_prefix: str, user: User, context: dict[str, Any] | None = None, email: str | None = None
    ) -> None:
        """Record a change of the user's credentials, end their other sessions, and email a link that undoes it.

        The email goes to the address that the account had before the change. If the account's address was changed
        recently, its earlier addresses get the email too, so that the real owner learns of every step of a takeover.
        """
        old_address = email or user.email
        new_address = (context or {}).get("to_email")
        # allauth also calls this when the primary address is made primary again, which changes nothing.
        if new_address == old_address:
            return
        with transaction.atomic():
            move_record = None
            if new_address:
                _warn_of_shared_mailbox(self.request, user, new_address)
                is_shared = {"yes": True, "no": False}.get(self.request.POST.get("is_shared", ""))
                # The data moves here, and not on allauth's signal, so that it never moves without its record.
                move_record = move_data_to_new_address(user, old_address, new_address, is_shared=is_shared)
                # Whoever reads the old mailbox could otherwise log in to this account with an emailed code.
                EmailAddress.objects.filter(user=user, email=old_address).delete()
                _warn_of_access_left_behind(self.request, old_address, new_address)
            change = AccountChange.objects.create(
                user=user, what=template_prefix.rpartition("/")[2], old_address=old_address, move_record=move_record
            )
            end_sessions(user, keep=self.request.session.session_key or "")
            for undoable in (change, *earlier_undoable_email_changes(change)):
                mail_context = {
                    **(context or {}),
                    "user": user,
                    "stop_url": undo_change_url(undoable),
                    "stoppable_until": undoable.stoppable_until,
                }
                super().send_notification_mail(template_prefix, user, mail_context, undoable.old_address)

    def get_reauthentication_methods(self, user: User | AnonymousUser) -> list[dict]:
        """Return the ways in which the user may confirm their identity before a sensitive change.

        A user with a second factor must use it, and passkeys come first. Other users enter their password. A user with
        neither logs in again with an emailed code.
        """
        methods = super().get_reauthentication_methods(user)
        by_factor = [method for method in methods if method["id"] != "reauthenticate"]
        by_factor.sort(key=lambda method: "webauthn" not in method["id"])
        if by_factor:
            return by_factor
        if methods:
            return methods
        if user.is_authenticated:
            return [{"id": "log_in_again", "description": _("Log in with a code"), "url": reverse("log-in-again")}]
        return []

    def is_reauthentication_required(self, *, app: str, **kwargs: Any) -> bool:
        """Return whether the user must confirm their identity, because their last authentication is not recent.

        If a user with neither a password nor a second factor must, this raises ReauthenticationRequired instead, so
        that they log in again with an emailed code. Such a user is exempt after logging in by a one-time link, because
        email may not reach them.
        """
        user = self.request.user
        records = get_authentication_records(self.request, user)
        if records and time.time() - records[-1]["at"] < app_settings.REAUTHENTICATION_TIMEOUT:
            return False
        if not super().get_reauthentication_methods(user):
            if has_logged_in_by_link(self.request, user):
                return False
            raise ReauthenticationRequired
        return super().is_reauthentication_required(app=app, **kwargs)

    def clean_email(self, email: str) -> str:
        """Return the email address in lower case, with its domain normalised to one spelling."""
        return clean_email_address(super().clean_email(email)).lower()

    def pre_authenticate(self, request: HttpRequest, **credentials: Any) -> None:
        """Count a password attempt, and raise ValidationError if it is over the portal's rate limits.

        These limits replace allauth's, with which strangers could lock the owner of an account out.
        """
        attempts.count_attempt_or_refuse(request, LogIn.Means.PASSWORD, credentials.get("email", ""))

    def authenticate(self, request: HttpRequest, **credentials: Any) -> User | None:
        """Return the user if the password is correct, or else None. Success resets their count of password attempts."""
        user = super().authenticate(request, **credentials)
        if user:
            attempts.reset_attempt_counters(request, user, [LogIn.Means.PASSWORD])
        return user

    def authentication_failed(self, request: HttpRequest, **credentials: Any) -> None:
        address = credentials.get("email", "")
        record_log_in_attempt(
            request, attempts.find_user_by_email(address), LogIn.Means.PASSWORD, LogIn.Refusal.WRONG, address=address
        )

    def respond_email_verification_sent(self, request: HttpRequest, user: User | None) -> HttpResponseBase:
        """Record that a log-in was refused because the email address is not verified, then respond as allauth does."""
        if user:
            record_log_in_attempt(
                request, user, authentication_methods_used(request, user)[0], LogIn.Refusal.UNCONFIRMED
            )
        return super().respond_email_verification_sent(request, user)

    def pre_login(self, request: HttpRequest, user: User, **kwargs: Any) -> HttpResponse | None:
        """Refuse and record the log-in of an inactive account, or of a demo account outside demo mode.

        Return the response that refuses the log-in, or None to let it proceed. Demo accounts are refused because their
        passwords are published.
        """
        if user.is_active and (settings.DEMO or not user.is_demo):
            return super().pre_login(request, user, **kwargs)
        record_log_in_attempt(request, user, authentication_methods_used(request, user)[0], LogIn.Refusal.CLOSED)
        return super().pre_login(request, user, **kwargs) or self.respond_user_inactive(request, user)

    def get_email_verification_redirect_url(self, email_address: EmailAddress) -> str:
        """Return the URL to open after an email address is verified.

        A logged-in user goes to their list of email addresses, where they can make the new one primary.
        """
        if self.request.user.is_authenticated:
            return reverse("account_email")
        return super().get_email_verification_redirect_url(email_address)

    def get_login_redirect_url(self, request: HttpRequest) -> str:
        """Return the URL path of the page to open after a log-in, unless the request names one in `next`.

        It is the first page in PAGE_AFTER_LOG_IN that is for the user, or else LOGIN_REDIRECT_URL.
        """
        for url_name, is_for in PAGE_AFTER_LOG_IN.items():
            if is_for(logged_in_user_or_403(request)):
                return reverse(url_name)
        return reverse(settings.LOGIN_REDIRECT_URL)


def _rebase_on_site_url(url: str) -> str:
    """Replace the URL's scheme and host with SITE_URL.

    allauth takes them from the request, whose host name may not be the one that people use.
    """
    parts = urlsplit(url)
    return settings.SITE_URL + urlunsplit(("", "", parts.path, parts.query, parts.fragment))


def _warn_of_shared_mailbox(request: HttpRequest, user: User, address: str) -> None:
    if organisations_at(user, address):
        message = _(
            "%(email)s is an organisation’s address, which other people may read. They would also get your log-in"
            " codes and links. Your subscription settings were not moved there, so check which emails you get."
        )
        messages.warning(request, message % {"email": address})


def _warn_of_access_left_behind(request: HttpRequest, old: str, new: str) -> None:
    message = _(
        "“%(member)s” still has the contact address %(email)s. Ask the coordinator to change it. Until then, your new"
        " address gets neither this member’s emails nor its access."
    )
    kept = members_represented_by(new).values("pk")
    left_behind = members_represented_by(old).exclude(pk__in=kept)
    for member in left_behind:
        messages.warning(request, message % {"member": member, "email": old})
