"""Recognises the SMTP replies in which a provider says that we have reached its sending limit.

Providers use different reply codes and send them at different stages, so the reply's text decides. A full mailbox and
an oversized email are rejected in similar words, but must not pause all delivery.
"""

import re

# Email addresses, URLs and domain names are removed first, because they may contain any word.
_NAMES = re.compile(r"\S+@\S+|https?://\S+|\b[a-z0-9-]+(\.[a-z0-9-]+)*\.[a-z]{2,}\b")
# These enhanced status codes (RFC 3463) mean an unknown recipient or an oversized email.
_OTHER_CODE = re.compile(r"[45]\.(1\.[1236]|1\.10|2\.3|3\.4)\b")
_OTHER_LIMIT = re.compile(
    r"\b(size|length|too (big|large|long)|hops?|loop|attachments?|headers?|receiving|receive|errors|log-?in"
    r"|spam (score|limit|threshold)|score|links|urls|limited to (internal|members|authori\w+))\b"
    r"|\b(mailbox|inbox) (is )?full\b|\btoo much (mail )?data\b"
)
_TOO_MUCH = re.compile(
    r"\b[45]\.4\.5\b|too (many|much|fast|quickly|often|frequent)|limit(s|as|ed|ing)?\b|quota|throttl|exceed|\brate\b"
    r"|slow down|sending activity|\bmax(imum)?\b.*\b(mails?|emails?|messages?|recipients?)\b|per daug|viršyt"
    r"|\b(daily|hourly)\b.*\b(cap|allowance|reached)\b"
)
_SENDING = re.compile(r"\b(send\w*|sent|submission|outgoing|outbound|relay\w*|daily|day|hour\w*|minutes?|rate)\b")
_FULL_MAILBOX = re.compile(r"\b[45]\.2\.2\b|mailbox|inbox|storage|\bdisk\b|over ?quota|dėžut")


def normalise_reply(answer: str) -> str:
    """Return an SMTP reply in lower case, without email addresses, URLs and domains, and with CamelCase split."""
    return re.sub(r"(?<=[a-z])(?=[A-Z])", " ", _NAMES.sub(" ", answer)).lower()


def is_sending_limit(answer: str, *, to_recipient: bool = False) -> bool:
    """Return whether an SMTP reply says that we have sent too many emails.

    Pass `to_recipient` for a reply to RCPT TO. There, a "quota" without further explanation is the recipient's.
    """
    text = normalise_reply(answer)
    if _OTHER_CODE.search(text) or _OTHER_LIMIT.search(text) or not _TOO_MUCH.search(text):
        return False
    if _SENDING.search(text):
        return True
    if _FULL_MAILBOX.search(text):
        return False
    return not (to_recipient and "quota" in text)
