from celery import shared_task

from cluster_portal.mail import claims, delivery, outbox, pace


@shared_task
def deliver(sweep: bool = False) -> int:
    """Send the due emails and return how many were sent. It runs after emails are queued, and as a scheduled `sweep`.

    A run that leaves due emails behind schedules another run. A sweep does not if other workers were already
    delivering, because that would start a second chain of runs.
    """
    joins_others = sweep and claims.others_at_work()
    sent = delivery.deliver_due()
    # A run that sent nothing must end the chain, which would otherwise spin.
    if sent and not joins_others and claims.due().exists():
        outbox.wake_up(after=pace.interval())
    return sent
