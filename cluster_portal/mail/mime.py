"""Builds the MIME message for an email.

The bodies are encoded as quoted-printable. Every server accepts that without re-encoding it, so a DKIM signature stays
valid.
"""

from collections.abc import Sequence
from email.mime.base import MIMEBase

from django.core.mail import EmailMultiAlternatives
from django.core.mail.message import utf8_charset_qp
from django.utils import translation

from cluster_portal import __version__
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Content, OutgoingMail

# The patch number is left out, so that strangers cannot see whether the latest fixes are installed.
RELEASE = __version__.rpartition(".")[0]


def message_bytes(mail: OutgoingMail, files: Sequence[MIMEBase] = ()) -> bytes:
    """Return the email as a MIME message for SMTP, with CRLF line endings and no overlong lines.

    `files` are the email's uploaded attachments, already encoded (see `files.py`).
    """
    headers = {
        "Message-ID": mail.message_id,
        "Content-Language": mail.language,
        "Auto-Submitted": "auto-generated",
        "X-Mailer": f"cluster-portal {RELEASE}",
    }
    if mail.announcement:
        # These headers let the email client offer one-click unsubscribing (RFC 2369 and RFC 8058).
        headers["List-Unsubscribe"] = f"<{mail.leave_url}>"
        headers["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    content = mail.content or Content()
    with translation.override(mail.language):
        sender = identity().sender
    message = EmailMultiAlternatives(
        subject=mail.full_subject, body=mail.text, from_email=sender, to=[mail.to], headers=headers
    )
    if content.reply_to:
        message.reply_to = [content.reply_to]
    message.attach_alternative(mail.html, "text/html")
    if content.file:
        message.attach(content.file_name, bytes(content.file), content.file_type)
    for part in files:
        message.attach(part)
    message.encoding = utf8_charset_qp
    encoded = b"\r\n".join(message.message().as_bytes().splitlines()) + b"\r\n"
    # "From " at the start of a line is encoded, because some servers would change it to ">From ".
    return encoded.replace(b"\r\nFrom ", b"\r\n=46rom=\r\n ")
