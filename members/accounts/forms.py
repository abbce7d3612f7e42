"""allauth's forms with more specific error messages. The settings ACCOUNT_FORMS and MFA_FORMS name them."""

from typing import Any, cast

from allauth.account import forms as account
from allauth.core import context
from allauth.mfa.base import forms as mfa
from allauth.mfa.models import Authenticator
from allauth.mfa.totp import forms as totp
from allauth.mfa.webauthn import forms as webauthn
from django import forms
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import AtMost, Prompts
from cluster_portal.base.requests.sessions import ENDS_WITH_BROWSER
from members.accounts.attempts import count_attempt_or_refuse
from members.models import LogIn
from members.people.email_addresses import delete_unverified_address

EMAIL = _("Enter your email address, for example, vardas@example.org.")
NO_PASSKEY = _("The passkey was not accepted. Try again, or choose another way.")


class AccountPrompts(Prompts):
    """A mixin that gives allauth's forms our error messages and a button that shows the password."""

    prompts = {
        "email": EMAIL,
        "login": EMAIL,
        "password": _("Enter your password."),
        "oldpassword": _("Enter your current password."),
        "password1": _("Enter a new password."),
        "code": _("Enter the code."),
        "name": _("Enter a name for the passkey."),
        "credential": NO_PASSKEY,
    }

    def prompt_fields(self) -> None:
        """Give the form's fields the portal's error messages, and give password fields a "show" button.

        The field that repeats a new password is removed, because the user can check the password by showing it.
        """
        self.fields.pop("password2", None)
        super().prompt_fields()
        if "email" in self.fields:
            # allauth accepts 320 characters, which is more than an account or the outbox can store.
            self.fields["email"].validators.append(AtMost(254))
        for field in self.fields.values():
            if isinstance(field.widget, forms.PasswordInput):
                field.widget.attrs.update({"data-show": _("Show the password"), "data-hide": _("Hide the password")})


class PasskeyFormMixin(AccountPrompts):
    """A mixin for forms that authenticate with a passkey."""

    def clean_credential(self) -> Authenticator:
        """Return the authenticator of the submitted passkey, or raise ValidationError if it is not accepted.

        allauth's "incorrect code" message is replaced, because a passkey has no code.
        """
        form = cast(webauthn.AuthenticateWebAuthnForm, super())
        try:
            return form.clean_credential()
        except forms.ValidationError as error:
            if error.code == "incorrect_code":
                raise forms.ValidationError(NO_PASSKEY) from error
            raise


class LoginForm(AccountPrompts, account.LoginForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # "webauthn" makes browsers offer passkeys in this field too.
        self.fields["login"].widget.attrs["autocomplete"] = "username webauthn"

    def login(self, request: HttpRequest, redirect_url: str | None = None) -> HttpResponse:
        """Log in, and store "Remember me" in the session so that it also applies after a second factor."""
        request.session[ENDS_WITH_BROWSER] = not self.cleaned_data["remember"]
        return super().login(request, redirect_url)


class EmailRequestFormMixin(AccountPrompts):
    """A mixin for forms that request a log-in code or a password reset link by email."""

    cleaned_data: dict[str, Any]

    def clean_email(self) -> str:
        """Validate and return the email address to which a log-in code or a password reset link is to be sent.

        This also deletes the address from any account that added it as an extra address but never verified it. The
        request counts against the log-in rate limits, and ValidationError is raised if it is over one.
        """
        form = cast(account.ResetPasswordForm | account.RequestLoginCodeForm, super())
        address = self.cleaned_data["email"]
        delete_unverified_address(address)
        count_attempt_or_refuse(context.request, LogIn.Means.CODE, address)
        return form.clean_email()


def _passkey_name_field(**options: Any) -> forms.CharField:
    help_text = _("So that you can tell your devices apart, for example, “work laptop”.")
    return forms.CharField(label=_("Name of the passkey"), max_length=60, help_text=help_text, **options)


class AddPasskeyForm(AccountPrompts, webauthn.AddWebAuthnForm):
    # The device has already stored the passkey by now, so a missing name must not make the form fail.
    name = _passkey_name_field(required=False)
    # Every passkey can log in without a password, so allauth's checkbox is removed.
    passwordless = None


class EditPasskeyForm(AccountPrompts, webauthn.EditWebAuthnForm):
    name = _passkey_name_field()


def _subclass_with_error_messages(
    form: type[forms.Form], prompts: type[AccountPrompts] = AccountPrompts
) -> type[forms.Form]:
    """Return a subclass of the allauth `form` with the mixin `prompts`, which sets our error messages."""
    return type(form.__name__, (prompts, form), {})


AddEmailForm = _subclass_with_error_messages(account.AddEmailForm)
ChangePasswordForm = _subclass_with_error_messages(account.ChangePasswordForm)
SetPasswordForm = _subclass_with_error_messages(account.SetPasswordForm)
ResetPasswordForm = _subclass_with_error_messages(account.ResetPasswordForm, EmailRequestFormMixin)
ResetPasswordKeyForm = _subclass_with_error_messages(account.ResetPasswordKeyForm)
RequestLoginCodeForm = _subclass_with_error_messages(account.RequestLoginCodeForm, EmailRequestFormMixin)
ConfirmLoginCodeForm = _subclass_with_error_messages(account.ConfirmLoginCodeForm)
ReauthenticateForm = _subclass_with_error_messages(account.ReauthenticateForm)
AuthenticateForm = _subclass_with_error_messages(mfa.AuthenticateForm)
ReauthenticateByCodeForm = _subclass_with_error_messages(mfa.ReauthenticateForm)
ActivateForm = _subclass_with_error_messages(totp.ActivateTOTPForm)
PasskeyLoginForm = _subclass_with_error_messages(webauthn.LoginWebAuthnForm, PasskeyFormMixin)
AuthenticateByPasskeyForm = _subclass_with_error_messages(webauthn.AuthenticateWebAuthnForm, PasskeyFormMixin)
ReauthenticateByPasskeyForm = _subclass_with_error_messages(webauthn.ReauthenticateWebAuthnForm, PasskeyFormMixin)
