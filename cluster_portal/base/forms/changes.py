"""Snapshots of a record's field values, and readable descriptions of the differences between them."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, date, datetime
from difflib import SequenceMatcher
from pathlib import PurePath
from typing import Any, NamedTuple

from django.core.exceptions import FieldDoesNotExist
from django.db import models
from django.utils.functional import Promise
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.text import plain
from cluster_portal.base.text.shortening import word_start
from cluster_portal.base.text.spacing import keep_spacing
from cluster_portal.base.text.typed_lists import listed

# The number of unchanged characters that are shown around a difference.
CONTEXT_LENGTH = 60


def get_forward_field(model: models.Model | type[models.Model], name: str) -> models.Field:
    field = model._meta.get_field(name)
    if not isinstance(field, models.Field):
        raise FieldDoesNotExist(name)
    return field


def snapshot_field_values(record: models.Model, names: Iterable[str]) -> dict[str, Any]:
    """Return the record's current values by field name, for later comparison.

    Related objects are given as primary keys, and files as their names.
    """
    return {name: _snapshot_value(record, name) for name in names}


def _snapshot_value(record: models.Model, name: str) -> object:
    """Return a field's value in a form that can be compared later: related objects as primary keys, files as names."""
    field = get_forward_field(record, name)
    if field.many_to_many:
        if not record.pk:
            return []
        return sorted(item.pk for item in getattr(record, name).all())
    if isinstance(field, models.FileField):
        return getattr(record, name).name or ""
    return normalise_for_comparison(getattr(record, field.attname))


def normalise_for_comparison(value: object) -> object:
    """Normalise a model or form value so that the two can be compared. Model instances become primary keys."""
    if isinstance(value, models.Model):
        return value.pk
    if isinstance(value, models.QuerySet):
        return sorted(row.pk for row in value)
    if isinstance(value, datetime):
        # The database returns UTC, whereas a form returns local time.
        return value.astimezone(UTC)
    if isinstance(value, int | float | list | date | None):
        return value
    return str(value)


class Passage(NamedTuple):
    """A run of words in a diff. `differs` is true if the other side of the diff lacks it."""

    text: str
    differs: bool


@dataclass(frozen=True)
class Change:
    """A change to one field. Its label and values are rendered in the language that is active when they are read."""

    field: models.Field
    before: object
    after: object

    @property
    def label(self) -> str:
        return str(capfirst(self.field.verbose_name))

    @property
    def old(self) -> str:
        if self.is_picture:
            return ""
        return format_field_value(self.field, self.before)

    @property
    def new(self) -> str:
        if self.is_picture:
            return self.picture_change_text
        return format_field_value(self.field, self.after)

    @property
    def is_noticeable(self) -> bool:
        """Return False for a time that changed only in its seconds, which are never shown."""
        return not isinstance(self.field, models.DateTimeField) or self.old != self.new

    @property
    def picture_change_text(self) -> str:
        """Return what is shown instead of the old and new values of a picture field."""
        if self.field.name == "picture":
            return _("New picture on the home page") if self.after else _("Picture removed from the home page")
        return _("New logo") if self.after else _("Logo removed")

    @property
    def language(self) -> str:
        for code in ("lt", "en"):
            if self.field.name.endswith(f"_{code}"):
                return code
        return ""

    @property
    def is_picture(self) -> bool:
        """Return whether the value is an image file or SVG source, which is not worth showing as text."""
        return isinstance(self.field, models.FileField) or str(self.after).startswith("<svg ")

    @property
    def shortened_old_and_new(self) -> tuple[str, str]:
        """Return the changed field's old and new text, replacing most of a long common beginning with "…".

        Lists truncate long texts, which would otherwise hide the change.
        """
        old = plain.join_into_one_line(keep_spacing(self.old))
        new = plain.join_into_one_line(keep_spacing(self.new))
        common_length = _common_prefix_length(old, new)
        start = word_start(old, common_length - CONTEXT_LENGTH)
        if start == 0:
            return old, new
        return f"… {old[start:]}", f"… {new[start:]}"

    @property
    def word_diff(self) -> dict[str, list[Passage]]:
        """Compare the field's old and new text word by word, and return {"old": passages, "new": passages}.

        Each passage is a run of words, with a flag for whether it differs. Long unchanged passages are shortened.
        """
        old = re.findall(r"\S+\s*", f"{self.old} ")
        new = re.findall(r"\S+\s*", f"{self.new} ")
        sides: dict[str, list[Passage]] = {"old": [], "new": []}
        for operation, old_start, old_end, new_start, new_end in SequenceMatcher(a=old, b=new).get_opcodes():
            texts = {"old": "".join(old[old_start:old_end]), "new": "".join(new[new_start:new_end])}
            for side, text in texts.items():
                if not text:
                    continue
                if operation == "equal":
                    sides[side].append(Passage(_truncate_middle(text), differs=False))
                else:
                    sides[side].append(Passage(text, differs=True))
        return sides


def _common_prefix_length(first: str, second: str) -> int:
    for index, (first_character, second_character) in enumerate(zip(first, second, strict=False)):
        if first_character != second_character:
            return index
    return min(len(first), len(second))


def _truncate_middle(text: str) -> str:
    """Replace the middle of a long text with an ellipsis, cutting between words."""
    if len(text) <= 3 * CONTEXT_LENGTH:
        return text
    beginning = text[: word_start(text, CONTEXT_LENGTH)].rstrip()
    end = text[word_start(text, len(text) - CONTEXT_LENGTH) :]
    return f"{beginning} … {end}"


def diff_field_values(model: type[models.Model], before: dict[str, Any], after: dict[str, Any]) -> list[Change]:
    """Return a `Change` for each field whose value differs between the dictionaries `before` and `after`.

    All falsy values, such as None, "" and 0, count as equal.
    """
    return [
        Change(get_forward_field(model, name), old, after[name])
        for name, old in before.items()
        if (old or "") != (after[name] or "")
    ]


def format_field_value(field: Any, value: Any) -> str:
    """Format a model field's value as readable text. An empty value gives "".

    Related objects may be given as primary keys, or as instances to save queries.
    """
    if isinstance(value, bool):
        return _("yes") if value else _("no")
    if value in (None, "", []):
        return ""
    if hasattr(field, "in_words"):
        return field.in_words(value)
    if isinstance(value, list) and isinstance(value[0], models.Model):
        return "; ".join(map(str, value))
    if field.many_to_many:
        related = field.related_model.objects.in_bulk(value)
        return "; ".join(str(related.get(pk, _("(since removed)"))) for pk in value)
    if isinstance(value, models.Model | Promise):
        return str(value)
    if field.is_relation:
        return str(field.related_model.objects.filter(pk=value).first() or value)
    if field.choices:
        return str(dict(field.flatchoices).get(value, value))
    if isinstance(value, list):
        labels = {}
        if hasattr(field, "base_field"):
            labels = dict(field.base_field.flatchoices)
        return listed(labels.get(item, item) for item in value)
    if isinstance(value, date):
        return short_date(value)
    if isinstance(field, models.FileField):
        return PurePath(value).name
    return str(value)
