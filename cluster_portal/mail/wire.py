"""An email as it goes over the wire: its texts are quoted-printable, which every server takes and none changes, so that
a signature (DKIM) holds.
"""

from django.core.mail import EmailMultiAlternatives
from django.core.mail.message import utf8_charset_qp
from django.utils import translation

from cluster_portal import __version__
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Content, OutgoingMail

# Emails go to strangers too: whether the latest correction is installed, the last number, is not for them.
RELEASE = __version__.rpartition(".")[0]


def message_bytes(mail: OutgoingMail) -> bytes:
    """The mail as it goes over the wire: CRLF line ends, and no line that is longer than servers take."""
    headers = {
        "Message-ID": mail.message_id,
        "Content-Language": mail.language,
        "Auto-Submitted": "auto-generated",
        "X-Mailer": f"cluster-portal {RELEASE}",
    }
    if mail.announcement:  # RFC 2369 and RFC 8058: leaving in one click, from the mail program itself
        headers["List-Unsubscribe"] = f"<{mail.leave_url}>"
        headers["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    content = mail.content or Content()
    with translation.override(mail.language):
        sender = identity().sender
    answers_to = [content.reply_to] if content.reply_to else None
    message = EmailMultiAlternatives(
        mail.full_subject, mail.text, sender, [mail.to], headers=headers, reply_to=answers_to
    )
    message.attach_alternative(mail.html, "text/html")
    if content.file:
        message.attach(content.file_name, bytes(content.file), content.file_type)
    message.encoding = utf8_charset_qp
    letter = b"\r\n".join(message.message().as_bytes().splitlines()) + b"\r\n"
    return letter.replace(b"\r\nFrom ", b"\r\n=46rom=\r\n ")  # some servers would write ">From"
