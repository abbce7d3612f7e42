"""allauth's forms with error messages that name the thing; `settings.ACCOUNT_FORMS` and `MFA_FORMS` point here."""

from typing import Any

from allauth.account import forms as account
from allauth.core import context
from allauth.mfa.base import forms as mfa
from allauth.mfa.totp import forms as totp
from allauth.mfa.webauthn import forms as webauthn
from django import forms
from django.http import HttpRequest
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.sessions import ENDS_WITH_BROWSER
from members.accounts.attempts import count_try
from members.models import LogIn
from members.people.addresses import release

EMAIL = _("Enter your email address, for example, vardas@example.org.")
NO_PASSKEY = _("The passkey was not accepted. Try again, or choose another way.")


class AccountPrompts(Prompts):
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
        """A password can be shown (`passwords.js`), which is why a new one is typed once."""
        self.fields.pop("password2", None)
        super().prompt_fields()
        for field in self.fields.values():
            if isinstance(field.widget, forms.PasswordInput):
                field.widget.attrs.update({"data-show": _("Show the password"), "data-hide": _("Hide the password")})


class ByPasskey(AccountPrompts):
    """For forms that a passkey fills in."""

    def clean_credential(self) -> Any:
        form: Any = super()
        try:
            return form.clean_credential()
        except forms.ValidationError as error:
            if error.code == "incorrect_code":  # there is no code in a passkey
                raise forms.ValidationError(NO_PASSKEY) from error
            raise


class LoginForm(AccountPrompts, account.LoginForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["login"].widget.attrs["autocomplete"] = "username webauthn"  # browsers offer passkeys there too

    def login(self, request: HttpRequest, redirect_url: str | None = None) -> Any:
        """Lets “Remember me” hold for a log-in that goes on with a second factor as well."""
        request.session[ENDS_WITH_BROWSER] = not self.cleaned_data["remember"]
        return super().login(request, redirect_url)


class ByEmail(AccountPrompts):
    """For forms that ask for an email by which one gets in."""

    cleaned_data: dict[str, Any]

    def clean_email(self) -> str:
        form: Any = super()
        address = self.cleaned_data["email"]
        release(address)
        count_try(context.request, LogIn.Means.CODE, address)
        return form.clean_email()


def passkey_name(**options: Any) -> forms.CharField:
    tells_apart = _("So that you can tell your devices apart, for example, “work laptop”.")
    return forms.CharField(label=_("Name of the passkey"), max_length=60, help_text=tells_apart, **options)


class AddPasskeyForm(AccountPrompts, webauthn.AddWebAuthnForm):
    name = passkey_name(required=False)  # the device holds the passkey already, so that it is taken without one too
    passwordless = None  # every key is one


class EditPasskeyForm(AccountPrompts, webauthn.EditWebAuthnForm):
    name = passkey_name()


def with_prompts(form: type[forms.Form], prompts: type[AccountPrompts] = AccountPrompts) -> type[forms.Form]:
    return type(form.__name__, (prompts, form), {})


AddEmailForm = with_prompts(account.AddEmailForm)
ChangePasswordForm = with_prompts(account.ChangePasswordForm)
SetPasswordForm = with_prompts(account.SetPasswordForm)
ResetPasswordForm = with_prompts(account.ResetPasswordForm, ByEmail)
ResetPasswordKeyForm = with_prompts(account.ResetPasswordKeyForm)
RequestLoginCodeForm = with_prompts(account.RequestLoginCodeForm, ByEmail)
ConfirmLoginCodeForm = with_prompts(account.ConfirmLoginCodeForm)
ReauthenticateForm = with_prompts(account.ReauthenticateForm)
AuthenticateForm = with_prompts(mfa.AuthenticateForm)
ReauthenticateByCodeForm = with_prompts(mfa.ReauthenticateForm)
ActivateForm = with_prompts(totp.ActivateTOTPForm)
PasskeyLoginForm = with_prompts(webauthn.LoginWebAuthnForm, ByPasskey)
AuthenticateByPasskeyForm = with_prompts(webauthn.AuthenticateWebAuthnForm, ByPasskey)
ReauthenticateByPasskeyForm = with_prompts(webauthn.ReauthenticateWebAuthnForm, ByPasskey)
