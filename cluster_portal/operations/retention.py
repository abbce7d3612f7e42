"""Retention of personal data: the rules for how long it is stored, and the nightly run that erases it.

`contents.py` registers the rules of each app. The coordinator may change a rule's period within its bounds. The history
of what happened remains, but without the personal data.
"""

import logging
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.mail import outbox
from cluster_portal.operations.models import RetentionPeriod, RetentionRun

logger = logging.getLogger(__name__)
# The nightly run is due from this hour of local time.
NIGHTLY_RUN_HOUR = 2


@dataclass(frozen=True)
class Rule:
    """A retention rule for one kind of personal data.

    `days` is the default period, and `least` and `most` are the bounds for the coordinator's choice. `effect` explains
    to people what erasing does.

    The three functions take the retention period. `count` returns how many records are older than it. `erase` erases
    those records and returns their number. `warn` runs every night just before `erase`, to notify people whose data
    will be erased soon. Pages leave a rule out while `applies` says that the cluster has no such data.
    """

    name: str
    title: LazyText
    effect: LazyText
    days: int
    least: int
    most: int
    count: Callable[[timedelta], int]
    erase: Callable[[timedelta], int]
    warn: Callable[[timedelta], None] = lambda period: None
    applies: Callable[[], bool] = lambda: True


RULES = {
    "email-texts": Rule(
        name="email-texts",
        title=_("Texts and attachments of emails, except the texts of letters to members"),
        effect=_("A line stays: to whom, when and about what. Failed emails and drafts stay whole until dealt with."),
        days=settings.MAIL_KEEP_DAYS,
        least=min(30, settings.MAIL_KEEP_DAYS),
        most=max(730, settings.MAIL_KEEP_DAYS),
        count=lambda period: outbox.prunable_email_bodies(period).count(),
        erase=outbox.delete_old_email_bodies,
    )
}

# `manage.py forget` calls these functions to erase the email address of a person without an account from each app.
FORGET_ADDRESS: list[Callable[[str], object]] = []


def retention_days_by_rule() -> dict[str, int]:
    """Map each retention rule's name to the number of days for which its personal data is stored.

    That is the number that the coordinator has chosen, or else the rule's default.
    """
    chosen = dict(RetentionPeriod.objects.values_list("name", "days"))
    return {name: chosen.get(name, rule.days) for name, rule in RULES.items()}


def run_due_retention_rules() -> None:
    """Erase old personal data by running each retention rule that has not run today, from NIGHTLY_RUN_HOUR on.

    A rule may first warn the people whose data will be erased soon. A rule that fails is rolled back and does not stop
    the others. It is tried again every hour, and `manage.py doctor` reports it if it keeps failing.
    """
    now = timezone.localtime()
    days_by_rule = retention_days_by_rule()
    if now.hour < NIGHTLY_RUN_HOUR:
        return
    for name, rule in RULES.items():
        try:
            with transaction.atomic():
                # If two workers run at once, the second waits here and then finds that the rule has run.
                lock_table(RetentionRun)
                if RetentionRun.objects.filter(name=name, at__date=now.date()).exists():
                    continue
                period = timedelta(days=days_by_rule[name])
                rule.warn(period)
                count = rule.erase(period)
                RetentionRun.objects.create(name=name, at=now, count=count)
        except Exception:
            logger.exception("retention: “%s” failed, nothing of it was erased", name)


def last_runs() -> dict[str, RetentionRun]:
    """Return the most recent run of each retention rule, by the rule's name."""
    return {run.name: run for run in RetentionRun.objects.order_by("name", "-at").distinct("name")}
