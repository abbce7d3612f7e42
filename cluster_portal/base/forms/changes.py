"""What changed in a record, in words, and against pages that have gone stale."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, date, datetime
from difflib import SequenceMatcher
from itertools import takewhile
from pathlib import PurePath
from typing import Any, NamedTuple

from django.contrib.admin.models import LogEntry
from django.contrib.auth.base_user import AbstractBaseUser
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import FieldDoesNotExist
from django.db import models
from django.utils.functional import Promise
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date

WORDS_BEFORE = 60  # characters of what has not changed


def own_field(model: models.Model | type[models.Model], name: str) -> models.Field:
    """The field of that name; raises FieldDoesNotExist where it is a relation that only points here."""
    field = model._meta.get_field(name)
    if not isinstance(field, models.Field):
        raise FieldDoesNotExist(name)
    return field


def values(record: models.Model, names: Iterable[str]) -> dict[str, Any]:
    """The record's value of each named field in a form that can be kept and compared: related objects by their keys."""
    found: dict[str, Any] = {}
    for name in names:
        field = own_field(record, name)
        if field.many_to_many:
            found[name] = sorted(item.pk for item in getattr(record, name).all()) if record.pk else []
        elif isinstance(field, models.FileField):
            found[name] = getattr(record, name).name or ""
        else:
            found[name] = comparable(getattr(record, field.attname))
    return found


def comparable(value: Any) -> Any:
    """A value of a record or a form in a shape that can be kept and compared: rows by their keys."""
    if isinstance(value, models.Model):
        return value.pk
    if isinstance(value, models.QuerySet):
        return sorted(row.pk for row in value)
    if isinstance(value, datetime):
        return value.astimezone(UTC)  # as the database gives it; a form gives the local time
    return value if isinstance(value, int | float | list | date | None) else str(value)


class Passage(NamedTuple):
    """Some words of a value, and whether the other value lacks them."""

    text: str
    differs: bool


@dataclass(frozen=True)
class Change:
    """One field's change; its label and values are put into words in the language of the moment."""

    field: Any
    before: Any
    after: Any

    @property
    def label(self) -> str:
        return str(capfirst(self.field.verbose_name))

    @property
    def old(self) -> str:
        return "" if self.is_picture else in_words(self.field, self.before)

    @property
    def new(self) -> str:
        return self.logo_notice if self.is_picture else in_words(self.field, self.after)

    @property
    def logo_notice(self) -> str:
        """What is shown in place of the two values when the field is a logo."""
        return _("New logo") if self.after else _("Logo removed")

    @property
    def language(self) -> str:
        """That of a field for texts in one language; empty for others."""
        return next((code for code in ("lt", "en") if self.field.name.endswith(f"_{code}")), "")

    @property
    def is_picture(self) -> bool:
        """The name of a picture's file and the code of a drawing tell nobody anything."""
        return isinstance(self.field, models.ImageField) or str(self.after).startswith("<svg ")

    @property
    def difference(self) -> tuple[str, str]:
        """Both values from a few words before they differ: of a long text a list shows only the beginning."""
        old, new = self.old, self.new
        alike = sum(1 for _same in takewhile(lambda pair: pair[0] == pair[1], zip(old, new, strict=False)))
        start = old.rfind(" ", 0, max(0, alike - WORDS_BEFORE)) + 1
        return (f"… {old[start:]}", f"… {new[start:]}") if start else (old, new)

    @property
    def sides(self) -> dict[str, list[Passage]]:
        """Both values, `old` and `new`, in the parts in which they are alike or differ; of long ones alike only the
        ends.
        """
        old, new = (re.findall(r"\S+\s*", f"{text} ") for text in (self.old, self.new))
        sides: dict[str, list[Passage]] = {"old": [], "new": []}
        for kind, *ends in SequenceMatcher(None, old, new).get_opcodes():
            for side, words in (("old", old[ends[0] : ends[1]]), ("new", new[ends[2] : ends[3]])):
                text = "".join(words)
                if text:
                    sides[side].append(Passage(text, True) if kind != "equal" else Passage(shortened(text), False))
        return sides


def shortened(text: str) -> str:
    """The beginning and the end of a long text."""
    if len(text) <= 3 * WORDS_BEFORE:
        return text
    return f"{text[:WORDS_BEFORE].rpartition(' ')[0]} … {text[-WORDS_BEFORE:].partition(' ')[2]}"


def changes(model: type[models.Model], before: dict[str, Any], after: dict[str, Any]) -> list[Change]:
    """The fields whose values (see `values`) differ."""
    return [
        Change(model._meta.get_field(name), old, after[name])
        for name, old in before.items()
        if (old or "") != (after[name] or "")
    ]


def in_words(field: Any, value: Any) -> str:
    """A field's value (see `values`) as a person reads it; empty for nothing."""
    if isinstance(value, bool):
        return _("yes") if value else _("no")
    if value in (None, "", []):
        return ""
    if hasattr(field, "in_words"):
        return field.in_words(value)
    if isinstance(value, list) and isinstance(value[0], models.Model):  # read already, with many others
        return "; ".join(map(str, value))
    if field.many_to_many:
        found = field.related_model.objects.in_bulk(value)
        return "; ".join(str(found[key]) if key in found else _("(since removed)") for key in value)
    if isinstance(value, models.Model | Promise):  # read already, with many others
        return str(value)
    if field.is_relation:
        return str(field.related_model.objects.filter(pk=value).first() or value)
    if field.choices:
        return str(dict(field.flatchoices).get(value, value))
    if isinstance(value, list):
        names = dict(field.base_field.flatchoices) if hasattr(field, "base_field") else {}
        return ", ".join(str(names.get(one, one)) for one in value)
    if isinstance(value, date):
        return short_date(value)
    return PurePath(value).name if isinstance(field, models.FileField) else str(value)


def last_editor(record: models.Model) -> AbstractBaseUser | None:
    """Who changed the record last at the desk, as far as its log knows."""
    kind = ContentType.objects.get_for_model(record)
    entry = LogEntry.objects.filter(content_type=kind, object_id=record.pk).select_related("user").first()
    return entry.user if entry else None
