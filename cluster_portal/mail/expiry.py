"""Keeps an email from being sent after its code or link has expired, or its deadline has passed (see `EmailKind`)."""

from django.db import transaction

from cluster_portal.mail.models import REMINDER, OutgoingMail

Status = OutgoingMail.Status


def status_when_expired(mail: OutgoingMail) -> str:
    """Return the status for an email that has expired while it waited.

    Whoever asked for an urgent email asks again, and a reminder says nothing new. The recipient of any other, such as
    an invitation, does not know of it, so it fails and the coordinator sees it.
    """
    return Status.DISCARDED if mail.urgent or mail.kind == REMINDER else Status.FAILED


@transaction.atomic(savepoint=False)
def withdraw_expired() -> None:
    """Take the expired emails out of the queue, and delete their bodies."""
    for mail in OutgoingMail.objects.filter(status=Status.QUEUED).expired().select_for_update(skip_locked=True):
        row = OutgoingMail.objects.filter(pk=mail.pk)
        row.update(status=status_when_expired(mail))
        row.delete_bodies()
