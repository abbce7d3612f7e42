"""How allauth behaves here: its emails go through the outbox, its addresses are lower-case, and a log-in leads to one's
work.
"""

import time
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from allauth.account import app_settings
from allauth.account.adapter import DefaultAccountAdapter
from allauth.account.authentication import get_authentication_records
from allauth.account.models import EmailAddress
from allauth.account.signals import email_changed
from allauth.core.exceptions import ReauthenticationRequired
from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.db import transaction
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.urls import reverse, translate_url
from django.utils import translation
from django.utils.crypto import get_random_string
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.requests.rate_limits import may_write_to
from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.base.text.cleaning import clean_address
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.accounts import attempts
from members.accounts.changes import address_changes_before, stop_url
from members.accounts.log_ins import record, steps
from members.accounts.one_time_link import came_by_link
from members.models import AccountChange, LogIn, User
from members.people.addresses import move_along
from members.permissions import Roles

# The page of whoever has a role, of several the first (see `contents.py`)
PAGE_AFTER_LOG_IN: dict[str, str] = {}
# What anybody can have us write to anybody, by entering the address: in the form of a sign-up, of a log-in, of one's
# own account
TO_STRANGERS = {f"account/email/{name}" for name in ("email_confirmation", "unknown_account")}
# What the owner of an account asks for; but the address of an account may be a stranger's until it is confirmed.
TO_OWNERS = {f"account/email/{name}" for name in ("login_code", "password_reset_key")}


class AccountAdapter(DefaultAccountAdapter):
    def send_mail(self, template_prefix: str, email: str, context: dict[str, Any]) -> None:
        """Queue the email in the language of its account, or of the page where there is none."""
        # An owner's is counted as well: the answer must not take longer where there is no account.
        if template_prefix in TO_STRANGERS | TO_OWNERS and not may_write_to(email, self.request):
            is_owners = template_prefix in TO_OWNERS and EmailAddress.objects.is_verified(email)
            if not is_owners:
                return
        user = context.get("user") or User.objects.filter(email__iexact=email).first()
        language = user.language if user else translation.get_language()
        links = {  # allauth takes the site from the request, which may name another than people use
            name: settings.SITE_URL + urlunsplit(urlsplit(translate_url(url, language))._replace(scheme="", netloc=""))
            for name, url in context.items()
            if name.endswith("_url") and url
        }
        queue_mails(
            # Every asking is an occasion of its own.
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
        """Record a change to how a person logs in, end the other sessions, and tell the address that the account had
        until then, in the person's language, with a link that stops the change. Whoever takes an account takes several
        steps: the address from before them is told of each.
        """
        if email and (context or {}).get("to_email") == email:
            return  # the primary address was made the primary one once more: nothing has changed
        with transaction.atomic():
            change = AccountChange.objects.create(
                user=user, what=template_prefix.rpartition("/")[2], old_address=email or user.email
            )
            end_sessions(user, keep=self.request.session.session_key or "")
            for stopped in (change, *address_changes_before(change)):
                link = {"stop_url": stop_url(stopped), "stoppable_until": stopped.stoppable_until}
                about = {**(context or {}), "user": user, **link}
                super().send_notification_mail(template_prefix, user, about, stopped.old_address)

    def get_reauthentication_methods(self, user: User | AnonymousUser) -> list[dict]:
        """By the second factor where there is one, a passkey first; else by the password; else by a new log-in with a
        code.
        """
        methods = super().get_reauthentication_methods(user)
        by_factor = [method for method in methods if method["id"] != "reauthenticate"]
        by_factor.sort(key=lambda method: "webauthn" not in method["id"])
        again = {"id": "log_in_again", "description": _("Log in with a code"), "url": reverse("log-in-again")}
        return by_factor or methods or ([again] if user.is_authenticated else [])

    def is_reauthentication_required(self, *, app: str, **kwargs: Any) -> bool:
        """allauth never asks who has neither a password nor a second factor: they log in by a code again. Whoever came
        by a link from the server may get no email.
        """
        user = self.request.user
        records = get_authentication_records(self.request, user)
        if records and time.time() - records[-1]["at"] < app_settings.REAUTHENTICATION_TIMEOUT:
            return False
        if not super().get_reauthentication_methods(user):
            if came_by_link(self.request, user):
                return False
            raise ReauthenticationRequired
        return super().is_reauthentication_required(app=app, **kwargs)

    def clean_email(self, email: str) -> str:
        return clean_address(super().clean_email(email)).lower()

    def pre_authenticate(self, request: HttpRequest, **credentials: Any) -> None:
        """Our limits instead of allauth's, by which strangers could shut the owner out."""
        attempts.count_try(request, LogIn.Means.PASSWORD, credentials.get("email", ""))

    def authenticate(self, request: HttpRequest, **credentials: Any) -> User | None:
        user = super().authenticate(request, **credentials)
        if user:
            attempts.forgive(request, user, [LogIn.Means.PASSWORD])
        return user

    def authentication_failed(self, request: HttpRequest, **credentials: Any) -> None:
        address = credentials.get("email", "")
        record(request, attempts.owner(address), LogIn.Means.PASSWORD, LogIn.Refusal.WRONG, address=address)

    def respond_email_verification_sent(self, request: HttpRequest, user: User | None) -> HttpResponseBase:
        if user:
            record(request, user, steps(request, user)[0], LogIn.Refusal.UNCONFIRMED)
        return super().respond_email_verification_sent(request, user)

    def pre_login(self, request: HttpRequest, user: User, **kwargs: Any) -> HttpResponse | None:
        """A demo account's password is published: should a demo's data be there without DEMO, it opens nothing."""
        if user.is_active and (settings.DEMO or not user.is_demo):
            return super().pre_login(request, user, **kwargs)
        record(request, user, steps(request, user)[0], LogIn.Refusal.CLOSED)
        return super().pre_login(request, user, **kwargs) or self.respond_user_inactive(request, user)

    def get_email_verification_redirect_url(self, email_address: EmailAddress) -> str:
        """To one's addresses, where the new one can be made the primary."""
        if self.request.user.is_authenticated:
            return reverse("account_email")
        return super().get_email_verification_redirect_url(email_address)

    def get_login_redirect_url(self, request: HttpRequest) -> str:
        """To the desk, the ballots, one's organisation or one's applications: the person's work."""
        roles = Roles(request.user)
        return reverse(
            next(
                (page for role, page in PAGE_AFTER_LOG_IN.items() if getattr(roles, role)), settings.LOGIN_REDIRECT_URL
            )
        )


@receiver(email_changed)
def keep_what_the_address_had(
    from_email_address: EmailAddress, to_email_address: EmailAddress, **_context: Any
) -> None:
    """Whoever changes the address keeps what they chose to get, and their places at events."""
    move_along(from_email_address.email, to_email_address.email)
