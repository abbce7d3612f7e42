"""The desk's start page: the setup checklist, to-do items, upcoming dates and the parts that apps add.

`contents.py` lists the contents of each.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta
from operator import attrgetter
from typing import Any

from django import forms
from django.contrib.auth import get_user_model
from django.core.exceptions import ValidationError
from django.db.models import DateTimeField, Exists, OuterRef, Q, QuerySet, TextField
from django.db.models.functions import Cast
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.required import required
from cluster_portal.desk.models import Snooze
from cluster_portal.desk.permissions import Account, works_on
from cluster_portal.desk.rows import Group, Row, Source, groups, rows_of

WAITING_SHOWN = 5
DATES_SHOWN = 10


@dataclass(frozen=True)
class Item:
    """An entry in the setup checklist of a new portal."""

    title: str | Promise
    why: str | Promise
    # A function that returns a boolean SQL expression, which is evaluated on the current user's row.
    is_done: Callable[[], Any]
    # The URL name of the page where it is done, optionally with a fragment or a query string: "admin:index#content".
    page: str
    # The `DeskArea` whose staff see the item. If it is empty, all staff do.
    area: str = ""

    @property
    def address(self) -> str:
        """Return the URL of the page on which the user can complete this checklist item."""
        url_name, suffix = required(re.fullmatch(r"([\w:-]+)(.*)", self.page)).groups()
        return reverse(url_name) + suffix


@dataclass(frozen=True)
class Part:
    """A custom block on the start page, for the staff who work on `area`.

    `content` is called on each visit, and the template gets its result as `part`. If that is empty, nothing is shown.
    """

    template: str
    content: Callable[[], Any]
    area: str


# Nobody ticks an item off. Whether it is done is computed from the data.
CHECKLIST: list[Item] = []
# The value of `Snooze.source` for the checklist.
CHECKLIST_SNOOZED = "checklist"
# The to-do items. An item disappears when its work is done. Until then it can be snoozed until a date, or marked as
# seen. A seen item returns when its record changes, or when the record needs attention again after it was done.
WAITING: list[Source] = []
DATES: list[Source] = []
PARTS: list[Part] = []


def snooze_source_choices() -> list[tuple[str, str]]:
    """Return the choices for what staff can hide from the start page: each to-do list and the checklist."""
    names = [source.name for source in WAITING] + [CHECKLIST_SNOOZED]
    return [(name, name) for name in names]


class SnoozeForm(Prompts, forms.Form):
    """The form that hides a to-do item until a date or, without a date, until its record changes."""

    source = forms.ChoiceField(choices=snooze_source_choices)
    record = forms.CharField(max_length=40)
    until = forms.DateField(required=False, error_messages={"invalid": _("Choose a day to snooze until.")})

    def clean_until(self) -> date | None:
        """Return the date until which the to-do item is hidden, or None. It must be from tomorrow to a year from now.

        An item that was hidden for longer would be forgotten.
        """
        until = self.cleaned_data["until"]
        today = timezone.localdate()
        if until and not today < until <= today + timedelta(days=366):
            raise ValidationError(_("Choose a day from tomorrow to a year from now."))
        return until


def checklist(person: Account) -> list[Item]:
    """Return the items of the portal's setup checklist that the person has yet to complete, using one query.

    The list is empty while the person has snoozed the checklist.
    """
    items = [item for item in CHECKLIST if not item.area or works_on(person, item.area)]
    snoozed = Snooze.objects.filter(person=OuterRef("pk"), source=CHECKLIST_SNOOZED, until__gt=timezone.localdate())
    account = get_user_model()._base_manager.filter(~Exists(snoozed), pk=person.pk)
    done = account.values_list(*(item.is_done() for item in items)).first() or ()
    return [item for item, is_done in zip(items, done, strict=False) if not is_done]


def waiting_for(person: Account, sources: list[Source]) -> list[Group]:
    """Return the to-do items for the person's start page, as one group for each list in `sources` that has any.

    A group has its oldest WAITING_SHOWN items. Items that the person has hidden (snoozed) are left out.
    """
    # Most sources have no snoozes. Checking for them in every source's query would take a third of the page's time.
    snoozed_sources = set(Snooze.objects.filter(person=person.pk).values_list("source", flat=True))
    rows_by_source = []
    for source in sources:
        records = source.records(person)
        if source.name in snoozed_sources:
            records = without_snoozed(records, source, person)
        rows_by_source.append(rows_of(source, records, WAITING_SHOWN))
    return groups(sources, rows_by_source)


def without_snoozed(records: QuerySet, source: Source, person: Account) -> QuerySet:
    """Return the `records` of the to-do list `source`, without those that the person has hidden from the start page.

    A record is hidden until a chosen date or, if it was marked as seen, until it changes.
    """
    records = records.annotate(waiting_since=Cast(source.moment, DateTimeField()))
    snoozes = Snooze.objects.filter(person=person.pk, source=source.name, record=Cast(OuterRef("pk"), TextField()))
    until_later = Q(until__gt=timezone.localdate())
    seen_since_last_change = Q(until=None, snoozed_at__gte=OuterRef("waiting_since"))
    return records.filter(~Exists(snoozes.filter(until_later | seen_since_last_change)))


def dates_to_come(person: Account, sources: list[Source]) -> list[Row]:
    """Return the first DATES_SHOWN upcoming dates, such as deadlines, for the person's start page, earliest first."""
    rows = []
    for source in sources:
        rows += rows_of(source, source.records(person), DATES_SHOWN)
    return sorted(rows, key=attrgetter("moment"))[:DATES_SHOWN]
