"""The desk's start page: what a new portal still needs, what waits for the person, what ends or begins when, and what
apps show beside it. `contents.py` lists all of it.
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
from cluster_portal.desk.models import Snooze
from cluster_portal.desk.permissions import Account, works_on
from cluster_portal.desk.rows import Group, Row, Source, groups, rows_of

WAITING_SHOWN = 5
DATES_SHOWN = 10


@dataclass(frozen=True)
class Item:
    """What to do and why. `is_done` gives a condition on the person's account; `page` is the name of the address where
    it is done, with the place there or its parameters ("admin:index#content"). `area` is whose work it is; what has
    none is everybody's own.
    """

    title: str | Promise
    why: str | Promise
    is_done: Callable[[], Any]
    page: str
    area: str = ""

    @property
    def address(self) -> str:
        name, place = re.fullmatch(r"([\w:-]+)(.*)", self.page).groups()  # type: ignore[union-attr]
        return reverse(name) + place


@dataclass(frozen=True)
class Part:
    """For those who work on its area: a template, and what it gets as `part` at each visit; nothing is shown of an
    empty one.
    """

    template: str
    content: Callable[[], Any]
    area: str


CHECKLIST: list[Item] = []  # nobody ticks anything off: the data say what is done
CHECKLIST_SNOOZED = "checklist"  # as its `Snooze` names it
# A row is gone when what it asks for is done. Until then it can be snoozed until a day, or marked as seen: then it
# comes back when something new has happened to its record, or when the record waits again after it had been done.
WAITING: list[Source] = []
DATES: list[Source] = []
PARTS: list[Part] = []


class SnoozeForm(Prompts, forms.Form):
    """Which row of what waits is not shown until which day; without a day until its record changes."""

    source = forms.ChoiceField(
        choices=lambda: [(name, name) for name in (*(source.name for source in WAITING), CHECKLIST_SNOOZED)]
    )
    record = forms.CharField(max_length=40)
    until = forms.DateField(required=False, error_messages={"invalid": _("Choose a day to snooze until.")})

    def clean_until(self) -> date | None:
        """From tomorrow to a year from now: what is put off for longer is forgotten."""
        until, today = self.cleaned_data["until"], timezone.localdate()
        if until and not today < until <= today + timedelta(days=366):
            raise ValidationError(_("Choose a day from tomorrow to a year from now."))
        return until


def checklist(person: Account) -> list[Item]:
    """What the person has left to do: one statement. Nothing while the list is snoozed."""
    items = [item for item in CHECKLIST if not item.area or works_on(person, item.area)]
    snoozed = Snooze.objects.filter(person=OuterRef("pk"), source=CHECKLIST_SNOOZED, until__gt=timezone.localdate())
    account = get_user_model()._base_manager.filter(~Exists(snoozed), pk=person.pk)
    done = account.values_list(*(item.is_done() for item in items)).first() or ()
    return [item for item, is_done in zip(items, done, strict=False) if not is_done]


def waiting_for(person: Account, sources: list[Source]) -> list[Group]:
    """What waits of these sources, the oldest first."""
    # Most sources have nothing snoozed, and to ask each for it would take a third of the page's time.
    snoozed = {*Snooze.objects.filter(person=person.pk).values_list("source", flat=True)}
    records = [awake(source, person) if source.name in snoozed else source.records(person) for source in sources]
    return groups(sources, [rows_of(*pair, WAITING_SHOWN) for pair in zip(sources, records, strict=True)])


def awake(source: Source, person: Account) -> QuerySet:
    """The source's records without those that the person has snoozed."""
    records = source.records(person).annotate(waiting_since=Cast(source.moment, DateTimeField()))
    snoozed = Snooze.objects.filter(person=person.pk, source=source.name, record=Cast(OuterRef("pk"), TextField()))
    return records.filter(
        ~Exists(
            snoozed.filter(Q(until__gt=timezone.localdate()) | Q(until=None, snoozed_at__gte=OuterRef("waiting_since")))
        )
    )


def dates_to_come(person: Account, sources: list[Source]) -> list[Row]:
    """The next dates of these sources, the nearest first."""
    found = [row for source in sources for row in rows_of(source, source.records(person), DATES_SHOWN)]
    return sorted(found, key=attrgetter("moment"))[:DATES_SHOWN]
