"""Account pages: personal details, the list of log-ins, email addresses and logging in again."""

from collections import Counter
from typing import Any

from allauth.account.models import EmailConfirmationHMAC
from allauth.account.utils import get_next_redirect_url, has_verified_email
from allauth.account.views import ConfirmEmailView, EmailView
from allauth.mfa.models import Authenticator
from allauth.usersessions.models import UserSession
from django.contrib import messages
from django.contrib.auth import REDIRECT_FIELD_NAME, logout
from django.contrib.auth.views import redirect_to_login
from django.contrib.sessions.models import Session
from django.core.paginator import Paginator
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.requests.emailed_links import OPEN_AGAIN, moves_url_token_to_cookie, refuse_other_user
from cluster_portal.base.requests.sessions import end_sessions
from members.accounts.log_ins import describe_user_agent
from members.accounts.undoing_changes import lock_account_for_move
from members.contacts.forms import DetailsAndListingForm
from members.models import User
from members.people.moving import has_moved_recently, organisations_at
from members.permissions import logged_in_user_or_403
from members.privacy.erasure import pending_erasure_request

LOG_INS_A_PAGE = 25


@transaction.atomic
def my_details(request: HttpRequest) -> HttpResponse:
    """Let the user edit their own details. allauth's pages change the email address and password."""
    user = logged_in_user_or_403(request)
    if request.method == "POST":
        user = get_object_or_404(User.objects.select_for_update(), pk=user.pk, is_active=True)
    form = DetailsAndListingForm(request.POST if request.method == "POST" else None, instance=user)
    if form.is_valid():
        form.save()
        messages.success(request, _("Your details have been saved."))
        return redirect("my-details")
    factors = Counter(Authenticator.objects.filter(user=user).values_list("type", flat=True))
    context = {
        "form": form,
        "asked": pending_erasure_request(user),
        "passkeys": factors[Authenticator.Type.WEBAUTHN],
        "has_app": Authenticator.Type.TOTP in factors,
        "sessions": len(_active_sessions_of(user)),
    }
    return render(request, "members/my_details.html", context)


def _active_sessions_of(user: User) -> list[UserSession]:
    """Return the user's unexpired sessions, newest first.

    This avoids allauth's `purge_and_list`, which would end the sessions that were signed with a previous SECRET_KEY.
    """
    alive = Session.objects.filter(expire_date__gt=timezone.now()).values("session_key")
    return list(UserSession.objects.filter(user=user, session_key__in=alive).order_by("-created_at"))


class ConfirmAddressView(ConfirmEmailView):
    """allauth's email verification page, changed so that it never logs anyone out.

    An additional address can be verified only while logged in to its account. Otherwise a stranger could add the
    reader's address to their own account, and after one click the reader's log-ins would lead into that account.
    """

    def get_object(self, queryset: QuerySet | None = None) -> EmailConfirmationHMAC:
        """Return the link's email confirmation. Raise LinkForAnotherUser if a different user is logged in."""
        confirmation = super().get_object(queryset)
        refuse_other_user(confirmation.email_address.user, self.request)
        return confirmation

    def post(self, *args: Any, **kwargs: Any) -> HttpResponse:
        """Verify the email address of the emailed link.

        If its account already has a verified address and the user is not logged in, redirect to the log-in page
        instead.
        """
        user = self.get_object().email_address.user
        if self.request.user == user or not has_verified_email(user):
            return super().post(*args, **kwargs)
        return redirect_to_login(self.request.path)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add `open_again` to the context: advice to open the emailed link again if its token is missing, or ""."""
        return {**super().get_context_data(**kwargs), "open_again": "" if self.kwargs["key"] else OPEN_AGAIN}


@moves_url_token_to_cookie
def confirm_email_view(request: HttpRequest, token: str) -> HttpResponseBase:
    return ConfirmAddressView.as_view()(request, key=token)


def sessions_and_log_ins_view(request: HttpRequest) -> HttpResponse:
    user = logged_in_user_or_403(request)
    if request.method == "POST":
        end_sessions(user, keep=request.session.session_key or "")
        messages.success(request, _("You are logged out everywhere else."))
        return redirect("log-ins")
    sessions = _active_sessions_of(user)
    for session in sessions:
        session.browser = describe_user_agent(session.user_agent)
    page = Paginator(user.log_ins.all(), LOG_INS_A_PAGE).get_page(request.GET.get("page"))
    is_elsewhere = not all(session.is_current() for session in sessions)
    context = {"sessions": sessions, "is_elsewhere": is_elsewhere, "page_obj": page}
    return render(request, "members/log_ins.html", context)


def log_in_again(request: HttpRequest) -> HttpResponse:
    """Explain that the user must log in again. On POST, log them out and redirect to the log-in by emailed code.

    This is how a user with neither a password nor a second factor confirms their identity.
    """
    after = get_next_redirect_url(request) or reverse("account_email")
    if request.method == "POST":
        logout(request)
        return redirect_to_login(after, reverse("account_request_login_code"))
    return render(request, "members/log_in_again.html", {"after": after, "field": REDIRECT_FIELD_NAME})


class EmailAddressesView(EmailView):
    def asks_who_reads(self) -> bool:
        """Return whether the page asks if colleagues still read the present address."""
        user = logged_in_user_or_403(self.request)
        return bool(organisations_at(user, user.email)) and not has_moved_recently(user)

    def post(self, request: HttpRequest, *args: object, **kwargs: object) -> HttpResponse:
        """Change the primary address, move its data and record that in one transaction, for which an undo waits."""
        if "action_primary" not in request.POST:
            return super().post(request, *args, **kwargs)
        try:
            with transaction.atomic():
                lock_account_for_move(logged_in_user_or_403(request))
                return super().post(request, *args, **kwargs)
        except Exception:
            # allauth has already queued its message of success. Reading the messages discards them.
            list(messages.get_messages(request))
            raise
