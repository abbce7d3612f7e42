"""Two-factor authentication with passkeys and authenticator apps, and the checks of who must use it."""

from base64 import urlsafe_b64encode
from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from allauth.account.authentication import get_authentication_records
from allauth.account.internal.flows.login import record_authentication
from allauth.account.utils import get_next_redirect_url
from allauth.core.exceptions import ImmediateHttpResponse
from allauth.mfa.adapter import DefaultMFAAdapter
from allauth.mfa.models import Authenticator
from allauth.mfa.signals import authenticator_added
from cryptography.fernet import Fernet, InvalidToken, MultiFernet
from django.conf import settings
from django.contrib.auth import logout
from django.contrib.auth.views import redirect_to_login
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _
from django.views.decorators.http import require_POST

from cluster_portal.identity.current import identity
from members.models import User
from members.permissions import logged_in_user_or_403

# Recovery codes do not count as a factor. They only substitute for one of these.
FACTORS = [Authenticator.Type.TOTP, Authenticator.Type.WEBAUTHN]
# The session key that says that the user has dismissed the notice about a second factor.
PUT_OFF = "second_factor_put_off"
# Never change the salt: the secrets in the database are encrypted with keys derived from it.
SALT = "members.people.second_factor"


class SecondFactorAdapter(DefaultMFAAdapter):
    """The allauth adapter that encrypts secrets in the database and makes devices show the cluster's name."""

    def encrypt(self, text: str) -> str:
        """Encrypt an authenticator's secret for the database, with the first of ENCRYPTION_KEYS."""
        return _authenticator_secret_cipher().encrypt(text.encode()).decode()

    def decrypt(self, encrypted_text: str) -> str:
        """Decrypt an authenticator's stored secret, with whichever of ENCRYPTION_KEYS fits.

        If none fits, end the request with a page that explains this. Outside a request, raise InvalidToken.
        """
        try:
            return _authenticator_secret_cipher().decrypt(encrypted_text).decode()
        except InvalidToken:
            if self.request is None:
                raise
            page = render(self.request, "mfa/missing_key.html", status=HTTPStatus.CONFLICT)
            raise ImmediateHttpResponse(page) from None

    def get_totp_issuer(self) -> str:
        """Return the cluster's short name, under which authenticator apps list the account."""
        return identity().short

    def get_public_key_credential_rp_entity(self) -> dict[str, str]:
        """Return the WebAuthn relying party: the cluster's name and the host that passkeys are bound to.

        With HTTPS the host is that of SITE_URL, whichever host name the request used. Without HTTPS it is the request's
        host, because a demo can be reached under several names.
        """
        entity = {**super().get_public_key_credential_rp_entity(), "name": identity().short}
        if settings.HTTPS:
            entity["id"] = urlsplit(settings.SITE_URL).hostname or ""
        return entity

    def generate_authenticator_name(self, user: User, type: Authenticator.Type) -> str:
        """Return the default name of the user's next passkey, such as "Passkey 2"."""
        number = Authenticator.objects.filter(user=user, type=type).count() + 1
        return _("Passkey %(number)d") % {"number": number}


def _authenticator_secret_cipher() -> MultiFernet:
    """Return the cipher for authenticator secrets.

    The first of ENCRYPTION_KEYS encrypts, and all of them can decrypt. Keys are hashed, so any text can be a key.
    """
    digests = [salted_hmac(SALT, "", secret=key, algorithm="sha256").digest() for key in settings.ENCRYPTION_KEYS]
    return MultiFernet([Fernet(urlsafe_b64encode(digest)) for digest in digests])


@receiver(authenticator_added)
def _mark_session_verified_on_setup(
    request: HttpRequest, user: User, authenticator: Authenticator, **_context: Any
) -> None:
    """Count setting up a second factor as using it, so that the user is not asked for it again in this session."""
    if authenticator.type in FACTORS:
        record_authentication(request, user, "mfa", id=authenticator.pk, type=authenticator.type)


def has_second_factor(user: User) -> bool:
    """Return whether the user has an authenticator app or a passkey. Recovery codes do not count."""
    return Authenticator.objects.filter(user=user, type__in=FACTORS).exists()


def require_second_factor_for_desk(request: HttpRequest) -> HttpResponse | None:
    """Enforce two-factor authentication for the desk (the staff's admin site).

    Return a redirect, or None if the user may proceed. A user without a second factor is sent to set one up, if the
    cluster requires it. A user who has one but did not use it in this session is logged out and must log in again.
    """
    user = logged_in_user_or_403(request)
    if not has_second_factor(user):
        if identity().asks_second_factor:
            return redirect("mfa_index")
        return None
    if any(record["method"] == "mfa" for record in get_authentication_records(request, user)):
        return None
    logout(request)
    return redirect_to_login(request.get_full_path())


def should_prompt_voter_to_set_up(request: HttpRequest) -> bool:
    """Return whether the page on which founders vote should ask the user to set up a second factor.

    It asks if the cluster's settings call for a second factor, until the user has one or dismisses the notice.

    Voters are asked but never forced, because an obstacle in front of the ballot would reduce turnout.
    """
    return (
        identity().asks_second_factor
        and PUT_OFF not in request.session
        and not has_second_factor(logged_in_user_or_403(request))
    )


@require_POST
def dismiss_setup_prompt_view(request: HttpRequest) -> HttpResponse:
    """Dismiss the "set up a second factor" notice for the rest of the session, and redirect to the `next` URL."""
    request.session[PUT_OFF] = True
    return redirect(get_next_redirect_url(request) or "mfa_index")
