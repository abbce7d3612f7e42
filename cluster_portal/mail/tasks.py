from celery import shared_task

from cluster_portal.mail import claims, delivery, outbox, pace


@shared_task
def deliver(sweep: bool = False) -> int:
    """Deliver what is due; run at every wake-up and by the beat's sweep.

    A run that leaves some behind asks for the next one. A sweep does only where a rate is set and nobody sends: each would begin
    another chain of runs, but one that has lost its moment to others has ended.
    """
    goes_on = not sweep or pace.is_idle()
    sent = delivery.deliver_due()
    # Only a run that sent something asks for another one: a chain that gets nothing away must end, or it would spin.
    if sent and goes_on and claims.due().exists():
        outbox.wake_up(after=pace.interval())
    return sent
