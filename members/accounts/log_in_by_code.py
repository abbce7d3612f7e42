"""Logging in or signing up with a code sent by email.

The page, the email and the response time are the same whether or not the address has an account, so nobody can find out
which addresses have one. A new account is created only after the correct code is entered.
"""

import time
from contextlib import ExitStack
from typing import Any, Self

from allauth.account.adapter import get_adapter
from allauth.account.forms import ConfirmLoginCodeForm, RequestLoginCodeForm
from allauth.account.internal.flows.login_by_code import LoginCodeVerificationProcess
from allauth.account.internal.stagekit import clear_login, stash_login
from allauth.account.models import EmailAddress, Login
from allauth.account.stages import LoginByCodeStage, LoginStage, LoginStageController
from allauth.account.utils import get_login_redirect_url
from allauth.account.views import ConfirmLoginCodeView, LoginView, RequestLoginCodeView, login
from allauth.core.exceptions import ImmediateHttpResponse
from django.conf import settings
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.db import IntegrityError, transaction
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.decorators import method_decorator
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache
from django.views.generic import FormView

from cluster_portal.base.database import violated_constraint
from members.models import User
from members.people.languages import language_for_signing_up

UNIQUE_EMAIL_CONSTRAINTS = ("members_user_email_key", "user_email_unique")
# The session key of the email address that was entered last, so that the user can go back and correct it.
ADDRESS = "address"


class CodeProcess(LoginCodeVerificationProcess):
    """allauth's log-in by code, changed so that an email address without an account gets a code too."""

    def send_by_email(self, email: str, skip_enumeration_mails: bool = False) -> None:
        """Email a new log-in code to the address, whether or not it has an account."""
        code = self.generate_code()
        get_adapter().send_mail("account/email/login_code", email, {"request": self.request, "code": code})

    def __init__(self, stage: LoginStage) -> None:
        super().__init__(stage)
        # allauth forgets its counts of wrong and resent codes after this time. They must outlast the log-in, which
        # each new code prolongs.
        self.timeout = 3600

    @classmethod
    def _load(cls, stage: LoginStage | None) -> Self | None:
        return cls(stage=stage) if stage else None

    def is_valid(self) -> bool:
        """Let a user whose code has expired, perhaps because it never arrived, still ask for another."""
        # Once the quota is spent, allauth takes the same request for an attempt to enter the code.
        asks_for_another = self.request.POST.get("action") == "resend" and self.can_resend
        is_fresh = time.time() - self.state["at"] <= settings.ACCOUNT_LOGIN_BY_CODE_TIMEOUT
        return super().is_valid() and (is_fresh or asks_for_another)

    def resend(self) -> None:
        """Email a new log-in code, and restart both the code's ten minutes of validity and the log-in's time limit.

        allauth would go on counting both from the first code.
        """
        super().resend()
        self.state["at"] = time.time()
        self.stage.login.initiated_at = time.time()
        self.persist()
        messages.success(self.request, _("We have sent a new code. The earlier one no longer works."))

    def finish(self, redirect_url: str | None) -> HttpResponse:
        """Log the user in, after creating an account if the email address has none."""
        self._user = self.user or get_or_create_verified_user(self.state["email"])
        return super().finish(redirect_url)


def get_or_create_verified_user(address: str) -> User:
    """Create and return an account with this email address, which counts as verified.

    If an account with the address exists, for example one created since the code was sent, return that instead.
    """
    try:
        with transaction.atomic():
            user = User.objects.create_user(address, language=language_for_signing_up(address))
            EmailAddress.objects.create(user=user, email=user.email, verified=True, primary=True)
            return user
    except IntegrityError as error:
        if violated_constraint(error) not in UNIQUE_EMAIL_CONSTRAINTS:
            raise
        return User.objects.get(email__iexact=address)


class LogInView(LoginView):
    """allauth's log-in page, which keeps the `next` URL when it leads on to a code that is already awaited."""

    def _redirect_to_pending_stage(self, request: HttpRequest, stage: LoginStage) -> HttpResponse:
        # The page of the second factor reads the URL from the session, and that of the emailed code from its own URL.
        stage.login.redirect_url = self.get_next_url() or stage.login.redirect_url
        stash_login(request, stage.login)
        return redirect(self.passthrough_next_url(super()._redirect_to_pending_stage(request, stage).url))


@method_decorator(login_not_required, name="dispatch")
class AddressView(RequestLoginCodeView):
    """The first page of a log-in by code, which asks for the email address."""

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Redirect a logged-in user away, and let everyone else enter an email address for a log-in code.

        Unlike allauth, this also shows the form to a user who is already waiting for a code, so that they can correct
        the address.
        """
        if request.user.is_authenticated:
            return redirect(self.get_authenticated_redirect_url())
        return FormView.dispatch(self, request, *args, **kwargs)

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        """Handle a request for an emailed log-in code, or log in by password if a password was submitted.

        The log-in page posts here when the user presses Enter, even if they have typed a password.
        """
        if request.POST.get("password") and "code" not in request.POST:
            return login(request)
        return super().post(request, *args, **kwargs)

    def get_form_kwargs(self) -> dict[str, Any]:
        """Return the form's arguments. An address posted in the log-in page's `login` field is passed as `email`."""
        kwargs = super().get_form_kwargs()
        address = self.request.POST.get("login")
        if address is not None:
            kwargs["data"] = {"email": address}
        return kwargs

    def get_initial(self) -> dict[str, Any]:
        """Prefill the form with the email address that was last entered in this session."""
        return {"email": self.request.session.get(ADDRESS, "")}

    def form_valid(self, form: RequestLoginCodeForm) -> HttpResponse:
        """Email a log-in code to the entered address, and redirect to the page that asks for the code.

        The address and the pending log-in are stored in the session.
        """
        address = form.cleaned_data["email"].lower()
        self.request.session[ADDRESS] = address
        login = Login(user=form._user, email=address)
        login.state["stages"] = {"current": LoginByCodeStage.key}
        stage = LoginByCodeStage(LoginStageController(self.request, login), self.request, login)
        stage.state.update(CodeProcess.initial_state(user=form._user, email=address), initiated_by_user=True)
        process = CodeProcess(stage=stage)
        process.send()
        process.persist()
        return FormView.form_valid(self, form)


@method_decorator(login_not_required, name="dispatch")
class CodeView(ConfirmLoginCodeView):
    """The second page of a log-in by code, on which the user enters the code or asks for a new one."""

    @method_decorator(never_cache)
    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Load the pending log-in by emailed code, and handle the request.

        If the code or the whole log-in has expired, say so on the page that asks for the email address, and keep the
        `next` URL. allauth's `login_stage_required` would do neither.
        """
        if request.user.is_authenticated:
            return redirect(get_login_redirect_url(request))
        self.stage = LoginStageController.enter(request, LoginByCodeStage.key)
        with ExitStack() as stack:
            try:
                self._process = stack.enter_context(CodeProcess.resume(self.stage))
            except ImmediateHttpResponse:
                # A killed web process has left this code locked, and the lock outlasts the log-in.
                clear_login(request)
                self._process = None
            if self._process:
                return FormView.dispatch(self, request, *args, **kwargs)
        messages.warning(request, _("The code is no longer valid. Ask for a new one."))
        return redirect(self.passthrough_next_url(reverse("account_request_login_code")))

    def form_invalid(self, form: ConfirmLoginCodeForm) -> HttpResponse:
        """Show the form again after a wrong code. After the last allowed attempt, redirect and keep the `next` URL."""
        response = super().form_invalid(form)
        if response.status_code == 302:
            return redirect(self.passthrough_next_url(response["Location"]))
        return response
