"""Recognising the answer by which a provider says that we have sent too many emails.

Providers agree on neither the code nor the stage of the conversation, so the words decide. A full mailbox and an
email that is too large are refused in similar words, but waiting does not help them.
"""

import re

# Addresses, URLs and domain names may contain any word.
_NAMES = re.compile(r"\S+@\S+|https?://\S+|\b[a-z0-9-]+(\.[a-z0-9-]+)*\.[a-z]{2,}\b")
# The enhanced status codes (RFC 3463) of an unknown address and of an email's size.
_OTHER_CODE = re.compile(r"[45]\.(1\.[1236]|1\.10|2\.3|3\.4)\b")
_OTHER_LIMIT = re.compile(
    r"\b(size|length|too (big|large|long)|hops?|loop|attachments?|headers?|receiving|receive|errors|log-?in"
    r"|spam (score|limit|threshold)|score|links|urls|limited to (internal|members|authori\w+))\b"
    r"|\b(mailbox|inbox) (is )?full\b"
)
_TOO_MUCH = re.compile(
    r"\b[45]\.4\.5\b|too (many|much|fast|quickly|often|frequent)|limit(s|as|ed|ing)?\b|quota|throttl|exceed|\brate\b"
    r"|slow down|sending activity|\bmax(imum)?\b.*\b(mails?|emails?|messages?|recipients?)\b|per daug|viršyt"
    r"|\b(daily|hourly)\b.*\b(cap|allowance|reached)\b"
)
_SENDING = re.compile(r"\b(send\w*|sent|submission|outgoing|outbound|relay\w*|daily|day|hour\w*|minutes?|rate)\b")
_FULL_MAILBOX = re.compile(r"\b[45]\.2\.2\b|mailbox|inbox|storage|\bdisk\b|over ?quota|dėžut")


def plain_words(answer: str) -> str:
    """An answer in lower case, without addresses, and with names such as "QuotaExceeded" split into words."""
    return re.sub(r"(?<=[a-z])(?=[A-Z])", " ", _NAMES.sub(" ", answer)).lower()


def is_sending_limit(answer: str, *, to_recipient: bool = False) -> bool:
    """Whether the answer says so. In an answer `to_recipient`, a quota that is not explained is the mailbox's own."""
    words = plain_words(answer)
    if _OTHER_CODE.search(words) or _OTHER_LIMIT.search(words) or not _TOO_MUCH.search(words):
        return False
    if _SENDING.search(words):
        return True
    return not (_FULL_MAILBOX.search(words) or (to_recipient and "quota" in words))
