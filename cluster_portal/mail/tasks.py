from celery import shared_task

from cluster_portal.mail import claims, delivery, outbox, pace


@shared_task
def deliver(sweep: bool = False) -> int:
    """Send the due emails and return how many were sent.

    The task runs after emails are queued, and also periodically with `sweep=True`. If it sent some emails and more are
    due, it schedules itself again. A periodic run skips that if other workers were already sending, because it would
    start a second chain of runs.
    """
    joins_others = sweep and claims.others_at_work()
    sent = delivery.deliver_due()
    # A run that sent nothing must end the chain, which would otherwise spin.
    if sent and not joins_others and claims.due().exists():
        outbox.wake_up(after=pace.interval())
    return sent
