"""Reminds applicants of the drafts that they have left."""

from datetime import timedelta

from django.db import transaction
from django.utils import timezone

from applications import emails
from applications.models import Application, Status
from applications.models.application import REMINDERS_AT

# The applicant is reminded of a draft that has not been changed for this long.
REMIND_OF_DRAFT_AFTER = timedelta(days=14)


@transaction.atomic
def send_draft_reminders() -> int:
    """Email a reminder to each applicant whose draft has been unchanged for two weeks, and return their number.

    Each draft gets only one reminder. Nothing is sent before `REMINDERS_AT` in the morning.
    """
    now = timezone.localtime()
    if now.time() < REMINDERS_AT:
        return 0
    left = Application.objects.filter(status=Status.DRAFT, reminded_at=None, updated_at__lt=now - REMIND_OF_DRAFT_AFTER)
    drafts = left.select_related("applicant").select_for_update(of=("self",), skip_locked=True)
    for draft in drafts:
        emails.queue_application_email(draft, "draft_reminder", [emails.recipient_for_user(draft.applicant)])
    # Unlike save(), update() leaves `updated_at` unchanged.
    return Application.objects.filter(pk__in=[draft.pk for draft in drafts]).update(reminded_at=now)
