"""Tells the coordinator of a restore, because she may see neither the terminal nor the paused portal's banner."""

from datetime import datetime, timedelta

from django.utils import formats, timezone, translation
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.models import Task
from cluster_portal.desk.permissions import DeskArea, staff_with_access

# The start page shows three tasks, and a task has room for 300 characters.
TEXTS = (
    _(
        "The portal was set back to a backup (%(moment)s), and everything later was lost. Repeat what you and your"
        " colleagues did since. Start with removals of people, erasures that are still missing, and changes of events."
        " Enter payments before you send notices or reminders."
    ),
    _(
        "Tell members, applicants and guests that the portal was set back (%(moment)s). They must repeat later votes,"
        " registrations, cancellations, answers, applications, proposals, figures, unsubscribing, and changes of people"
        " and passwords. Nobody needs to pay twice."
    ),
    _(
        "Check the votes. Those that were open in the backup (%(moment)s) and are still open were extended, and can end"
        " differently. Cancel any that you had already cancelled. Ask the founders to vote on applications again. Open"
        " later votes again."
    ),
)


def assign_tasks_after_restore(backed_up_at: datetime) -> None:
    """Give the tasks to each of the staff who work on all areas, in that person's language."""
    for person in staff_with_access(*DeskArea.values):
        due_on = timezone.localdate()
        # The start page names only the earliest tasks, so these must come before the person's others.
        if earliest := Task.objects.open().filter(assignee=person).first():
            due_on = min(due_on, earliest.due_on - timedelta(days=1))
        with translation.override(person.language):
            moment = formats.date_format(timezone.localtime(backed_up_at), "DATETIME_FORMAT")
            for text in TEXTS:
                Task.objects.create(text=text % {"moment": moment}, due_on=due_on, assignee=person)
