"""What happens in the portal, counted: for the month's email to the coordinator's staff, which holds the last seal as
well, and for the report on the year.
"""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta

from django.utils import timezone
from django.utils.functional import Promise

from cluster_portal.desk.permissions import staff
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.operations.models import Seal

FIRST_DAYS = 7  # when the email goes out: later in a month it would be no news


@dataclass(frozen=True)
class Counted:
    """`count` is given the first and the last day; `whole_list` leads to what was counted of a year."""

    words: str | Promise
    count: Callable[[date, date], int]
    whole_list: Callable[[int], str] = lambda year: ""


COUNTED: list[Counted] = []


def tell() -> None:
    """Queue the email on last month, in the first days of the next one; once, however often this is called."""
    today = timezone.localdate()
    last = today.replace(day=1) - timedelta(days=1)
    key, seal = f"month:{last:%Y-%m}", Seal.objects.last()
    if today.day > FIRST_DAYS or seal is None or OutgoingMail.objects.filter(occasion=key).exists():
        return
    first = last.replace(day=1)
    queue_mails(
        key=key,
        recipients=[Recipient(user.email, user.language, str(user)) for user in staff()],
        template="operations/emails/month",
        context={
            "month": first,
            "counts": [(counted.words, counted.count(first, last)) for counted in COUNTED],
            "seal": seal,
        },
        topic="month",
    )
