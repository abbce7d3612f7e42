"""How long personal data are kept: `contents.py` lists what is erased after how long, the coordinator sets the time
within bounds, and each night what is older is erased. What was done stays on record, without the person.
"""

import logging
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.mail import outbox
from cluster_portal.operations.models import RetentionPeriod, RetentionRun

logger = logging.getLogger(__name__)
HOUR = 2  # after which the night's erasing is due


@dataclass(frozen=True)
class Rule:
    """`count` tells how many records are older than a time, `erase` erases them and returns how many.

    `warn` is called each night before: it tells people of what will soon be erased.
    """

    name: str
    title: str | Promise
    effect: str | Promise
    days: int
    least: int
    most: int
    count: Callable[[timedelta], int]
    erase: Callable[[timedelta], int]
    warn: Callable[[timedelta], None] = lambda kept: None


RULES = {
    "email-texts": Rule(
        "email-texts",
        _("Texts of emails"),
        _("A line stays: to whom, when and about what. What has failed keeps its text until it is dealt with."),
        settings.MAIL_KEEP_DAYS,
        min(30, settings.MAIL_KEEP_DAYS),
        max(730, settings.MAIL_KEEP_DAYS),
        lambda kept: outbox.old_contents(kept).count(),
        outbox.prune,
    )
}

# What else erases an address that has no account, when `manage.py forget` asks for it
FORGET_ADDRESS: list[Callable[[str], int]] = []


def periods() -> dict[str, int]:
    """For how many days each kind is kept."""
    chosen = dict(RetentionPeriod.objects.values_list("name", "days"))
    return {name: chosen.get(name, rule.days) for name, rule in RULES.items()}


def carry_out_when_due() -> None:
    """Erase what is too old, once a night. A rule that fails holds up no other; it is tried again each hour, and
    `doctor` tells.
    """
    now = timezone.localtime()
    kept = periods()
    for name, rule in RULES.items() if now.hour >= HOUR else ():
        try:
            with transaction.atomic():
                lock_table(RetentionRun)  # of two workers at once the second finds it done
                if RetentionRun.objects.filter(name=name, at__date=now.date()).exists():
                    continue
                rule.warn(timedelta(days=kept[name]))
                count = rule.erase(timedelta(days=kept[name]))
                RetentionRun.objects.create(name=name, at=now, count=count)
        except Exception:
            logger.exception("retention: “%s” failed, nothing of it was erased", name)


def last_runs() -> dict[str, RetentionRun]:
    """The last run of each rule."""
    return {run.name: run for run in RetentionRun.objects.order_by("name", "-at").distinct("name")}
