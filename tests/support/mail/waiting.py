"""Looking at the outbox as the next delivery will find it."""

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import resendable
from cluster_portal.mail.roles import check_unsent_emails


def waiting(**filters) -> list[str]:
    """Return the recipients of the emails that will go, or that the desk could send again."""
    check_unsent_emails()
    return sorted(mail.to.partition("@")[0] for mail in resendable(OutgoingMail.objects.filter(**filters)))
