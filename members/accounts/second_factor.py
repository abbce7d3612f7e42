"""The second factor: passkeys and authenticator apps, and whom the cluster asks for one."""

from base64 import urlsafe_b64encode
from typing import Any
from urllib.parse import urlsplit

from allauth.account.authentication import get_authentication_records
from allauth.account.internal.flows.login import record_authentication
from allauth.account.utils import get_next_redirect_url
from allauth.mfa.adapter import DefaultMFAAdapter
from allauth.mfa.models import Authenticator
from allauth.mfa.signals import authenticator_added
from cryptography.fernet import Fernet, MultiFernet
from django.conf import settings
from django.contrib.auth import logout
from django.contrib.auth.views import redirect_to_login
from django.dispatch import receiver
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _
from django.views.decorators.http import require_POST

from cluster_portal.identity.current import identity
from members.models import User
from members.permissions import signed_in

FACTORS = [Authenticator.Type.TOTP, Authenticator.Type.WEBAUTHN]  # recovery codes only stand in for one of them
PUT_OFF = "second_factor_put_off"  # in the session
SALT = "members.people.second_factor"  # never changes: what it encrypts is in the database


class SecondFactorAdapter(DefaultMFAAdapter):
    """allauth's hooks: secrets are encrypted in the database, and devices show the cluster's name."""

    def encrypt(self, text: str) -> str:
        return cipher().encrypt(text.encode()).decode()

    def decrypt(self, encrypted_text: str) -> str:
        return cipher().decrypt(encrypted_text).decode()

    def get_totp_issuer(self) -> str:
        return identity().short

    def get_public_key_credential_rp_entity(self) -> dict[str, str]:
        """Passkeys belong to the site that people use, whatever other name a request came by; a demo has several."""
        site = {"id": urlsplit(settings.SITE_URL).hostname or ""} if settings.HTTPS else {}
        return {**super().get_public_key_credential_rp_entity(), "name": identity().short, **site}

    def generate_authenticator_name(self, user: User, type: Authenticator.Type) -> str:
        number = Authenticator.objects.filter(user=user, type=type).count() + 1
        return _("Passkey %(number)d") % {"number": number}


def cipher() -> MultiFernet:
    """The first of the keys encrypts, all decrypt. Any text is a key."""
    digests = [salted_hmac(SALT, "", secret=key, algorithm="sha256").digest() for key in settings.ENCRYPTION_KEYS]
    return MultiFernet([Fernet(urlsafe_b64encode(digest)) for digest in digests])


@receiver(authenticator_added)
def has_just_been_proved(request: HttpRequest, user: User, authenticator: Authenticator, **_context: Any) -> None:
    """Who sets a second factor up has it in their hands, and is not asked for it again in the same session."""
    if authenticator.type in FACTORS:
        record_authentication(request, user, "mfa", id=authenticator.pk, type=authenticator.type)


def has_second_factor(user: User) -> bool:
    return Authenticator.objects.filter(user=user, type__in=FACTORS).exists()


def before_the_desk(request: HttpRequest) -> HttpResponse | None:
    """In place of the desk's pages: the page that sets a second factor up, or a new log-in for a session that came
    without it.
    """
    user = signed_in(request)
    if not has_second_factor(user):
        return redirect("mfa_index") if identity().asks_second_factor else None
    if any(record["method"] == "mfa" for record in get_authentication_records(request, user)):
        return None
    logout(request)
    return redirect_to_login(request.get_full_path())


def is_asked_of_voter(request: HttpRequest) -> bool:
    """Whether the ballots' page asks its reader for a second factor: until there is one, or the notice was put off."""
    return (
        identity().asks_second_factor and PUT_OFF not in request.session and not has_second_factor(signed_in(request))
    )


@require_POST
def put_off(request: HttpRequest) -> HttpResponse:
    request.session[PUT_OFF] = True
    return redirect(get_next_redirect_url(request) or "mfa_index")
