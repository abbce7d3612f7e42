"""Reads a mail server's error reply to find out what it refuses.

No list of providers' wordings can be complete. So a reply that is not recognised must be harmless: the email is
retried. Only `RefusalScope.ADDRESS` and `RefusalScope.SIZE` fail an email at once, so their patterns must leave no
doubt.
"""

import re
from enum import Enum

from cluster_portal.mail.microsoft_errors import cause_of


class RefusalScope(Enum):
    """What a server's error reply applies to."""

    SESSION = "all our emails"
    SENDER = "all our emails, but only to judge by its words"
    ADDRESS = "the recipient's address, for good"
    MAILBOX = "the recipient's mailbox, for now"
    SIZE = "the size of this email"
    MAIL = "this email or all of them: the reply does not say"


# These reply codes ask for another log-in, whichever command they answer (RFC 4954).
_LOG_IN_CODES = ("530", "534", "535", "538")
# Email addresses, URLs, domains and IP addresses may contain any word or number.
_NAMES = re.compile(r"\S+@\S+|https?://\S+|\b[a-z0-9-]+(\.[a-z0-9-]+)*\.[a-z]{2,}\b|\b\d+(\.\d+){3}\b")
# Numbers such as 5.1.1 are the enhanced status codes of RFC 3463.
_BAD_ADDRESS = re.compile(
    r"\b[45]\.1\.(1|2|3|6|10)\b|\b5\.4\.1 recipient address rejected|recipient address rejected: need fully"
    r"|\b(no such|unknown|non-?existent) (local )?(user|person|recipient|mailbox|address)\b"
    r"|\b(invalid|bad) (recipient|mailbox)\b|\bunroute?able address|\bmailbox (is )?unavailable\W*$"
    r"|\b(user|recipient|mailbox)( address)? (is |was )?(unknown|not found|does not exist|doesn't exist)"
    r"|\b5\.2\.1\b.*\b(disabled|inactive)|gavėj\w+ (nėra|nerast|neegzist)"
)
_BUSY_MAILBOX = re.compile(r"\b[45]\.2\.[12]\b|gr[ae]y ?list|over ?quota|mailbox (is )?(full|size|busy|quota)")
# Many servers refuse the sender only in reply to the recipient, and in the same words.
_ABOUT_US = re.compile(
    r"\b[45]\.1\.[78]\b|\b(sender|from|return.path|outgoing|outbound|submission|client|ip|helo|ehlo|spf|dkim|dmarc)\b"
    r"|\b(relay(?! recipient table)|auth|spam|bl[ao]ck ?list|your (\w+ )?(account|mailbox|address|domain)|siuntėj)"
    r"|\b(sending(?! again)|log.?in|sasl|recipient (count|errors))\b"
    r"|\baccess denied\W+user|\btoo many (invalid|bad|unknown)"
)
# A server may report a fault of its own, such as a failed look-up, as an unknown address.
_PASSING = re.compile(r"\btemporar|\blater\b")
# The size must be that of the message, because a full account or folder is refused in similar words.
_TOO_LARGE = re.compile(
    r"\b5\.(2\.3|3\.4)\b|too much mail data|max submission exceeded"
    r"|(^[\d. ]+|(message|mail|attachment|file) )(size |is |was )*(too (big|large|long)|size limit exceeded)"
    r"|\b(message|e?mail) (size|length)\b.*(exceed|limit|more than)|exceed.*\b(message|e?mail) size\b"
    r"|\b(message|e?mail|attachment) (exceed|(is )?larger than).*\bsize\b"
)
_STORAGE_OR_VOLUME = re.compile(r"mailbox|quota|storage|\b(disk|queue|spool|daily|day|today|hour\w*|month\w*)\b")
_TOO_MANY = re.compile(r"too (many|fast|often)|limit|quota|throttl|exceed|reached")
_SENDING = re.compile(r"\b(sending|submission|outgoing|outbound|daily|day|today|hour\w*|minute|rate(limit)?|siun\w+)\b")
_RECEIVING = re.compile(r"\b[45]\.2\.[12]\b|\breceiv|\b(this|that|per) recipient\b")


def classify_refusal(stage: RefusalScope, reply: str, *, names_sender: bool = False) -> RefusalScope:
    """Return what an SMTP error reply, such as "550 No such user", applies to.

    `stage` is what the refused command was about: SESSION up to MAIL FROM, ADDRESS for RCPT TO, and MAIL for the
    message. Pass `names_sender` if the reply quotes the sender's email address.
    """
    if stage is RefusalScope.SESSION:
        return RefusalScope.SESSION
    text = _normalise_reply(reply)
    is_permanent = reply.startswith("5")
    if is_permanent and stage is RefusalScope.MAIL and _TOO_LARGE.search(text) and not _STORAGE_OR_VOLUME.search(text):
        return RefusalScope.SIZE
    if blames_sender(reply):
        return RefusalScope.SENDER
    if stage is not RefusalScope.ADDRESS or names_sender or _ABOUT_US.search(text):
        return RefusalScope.MAIL
    if _BAD_ADDRESS.search(text) and not _PASSING.search(text):
        return RefusalScope.ADDRESS if is_permanent else RefusalScope.MAILBOX
    if _BUSY_MAILBOX.search(text):
        return RefusalScope.MAILBOX
    return RefusalScope.MAIL


def blames_sender(reply: str) -> bool:
    """Return whether an SMTP reply seems to refuse our log-in, our mailbox or the number of our emails."""
    return reply.startswith(_LOG_IN_CODES) or cause_of(reply) is not None or is_sending_limit(reply)


def is_sending_limit(reply: str) -> bool:
    """Return whether an SMTP reply says that we have sent too many emails."""
    text = _normalise_reply(reply)
    return bool(_TOO_MANY.search(text) and _SENDING.search(text) and not _RECEIVING.search(text))


def _normalise_reply(reply: str) -> str:
    """Return an SMTP reply on one line, in lower case, without `_NAMES`, and with CamelCase split."""
    words = re.sub(r"(?<=[a-z])(?=[A-Z])", " ", _NAMES.sub(" ", reply)).split()
    return " ".join(words).lower()
