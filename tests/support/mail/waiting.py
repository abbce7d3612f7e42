"""Looking at the outbox, and emptying it without a delivery."""

from collections import Counter

from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import resendable
from cluster_portal.mail.roles import check_unsent_emails


def waiting(**filters) -> list[str]:
    """Return the recipients of the emails that will go, or that the desk could send again."""
    check_unsent_emails()
    return sorted(mail.to.partition("@")[0] for mail in resendable(OutgoingMail.objects.filter(**filters)))


def count_by_status() -> Counter[str]:
    return Counter(OutgoingMail.objects.values_list("status", flat=True))


def mark_queued_as_sent() -> None:
    OutgoingMail.objects.filter(status="queued").update(status="sent", sent_at=timezone.now())
