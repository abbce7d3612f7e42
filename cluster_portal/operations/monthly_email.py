"""The monthly email to the coordinator's staff, with what waits for them, last month's figures and the latest seal.

The yearly report shows the same figures.
"""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta

from django.utils import timezone

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.permissions import DeskArea, staff_with_access, works_on
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.operations.checks import debian, run_check
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.mail_kinds import RESTART_WARNING, UPDATES_WARNING
from cluster_portal.operations.models import Seal

# The email is sent only in this many days at the start of a month. Later it would be old news.
LAST_DAY_TO_SEND = 7


@dataclass(frozen=True)
class Counted:
    """A figure in the monthly email and the yearly report. `words` is its label.

    `count` takes the first and last day of a period. `whole_list` takes a year, and returns the URL of the desk's list
    with the counted records.
    """

    words: LazyText
    count: Callable[[date, date], int]
    whole_list: Callable[[int], str] = lambda year: ""


# `contents.py` registers the figures, and the function that counts the applications which wait for the staff.
COUNTED: list[Counted] = []
WAITING_APPLICATIONS: list[Callable[[], int]] = []


def queue_monthly_email() -> None:
    """Queue an email to the staff with last month's figures and the latest checksum (seal) of the history.

    Do nothing after the month's LAST_DAY_TO_SEND, if the email has been queued already, or if no seal exists.
    """
    today = timezone.localdate()
    last_day = today.replace(day=1) - timedelta(days=1)
    first_day = last_day.replace(day=1)
    key = f"month:{last_day:%Y-%m}"
    seal = Seal.objects.last()
    if today.day > LAST_DAY_TO_SEND or seal is None or OutgoingMail.objects.filter(occasion=key).exists():
        return
    waiting = sum(count() for count in WAITING_APPLICATIONS)
    recipients = []
    for user in staff_with_access():
        own_context = {"waiting": waiting if works_on(user, DeskArea.APPLICATIONS) else 0}
        recipients.append(Recipient(user.email, user.language, str(user), alone=own_context))
    queue_mails(
        key=key,
        recipients=recipients,
        template="operations/emails/month",
        context={
            "month": first_day,
            "counts": [(figure.words, figure.count(first_day, last_day)) for figure in COUNTED],
            "seal": seal,
            "server": _server_warning(),
        },
        topic="month",
    )


def _server_warning() -> LazyText:
    finding = run_check(debian.security_updates)
    if finding.state == State.OK:
        return ""
    if finding == debian.NEEDS_RESTART:
        return RESTART_WARNING
    return UPDATES_WARNING
