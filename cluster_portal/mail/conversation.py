"""Sends one email over SMTP and classifies failures: how far it got, and what the server rejected."""

import logging
import re
import smtplib
import time
from collections.abc import Callable, Sequence
from email.mime.base import MIMEBase
from enum import Enum
from select import select

from django.conf import settings
from django.core.mail.backends.smtp import EmailBackend
from django.core.mail.message import sanitize_address

from cluster_portal.base.required import required
from cluster_portal.identity.current import identity
from cluster_portal.mail.causes import cause_of
from cluster_portal.mail.limits import is_sending_limit, normalise_reply
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.wire import message_bytes

logger = logging.getLogger(__name__)

# How many seconds the server may take to reply after it has received the message. RFC 5321, 4.5.3.2.6, allows it ten
# minutes, because a client that gives up early may send the email twice.
DATA_TIMEOUT = max(120, settings.EMAIL_TIMEOUT)
# How often a worker that is waiting checks for urgent emails.
POLL_SECONDS = 0.2
# A message is sent in pieces of this size. The time-out applies to each piece, so a large email survives a slow line.
PIECE_BYTES = 256 * 1024


class About(Enum):
    """What a server's error reply applies to: all our emails, one recipient, or one email."""

    SESSION = "all that we send: the sender, or us"
    ADDRESS = "this recipient's address"
    MAIL = "this mail, unless it refuses one mail after another"


class Refusal(Exception):
    """The server sent an error reply. A 5xx `code` is permanent and a 4xx `code` is temporary."""

    def __init__(self, about: About, code: int, answer: bytes) -> None:
        """Create the exception for an SMTP error reply with the status `code` and the text `answer`.

        `about` says what the server rejected: all our emails, this recipient, or only this email.
        """
        self.about = about
        self.code = code
        super().__init__(format_reply(code, answer))


class NotDelivered(Exception):
    """The SMTP session ended without the server accepting the email, so it is safe to retry."""


class DeliveryUnknown(Exception):
    """The SMTP session broke after the message data began, so the server may have accepted the email."""


def format_reply(code: int, answer: bytes | str) -> str:
    """Return an SMTP reply as text, such as "550 No such user"."""
    if isinstance(answer, bytes):
        answer = answer.decode(errors="replace")
    return f"{code} {answer}"


def reason(error: Exception) -> str:
    """Return a readable description of an error that occurred while connecting to the mail server."""
    if isinstance(error, smtplib.SMTPResponseException):
        return format_reply(error.smtp_code, error.smtp_error)
    return str(error)


def converse(
    smtp: EmailBackend, mail: OutgoingMail, meanwhile: Callable[[], None], files: Sequence[MIMEBase] = ()
) -> None:
    """Send one email over an open SMTP connection. Raise Refusal, NotDelivered or DeliveryUnknown on failure.

    `meanwhile` is called repeatedly while the server's final reply is pending. `files` are the encoded attachments. The
    SMTP commands are issued one by one, because `sendmail` does not reveal how far a broken session got.
    """
    server = smtp.connection
    if server is None:
        raise NotDelivered("not connected")
    sender = envelope_address(identity().sender_email, About.SESSION)
    recipient = envelope_address(mail.to, About.ADDRESS)
    # A full stop at the start of a line must be doubled (RFC 5321, 4.5.2).
    content = re.sub(rb"(?m)^\.", b"..", message_bytes(mail, files))
    try:
        greet(server)
        refuse_too_large(server, len(content))
        expect(250, About.SESSION, *server.mail(sender))
        expect(250, About.ADDRESS, *server.rcpt(recipient))
        expect(354, About.MAIL, *server.docmd("DATA"))
    except Refusal:
        quietly_reset(server)
        raise
    except (OSError, smtplib.SMTPException) as error:
        raise NotDelivered(error) from error
    try:
        data = content.removesuffix(b"\r\n") + b"\r\n.\r\n"
        for start in range(0, len(data), PIECE_BYTES):
            server.send(data[start : start + PIECE_BYTES])
        wait_for_reply(server, meanwhile)
        code, answer = server.getreply()
    except (OSError, smtplib.SMTPException) as error:
        raise DeliveryUnknown(error) from error
    if not 200 <= code < 600:
        # This is not a valid SMTP reply, so it neither accepts nor rejects the email.
        raise DeliveryUnknown(format_reply(code, answer))
    expect(250, About.MAIL, code, answer)


def refuse_too_large(server: smtplib.SMTP, size: int) -> None:
    """Raise Refusal as the server would if it has announced a limit below `size` bytes (RFC 1870).

    Some servers would disconnect in the middle of such a message, which would leave its fate uncertain.
    """
    limit = server.esmtp_features.get("size", "")
    if limit.isdecimal() and 0 < int(limit) < size:
        answer = f"5.3.4 Message size of {size} bytes exceeds the server's limit of {limit} bytes"
        raise Refusal(About.MAIL, 552, answer.encode())


def wait_for_reply(server: smtplib.SMTP, meanwhile: Callable[[], None]) -> None:
    """Call `meanwhile` repeatedly until the server replies. Raise TimeoutError after `DATA_TIMEOUT` seconds."""
    deadline = time.monotonic() + DATA_TIMEOUT
    while True:
        readable, _writable, _failed = select([required(server.sock)], [], [], POLL_SECONDS)
        if readable:
            return
        if time.monotonic() > deadline:
            raise TimeoutError(f"no answer within {DATA_TIMEOUT} s")
        meanwhile()


def envelope_address(address: str, about: About) -> str:
    """Encode an email address for an SMTP command. If it is invalid, raise Refusal as a server would.

    `about` is what that Refusal applies to: the whole session for the sender's address, or else the one recipient.
    """
    try:
        return sanitize_address(address, "utf-8")
    except ValueError as error:
        raise Refusal(about, 553, str(error).encode()) from error


def greet(server: smtplib.SMTP) -> None:
    """Send EHLO or HELO unless this connection already has. Raise Refusal if the server rejects it."""
    try:
        server.ehlo_or_helo_if_needed()
    except smtplib.SMTPHeloError as error:
        expect(250, About.SESSION, error.smtp_code, error.smtp_error)


def expect(wanted: int, about: About, code: int, answer: bytes | str) -> None:
    """Check an SMTP reply, and raise Refusal unless its `code` is in the same class (2xx, 3xx) as `wanted`.

    `answer` is the reply's text. `about` is what a rejection of this command usually applies to: the session, the
    recipient or the email. Raise NotDelivered instead if the server is closing the connection (421) for a reason other
    than a sending limit.
    """
    if code == 421 and not is_sending_limit(format_reply(code, answer)):
        raise NotDelivered(format_reply(code, answer))
    if code // 100 != wanted // 100:
        if isinstance(answer, str):
            answer = answer.encode()
        raise Refusal(classify_refusal(about, code, answer), code, answer)


# These reply codes never concern one email, whichever command they answer. The server accepts no email at all
# (RFC 7504), requires another log-in (RFC 4954), or expects other commands (RFC 5321).
SESSION_CODES = {502, 503, 504, 521, 530, 534, 535, 538}
# Unless an enhanced status code decides, a 550 is blamed on the recipient only if its text matches the first of these
# patterns and not the second.
_ABOUT_RECIPIENT = re.compile(
    r"mailbox|recipient|rcpt|user|address|account|alias|domain|quota|unknown|no such|not found|exist|un?route?able"
    r"|invalid|gavėj|adres|dėžut"
)
_ABOUT_US = re.compile(r"\b(sender|sending|outgoing|outbound|relay(ing)? (denied|not)|ip|spam\w*|authenticat\w*)\b")


def classify_refusal(about: About, code: int, answer: bytes) -> About:
    """Return what an SMTP error reply applies to: the whole session, the recipient or the single email.

    `about` is the default for the command that was rejected. The reply's codes and text can override it, because many
    servers reject the sender or the client only at RCPT TO or after the message data.

    Enhanced status codes are defined in RFC 3463: x.1 and x.2 concern the recipient, except that x.1.7 and x.1.8
    concern the sender. x.3 concerns the server and x.7 its policy.
    """
    enhanced_code = ""
    if match := re.match(rb"[45]\.(\d{1,3}\.\d{1,3})\b", answer):
        enhanced_code = match[1].decode()
    if code in SESSION_CODES or enhanced_code in ("1.7", "1.8"):
        return About.SESSION
    reply = format_reply(code, answer)
    if cause_of(reply) or is_sending_limit(reply, to_recipient=about is About.ADDRESS):
        return About.SESSION
    if about is not About.ADDRESS or enhanced_code.startswith(("1.", "2.")):
        return about
    if code == 554 or enhanced_code.startswith(("3.", "7.")):
        return About.MAIL
    text = normalise_reply(reply)
    if code == 550 and (_ABOUT_US.search(text) or not _ABOUT_RECIPIENT.search(text)):
        return About.MAIL
    return About.ADDRESS


def quietly_reset(server: smtplib.SMTP) -> None:
    """Send RSET after a rejected command, so that the connection can be used for the next email.

    Errors are only logged. If the server has disconnected, sending the next email detects that.
    """
    try:
        server.rset()
    except (OSError, smtplib.SMTPException) as error:
        logger.info("mail server gone after a refusal: %s", error)


def close(smtp: EmailBackend | None) -> None:
    """Close the SMTP connection, if there is one. It is not an error if the server has already disconnected."""
    try:
        if smtp:
            smtp.close()
    except (OSError, smtplib.SMTPException) as error:
        logger.info("mail server gone before the good-bye: %s", error)
