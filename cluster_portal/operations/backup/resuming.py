"""Resuming a restored portal, which sends no emails and runs no tasks until then."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from django.db import transaction
from django.db.models import Count, QuerySet
from django.utils import timezone

from cluster_portal.base.models import RestoredCopy
from cluster_portal.mail import outbox
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.backup.desk_tasks import assign_tasks_after_restore
from cluster_portal.operations.backup.replaced import ReplacedDatabase

SUBJECTS_SHOWN = 10
# After this long, nobody is waiting any more for a log-in code or link that they asked for.
URGENT_EMAIL_LIFETIME = timedelta(minutes=10)


@dataclass(frozen=True)
class Evidence:
    """The sources of what happened after the backup. `ask` puts a yes-or-no question to the administrator."""

    databases: list[ReplacedDatabase]
    ask: Callable[[str], bool]


@dataclass(frozen=True)
class Repair:
    """A change that makes up for something lost since the backup. `run` may return a warning for the administrator."""

    description: str
    run: Callable[[], str | None]


# These find the repairs, and change nothing. `contents.py` registers them.
PLANNERS: list[Callable[[Evidence], list[Repair]]] = []


class HeldMail:
    """The queued emails of a paused portal, in three groups that are treated differently when it resumes."""

    def __init__(self, copy: RestoredCopy) -> None:
        """Split the emails that are queued in a restored, paused portal into three querysets.

        `expired` has the log-in codes and links that nobody waits for any more. The others are in `before_backup` or
        `after_backup`, by when they were queued. `copy` records the time of the backup.
        """
        queued = OutgoingMail.objects.filter(status=OutgoingMail.Status.QUEUED)
        self.expired = queued.filter(urgent=True, created_at__lt=timezone.now() - URGENT_EMAIL_LIFETIME)
        others = queued.exclude(pk__in=self.expired)
        # The original portal kept running after the backup, so it has probably sent these already.
        self.before_backup = others.filter(created_at__lte=copy.backed_up_at)
        self.after_backup = others.filter(created_at__gt=copy.backed_up_at)


def describe_backlog(copy: RestoredCopy, repairs: list[Repair]) -> list[str]:
    """Return lines of text that list the emails and the repairs waiting for the restored portal to resume."""
    held = HeldMail(copy)
    return [
        f"Emails that waited when the backup was made, and have probably been sent since: {held.before_backup.count()}",
        *frequent_subjects(held.before_backup),
        f"Emails written since: {held.after_backup.count()}",
        *frequent_subjects(held.after_backup),
        f"Codes and links that people no longer wait for, and that are discarded: {held.expired.count()}",
        *(repair.description for repair in repairs),
    ]


def frequent_subjects(mails: QuerySet[OutgoingMail]) -> list[str]:
    """Return an indented line for each of the emails' most frequent subjects, with its count."""
    counted = mails.order_by().values_list("subject").annotate(count=Count("pk")).order_by("-count", "subject")
    lines = [f"    {count} × {subject}" for subject, count in counted[:SUBJECTS_SHOWN]]
    if counted[SUBJECTS_SHOWN:].exists():
        lines.append("    …")
    return lines


@transaction.atomic
def resume(copy: RestoredCopy, repairs: list[Repair], discard_backed_up_emails: bool) -> list[str]:
    """End the pause of a restored portal, so that it sends emails and runs tasks again. Return the repairs' warnings.

    Expired log-in codes and links are always discarded. Emails that were already queued when the backup was made are
    discarded only on request.
    """
    held = HeldMail(copy)
    if discard_backed_up_emails:
        outbox.discard(held.before_backup)
    outbox.discard(held.expired)
    warnings = []
    for repair in repairs:
        if warning := repair.run():
            warnings.append(warning)
    assign_tasks_after_restore(copy.backed_up_at)
    copy.delete()
    outbox.trigger_delivery_on_commit()
    return warnings
