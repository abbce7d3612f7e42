"""Passkeys and invitation links, with which people get into their accounts."""

import re

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail


def plug_in_a_device(page) -> None:
    """Add a virtual authenticator that verifies the user and approves every request immediately."""
    tools = page.context.new_cdp_session(page)
    tools.send("WebAuthn.enable")
    options = {
        "protocol": "ctap2",
        "transport": "internal",
        "hasResidentKey": True,
        "hasUserVerification": True,
        "isUserVerified": True,
        "automaticPresenceSimulation": True,
    }
    tools.send("WebAuthn.addVirtualAuthenticator", {"options": options})


def link_to(email: str) -> str:
    """Return the path of the latest invitation sent to this email address."""
    mails = OutgoingMail.objects.filter(to=email, key__regex="^(memberinvitation|colleague):")
    mail = require_not_none(mails.order_by("pk").last())
    return require_not_none(re.search(r"https?://[^/]+(\S*/(kvietimas|invitation)/\S+/)", mail.text))[1]
