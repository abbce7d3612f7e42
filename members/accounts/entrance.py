"""The way in by a code from an email, for who has an account and who has none yet. The page, the email and the time
that they take are the same for both, so that nobody learns who has one; the account is made once the code has come
back.
"""

import time
from typing import Any

from allauth.account.adapter import get_adapter
from allauth.account.internal.decorators import login_stage_required
from allauth.account.internal.flows.login_by_code import LoginCodeVerificationProcess
from allauth.account.models import EmailAddress, Login
from allauth.account.stages import LoginByCodeStage, LoginStageController
from allauth.account.views import ConfirmLoginCodeView, RequestLoginCodeView, login
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.db import IntegrityError, transaction
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import translation
from django.utils.decorators import method_decorator
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache
from django.views.generic import FormView

from cluster_portal.base.database import violated_constraint
from members.models import User

ONE_ACCOUNT_AN_ADDRESS = ("members_user_email_key", "user_email_unique")
ADDRESS = "address"  # in the session: what was entered last, to be corrected


class CodeProcess(LoginCodeVerificationProcess):
    """allauth's, but that every address gets a code."""

    def send_by_email(self, email: str, skip_enumeration_mails: bool = False) -> None:
        code = self.generate_code()
        get_adapter().send_mail("account/email/login_code", email, {"request": self.request, "code": code})

    def resend(self) -> None:
        """A new code has its own ten minutes. allauth counts them, and the time of the whole log-in, from the first."""
        super().resend()
        self.state["at"] = time.time()
        self.stage.login.initiated_at = time.time()
        self.persist()

    def finish(self, redirect_url: str | None) -> HttpResponse:
        self._user = self.user or account_of(self.state["email"])
        return super().finish(redirect_url)


def account_of(address: str) -> User:
    """The account of whoever reads this mailbox: a new one, unless somebody has made one since the code was sent."""
    try:
        with transaction.atomic():
            user = User.objects.create_user(address, language=translation.get_language())
            EmailAddress.objects.create(user=user, email=user.email, verified=True, primary=True)
            return user
    except IntegrityError as error:
        if violated_constraint(error) not in ONE_ACCOUNT_AN_ADDRESS:
            raise
        return User.objects.get(email__iexact=address)


@method_decorator(login_not_required, name="dispatch")
class AddressView(RequestLoginCodeView):
    """The one question before anything else: the email address."""

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Whoever waits for a code may come back and correct the address; allauth would lead them to the code again."""
        if request.user.is_authenticated:
            return redirect(self.get_authenticated_redirect_url())
        return FormView.dispatch(self, request, *args, **kwargs)

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        """The log-in page's button for a code comes here, and Enter, which may follow a password."""
        by_password = request.POST.get("password") and "code" not in request.POST
        return login(request) if by_password else super().post(request, *args, **kwargs)

    def get_form_kwargs(self) -> dict[str, Any]:
        """The log-in page calls the address `login`."""
        typed = self.request.POST.get("login")
        return {**super().get_form_kwargs(), **({} if typed is None else {"data": {"email": typed}})}

    def get_initial(self) -> dict[str, Any]:
        return {"email": self.request.session.get(ADDRESS, "")}

    def form_valid(self, form: Any) -> HttpResponse:
        address = self.request.session[ADDRESS] = form.cleaned_data["email"].lower()
        login = Login(user=form._user, email=address)
        login.state["stages"] = {"current": LoginByCodeStage.key}
        stage = LoginByCodeStage(LoginStageController(self.request, login), self.request, login)
        stage.state.update(CodeProcess.initial_state(user=form._user, email=address), initiated_by_user=True)
        process = CodeProcess(stage=stage)
        process.send()
        process.persist()
        return FormView.form_valid(self, form)


@method_decorator(
    login_stage_required(stage=LoginByCodeStage.key, redirect_urlname="account_request_login_code"), name="dispatch"
)
class CodeView(ConfirmLoginCodeView):
    @method_decorator(never_cache)
    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        self.stage = vars(request)["_login_stage"]
        self._process = CodeProcess(stage=self.stage)
        # Whoever has waited in vain until the code expired may still ask for another.
        if self._action != "resend" and not self._process.abort_if_invalid():
            messages.warning(request, _("The code is no longer valid. Ask for a new one."))
            return redirect(self.passthrough_next_url(reverse("account_request_login_code")))
        return FormView.dispatch(self, request, *args, **kwargs)

    def form_invalid(self, form: Any) -> HttpResponse:
        """After the last try back to the address, and from there on to where one was going."""
        response = super().form_invalid(form)
        if response.status_code == 302:
            return redirect(self.passthrough_next_url(response["Location"]))
        return response
