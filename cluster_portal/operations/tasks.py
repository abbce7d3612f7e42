from celery import shared_task

from cluster_portal.operations import monthly_email, retention, seals


@shared_task
def seal_history() -> bool:
    """Store today's tamper-detecting checksum of the history if it is due, and return whether one was stored."""
    return seals.seal_when_due()


@shared_task
def send_monthly_email() -> None:
    """Email the coordinator's staff a summary of last month, unless that has been done."""
    monthly_email.queue_monthly_email()


@shared_task
def erase_expired_data() -> None:
    """Erase the personal data whose retention period has ended. The erasing runs only once a night."""
    retention.run_due_retention_rules()
