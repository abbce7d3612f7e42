from celery import shared_task

from cluster_portal.mail import claims, delivery, outbox, pace


@shared_task
def deliver(sweep: bool = False) -> int:
    """Deliver what is due; run at every wake-up and by the beat's sweep.

    A run that leaves some behind asks for the next one. A sweep that finds others at work starts no second chain.
    """
    joins = sweep and claims.others_at_work()
    sent = delivery.deliver_due()
    # Only a run that sent something asks for another one: a chain that gets nothing away must end, or it would spin.
    if sent and not joins and claims.due().exists():
        outbox.wake_up(after=pace.interval())
    return sent
