"""Recognises why Microsoft 365 lets no email through, and says what the server's administrator can do about it.

The desk tells the coordinator the same in `templates/admin/mail/cause.html`.
"""

import re
from typing import NamedTuple

from cluster_portal.mail.oauth import NOT_ISSUED, REFUSED


class Cause(NamedTuple):
    """A reason why no email leaves. `pattern` finds it in the text of an error."""

    name: str
    pattern: str
    found: str
    remedy: str

    def advice(self, prefix: str = "EMAIL_OAUTH_") -> str:
        """Return the remedy, with `prefix` before the names of variables. The installer's file has them without one."""
        return f"{self.remedy.format(prefix=prefix)} (see “Microsoft 365” in docs/email.md)"


_SECURITY_DEFAULTS = (
    "SMTP AUTH is off while the tenant’s security defaults are on; to keep them on, send through an email service"
)
# The first cause that matches applies.
CAUSES = [
    Cause(
        "expired_secret",
        r"\bAADSTS7000222\b",
        "the client secret has expired",
        "create a new client secret in Microsoft Entra, and put its value into {prefix}CLIENT_SECRET",
    ),
    Cause(
        "wrong_secret",
        r"\bAADSTS7000215\b",
        "the client secret is wrong",
        "put the secret’s value, not its ID, into {prefix}CLIENT_SECRET",
    ),
    Cause(
        "unknown_application",
        r"\bAADSTS700016\b",
        "the tenant has no such application",
        "copy the application (client) ID into {prefix}CLIENT_ID, and the directory (tenant) ID into {prefix}TENANT",
    ),
    Cause(
        "unknown_tenant",
        r"\bAADSTS(90002|900023)\b",
        "Microsoft knows no such tenant",
        "copy the directory (tenant) ID into {prefix}TENANT",
    ),
    Cause(
        "refused_application",
        rf"^{NOT_ISSUED} \S+ HTTP 40[01]\b",
        "the token server refuses the application",
        "check {prefix}TENANT, {prefix}CLIENT_ID and {prefix}CLIENT_SECRET, and that the application is enabled",
    ),
    Cause(
        "token_server",
        rf"^{NOT_ISSUED} ",
        "the token server is out of reach or out of order",
        "see that no firewall blocks HTTPS to it, and that {prefix}TOKEN_URL is empty or right",
    ),
    Cause(
        "security_defaults",
        r"(?i)\bsecurity defaults\b",
        "the tenant’s security defaults forbid the log-in",
        "send through an email service, which lets you keep them on: SMTP AUTH is off while they are",
    ),
    Cause(
        "full_mailbox",
        # “Submission” shows that it is the sender's mailbox, although the code 5.2.2 usually means the recipient's.
        r"(?s)STOREDRV\.Submission\b.*ShutoffQuotaExceeded",
        "the portal’s own mailbox is full",
        "empty its Sent Items and Deleted Items, and give it a retention policy",
    ),
    Cause(
        "refused_token",
        # Microsoft may accept the token, and notice only after the message data that it cannot open the mailbox.
        rf"^{REFUSED}|STOREDRV; mailbox logon failure",
        "the application may not send from the mailbox",
        "check the mailbox’s address, and have the tenant’s administrator grant SMTP.SendAsApp, run "
        f"New-ServicePrincipal and Add-MailboxPermission, and turn on SMTP AUTH for the mailbox. {_SECURITY_DEFAULTS}",
    ),
    Cause(
        "refused_sender",
        r"SendAsDenied|\b5\.7\.60 SMTP; Client does not have permissions",
        "the mailbox may not send under the sender’s address",
        "make the mailbox the sender, in DEFAULT_FROM_EMAIL and in the cluster’s data at the desk",
    ),
    Cause(
        "refused_password",
        r"\b5\.7\.139\b|\b5\.7\.30 Basic auth",
        "Microsoft 365 refuses the log-in with a password",
        "register the portal as an application, and set {prefix}TENANT, {prefix}CLIENT_ID and {prefix}CLIENT_SECRET. "
        + _SECURITY_DEFAULTS,
    ),
]


def cause_of(error: str) -> Cause | None:
    """Return the cause that the text of an error or of an SMTP reply reveals, if it is a known one."""
    for cause in CAUSES:
        if re.search(cause.pattern, error):
            return cause
    return None
