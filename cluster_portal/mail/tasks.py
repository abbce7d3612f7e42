from celery import shared_task
from django.utils import timezone

from cluster_portal.mail import claims, delivery, outbox, send_rate
from cluster_portal.mail.models import OutgoingMail


@shared_task
def deliver(sweep: bool = False) -> int:
    """Send the due emails and return how many were sent.

    The task runs after emails are queued, and also periodically with `sweep=True`. If it tried some emails and more are
    due, it schedules itself again. A periodic run skips that if other workers were already sending, because it would
    start a second chain of runs. Each run of a chain asks for one helper if there is a backlog.
    """
    joins_others = sweep and claims.is_another_worker_sending()
    began = timezone.now()
    sent = delivery.deliver_due(once_connected=None if joins_others else _start_second_worker_if_needed)
    refused = OutgoingMail.objects.filter(status__in=["queued", "failed"], claimed_at__range=(began, timezone.now()))
    # A run that tried nothing must end the chain, which would otherwise spin.
    if (sent or refused.exists()) and not joins_others and claims.due_emails().exists():
        outbox.trigger_delivery(after=send_rate.interval_between_emails())
    return sent


@shared_task
def deliver_backlog() -> int:
    """Send due emails beside `deliver` for the length of one run, and return how many were sent."""
    return delivery.deliver_due(is_helper=True)


def _start_second_worker_if_needed() -> None:
    """Ask for a helper if there is a backlog.

    The caller must be connected already. Otherwise the helper might take the only connection that the server allows.
    """
    if delivery.needs_second_worker():
        outbox.trigger_delivery(task=deliver_backlog.name)
