"""The health check of the keys that encrypt the secrets of authenticator apps and recovery codes."""

from allauth.mfa.adapter import get_adapter
from allauth.mfa.models import Authenticator
from cryptography.fernet import InvalidToken

from cluster_portal.operations.checks.finding import Finding, ok_finding, warning_finding

# These are the entries of `Authenticator.data` that allauth encrypts. A passkey has no secret on the server.
SECRET_NAMES = {Authenticator.Type.TOTP: "secret", Authenticator.Type.RECOVERY_CODES: "seed"}


def encryption_keys() -> Finding:
    """Check that ENCRYPTION_KEYS can decrypt everybody's secrets, which fails after a restore without the old keys.

    This is only a warning, because a fault would block upgrades until the last of these people has confirmed a reset.
    """
    authenticators = Authenticator.objects.filter(type__in=SECRET_NAMES, user__is_active=True)
    addresses = set()
    for address, kind, data in authenticators.values_list("user__email", "type", "data"):
        try:
            get_adapter().decrypt(data[SECRET_NAMES[kind]])
        except InvalidToken:
            addresses.add(address)
    if not addresses:
        return ok_finding("they fit every authenticator app and all recovery codes")
    found = (
        f"the authenticator apps and recovery codes of {', '.join(sorted(addresses))} do not work, because"
        " ENCRYPTION_KEYS lacks the key that encrypted them"
    )
    remedy = (
        "add the old server’s ENCRYPTION_KEYS (or its SECRET_KEY, if it had none) to ENCRYPTION_KEYS, and run “portal"
        " reload”; if they are lost, run “portal create-coordinator OTHER_EMAIL --administrator”, and reset these"
        " people’s two-factor authentication at the desk"
    )
    return warning_finding(found, remedy)
