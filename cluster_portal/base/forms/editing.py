"""Forms with optimistic locking: they detect that the data changed after their page was rendered.

They compare fingerprints of the values and not a version number, so two people can edit different fields of a record.
"""

import json
import re
from collections.abc import Iterable, Mapping
from copy import copy
from hashlib import sha256
from pprint import saferepr
from typing import Any, ClassVar

from django import forms
from django.contrib.auth.base_user import AbstractBaseUser
from django.db.models import Field, Manager, Model
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict
from django.utils.functional import cached_property
from django.utils.translation import gettext

from cluster_portal.base.forms.changes import (
    Change,
    diff_field_values,
    format_field_value,
    get_forward_field,
    normalise_for_comparison,
    snapshot_field_values,
)
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.history import RecordEdit, recent_revisions
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.shortening import shorten

# The number of characters of a stored value that the message about an edit conflict quotes.
QUOTED_LENGTH = 200


class ShownStateField(forms.CharField):
    """A hidden field that carries the record's state at the time when the page was rendered."""

    widget = forms.HiddenInput

    def has_changed(self, initial: Any, data: Any) -> bool:
        """Return False, so that this hidden field never counts as an edit by the user."""
        return False


class OptimisticLockForm(Prompts, forms.Form):
    """A form that rejects the first submit if `state` has changed since the page was rendered.

    The caller must lock the record before computing `state`. If that comes from `state_of_fields`, the rejected page
    shows the current value in each of those fields that the user has not edited.
    """

    # The error message for a stale page. It says what has changed and what to do.
    stale: LazyText

    seen = ShownStateField(label="", required=False)

    def __init__(self, *args: Any, state: str, **kwargs: Any) -> None:
        """Put `state`, a fingerprint of the displayed data, into a hidden field to detect concurrent changes."""
        super().__init__(*args, **kwargs)
        self.initial["seen"] = state

    def why_stale(self) -> str:
        return str(self.stale)

    def clean(self) -> dict[str, Any]:
        """Reject the form if someone changed the displayed data after the page was rendered.

        The hidden field `seen` is then updated, so that a second submit is accepted.
        """
        cleaned = super().clean() or {}
        cleaned.pop("seen", None)
        current_state = self.initial["seen"]
        if self.data.get("seen", current_state) != current_state:
            message = self.why_stale()
            self.refresh_untouched_fields()
            # The page is shown again with the current state, so that a second submit is accepted.
            self.data = copy_data_with_value(self.data, "seen", current_state)
            raise forms.ValidationError(message, code="stale")
        return cleaned

    def is_as_shown(self, name: str, sent: object) -> bool:
        return _hash_submitted(sent) == _parse_fingerprints(self.data["seen"]).get(name)

    def refresh_untouched_fields(self) -> None:
        """Show the current value in each field that the user has not edited, or the next submit would undo it."""
        for name, sent in self.cleaned_data.items():
            if self.is_as_shown(name, sent):
                self.data = copy_data_with_value(self.data, name, self[name].initial)


class OptimisticLockModelForm(Prompts, forms.ModelForm):
    """A model form whose hidden field `seen` carries a fingerprint of each value that the page displayed.

    The caller must lock the record, and load it after taking the lock.
    """

    # True if an unsaved instance is already in effect (a default), so that it can be stale too.
    holds_unsaved: ClassVar[bool] = False
    # The fields that show the stored value instead of the submitted one, because only someone else has changed them.
    refreshed: frozenset[str] = frozenset()

    seen = ShownStateField(label="", required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Remember the record's stored values, and put their hashes into a hidden field to detect concurrent edits."""
        super().__init__(*args, **kwargs)
        model_field_names = {field.name for field in writable_model_fields(self.instance)}
        self.names = [name for name in self.fields if name in model_field_names]
        # The stored values are copied first, because validation writes the submitted ones into the instance.
        self.stored: dict[str, Any] = {}
        if self.instance.pk or self.holds_unsaved:
            self.stored = snapshot_field_values(self.instance, self.names)
        self.initial["seen"] = json.dumps(hash_field_values(self.stored))

    def __getitem__(self, name: str) -> forms.BoundField:
        """Return a refreshed field as a newly opened page would show it."""
        if name not in self.refreshed:
            return super().__getitem__(name)
        unbound = copy(self)
        unbound.is_bound = False
        return self.fields[name].get_bound_field(unbound, name)

    def remove_field(self, name: str) -> None:
        """Remove the field of a model from the form, and from the detection of concurrent edits."""
        del self.fields[name]
        self.names.remove(name)
        self.stored.pop(name, None)

    def fingerprints(self) -> dict[str, str]:
        """Return the hashes of the values that the page displayed, by field name, from the hidden field `seen`.

        Return {} if that field is missing or malformed.
        """
        return _parse_fingerprints(self.data.get(self.add_prefix("seen")))

    def changed_meanwhile(self) -> list[str]:
        """Return the names of the fields whose stored value has changed since the page was rendered."""
        seen = self.fingerprints()
        return [name for name, current in hash_field_values(self.stored).items() if seen.get(name, current) != current]

    def leave_to_others(self) -> None:
        """Remove from `cleaned_data` the fields that someone else has changed and this user has not edited.

        Two people who edit different fields then both keep their changes.
        """
        for name in self.changed_meanwhile():
            if name in self.cleaned_data and self.is_as_shown(name, self.cleaned_data[name]):
                del self.cleaned_data[name]

    def is_edited(self, name: str) -> bool:
        """Return whether the user submitted another value for the field than the page displayed.

        File fields and invalid values always count as edited.
        """
        field = self.fields[name]
        if isinstance(field, forms.FileField):
            return True
        try:
            submitted = field.clean(self[name].data)
        except forms.ValidationError:
            return True
        return not self.is_as_shown(name, submitted)

    def is_as_shown(self, name: str, sent: object) -> bool:
        """Return whether the submitted value of a field equals the value that the page displayed."""
        return _hash_submitted(sent) == self.fingerprints()[name]

    def seen_once_saved(self, stored: dict[str, Any]) -> str:
        """Return the new value for the hidden field `seen`, for a page that stays open after saving.

        That field detects concurrent edits: it is JSON with a hash of each displayed value. The saved fields get new
        hashes from `stored`, the record's values after saving. The other fields keep their hashes, because the page
        still displays their old values.
        """
        saved = hash_field_values({name: stored[name] for name in self.names if name in self.cleaned_data})
        return json.dumps({**self.fingerprints(), **saved})

    def show_as_seen(self, stored: dict[str, Any]) -> None:
        """Update the hidden field that detects concurrent edits, so that the next submit is not rejected as stale.

        `stored` has the record's current values by field name. The fields that only someone else has changed are
        refreshed, or the next submit would write their old values back.
        """
        self.refreshed |= {
            name for name in self.changed_meanwhile() if name in self.fields and not self.is_edited(name)
        }
        self.data = copy_data_with_value(self.data, self.add_prefix("seen"), json.dumps(hash_field_values(stored)))

    def stored_in_words(self, name: str) -> str:
        return format_field_value(get_forward_field(self.instance, name), self.stored[name])


class EditForm(OptimisticLockModelForm):
    """A model form that does not silently overwrite what someone else has saved since the page was rendered.

    A stale page is rejected once. The user's input is preserved, the error says who changed what, and a second submit
    overwrites only the fields that this user edited. If the user edited nothing, as in the untouched rows of a list,
    the other person's changes are kept without an error.
    """

    @cached_property
    def changed_data(self) -> list[str]:
        """Return the fields that this user edited, excluding those that only someone else has changed."""
        changed_by_others = self.changed_meanwhile()
        return [name for name in super().changed_data if name not in changed_by_others or self.is_edited(name)]

    def clean(self) -> dict[str, Any]:
        """Reject the form once if someone else changed the record while this user was editing it.

        If this user edited nothing, the other person's values are kept without an error.
        """
        super().clean()
        changed_by_others = self.changed_meanwhile()
        if changed_by_others and self.has_changed():
            editor = self.last_editor()
            self.show_as_seen(self.stored)
            raise forms.ValidationError(
                gettext(
                    "While you were writing, %(who)s changed this page. It now says: %(what)s. What you typed is kept"
                    " below. Saving again replaces only the fields that you changed."
                ),
                code="stale",
                params={
                    "who": editor or gettext("somebody else"),
                    "what": "; ".join(
                        f"{self.fields[name].label} – {self.quote_stored(name)}" for name in changed_by_others
                    ),
                },
            )
        for name in changed_by_others:
            # A subclass may also watch a value that is kept in another record.
            stored = getattr(self.instance, name, self.stored[name])
            if isinstance(stored, Manager):
                stored = stored.all()
            self.cleaned_data[name] = stored
        return self.cleaned_data

    def last_editor(self) -> AbstractBaseUser | None:
        """Return the author of the last revision, if that made the changes which this page has missed.

        Erasable fields have no history, and an older revision's author had nothing to do with them.
        """
        for revision in self.revisions()[:1]:
            if {change.field.name for change in revision.changes}.issuperset(self.changed_meanwhile()):
                return revision.who
        return None

    def revisions(self) -> list[RecordEdit]:
        if self.instance.pk is None or not hasattr(self.instance, "events"):
            return []
        return recent_revisions(self.instance)

    def quote_stored(self, name: str) -> str:
        text = self.stored_in_words(name)
        if not text:
            return gettext("empty")
        return f"„{shorten(text, QUOTED_LENGTH)}“"

    def edits(self) -> list[Change]:
        """Return the changes that `save` has made to the record. Call it after saving."""
        return diff_field_values(type(self.instance), self.stored, snapshot_field_values(self.instance, self.names))


def copy_data_with_value(data: Mapping[str, Any], name: str, value: object) -> Mapping[str, Any]:
    if isinstance(data, MultiValueDict):
        # Unlike the original, the copy of a QueryDict is mutable.
        copied = copy(data)
        copied.setlist(name, value if isinstance(value, list) else [value])
        return copied
    return {**data, name: value}


def merge_ticks(stored: Iterable[object], shown: Iterable[object], sent: Iterable[object]) -> list[str]:
    """Return the `stored` ticks of a list of checkboxes, with the changes that a user made from `shown` to `sent`."""
    current, before, after = (set(map(str, ticks)) for ticks in (stored, shown, sent))
    return sorted((current | (after - before)) - (before - after))


def writable_model_fields(record: Model | type[Model]) -> list[Field]:
    """Return the concrete and many-to-many fields of a model, which are the ones that a form can write."""
    return [*record._meta.concrete_fields, *record._meta.many_to_many]


def hash_field_values(stored: dict[str, Any]) -> dict[str, str]:
    # Unlike `repr`, this sorts the keys of a dictionary, which PostgreSQL returns in an order of its own.
    return {name: sha256(saferepr(value).encode()).hexdigest()[:16] for name, value in stored.items()}


def state_of_fields(stored: Mapping[str, object]) -> str:
    """Return a state from which a form can tell which of these fields the user has edited."""
    return json.dumps({name: _hash_submitted(value) for name, value in stored.items()})


def _hash_submitted(value: object) -> str:
    return hash_field_values({"sent": normalise_for_comparison(value)})["sent"]


def _parse_fingerprints(seen: str | None) -> dict[str, str]:
    try:
        fingerprints = json.loads(seen or "{}")
    except ValueError, RecursionError:
        return {}
    return fingerprints if isinstance(fingerprints, dict) else {}


# The number of extra rows that one POST may contain beyond those that exist.
EXTRA_ROWS_MAX = 100


class RecordFormSet(forms.BaseModelFormSet):
    """A model formset that tolerates records which someone else has deleted since the page was rendered.

    Their rows are dropped, and the formset is rejected once with a message that says so.
    """

    data: QueryDict

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Limit the number of forms, and drop the submitted rows whose records have been deleted in the meantime."""
        super().__init__(*args, **kwargs)
        # Django's default allows 2,000 forms, which take half a minute to process.
        self.absolute_max = len(self.get_queryset()) + EXTRA_ROWS_MAX
        self.has_dropped_rows = False
        if self.is_bound:
            self.has_dropped_rows = self.drop_deleted_rows()

    def drop_deleted_rows(self) -> bool:
        """Remove the rows of deleted records from the submitted data, and return whether there were any."""
        existing_pks = {str(record.pk) for record in self.get_queryset()}
        pk_name = require_not_none(require_not_none(self.model)._meta.pk).name
        # Django caps the total at `absolute_max`, whatever the request claims.
        count = min(self.initial_form_count(), self.total_form_count())
        surviving = [row for row in range(count) if self.data.get(f"{self.add_prefix(row)}-{pk_name}") in existing_pks]
        if len(surviving) == count:
            return False
        self.data = self._renumbered_data(surviving)
        self.data[f"{self.prefix}-INITIAL_FORMS"] = str(len(surviving))
        self.data[f"{self.prefix}-TOTAL_FORMS"] = str(len(surviving))
        # The cached management form still has the old counts.
        del self.management_form
        return True

    def _renumbered_data(self, rows: list[int]) -> QueryDict:
        """Return a mutable copy of the submitted data that has only these rows, renumbered from 0."""
        new_indexes = {str(row): index for index, row in enumerate(rows)}
        row_field = re.compile(rf"{re.escape(require_not_none(self.prefix))}-(?P<row>\d+)-(?P<field>.+)")
        data = copy(self.data)
        renamed = {}
        for name, submitted in self.data.lists():
            match = row_field.fullmatch(name)
            if match is None:
                continue
            del data[name]
            if match["row"] in new_indexes:
                prefix = self.add_prefix(new_indexes[match["row"]])
                renamed[f"{prefix}-{match['field']}"] = submitted
        for name, submitted in renamed.items():
            data.setlist(name, submitted)
        return data

    def clean(self) -> None:
        """Reject the formset once if someone else has deleted the record of one of its rows."""
        super().clean()
        if self.has_dropped_rows:
            raise forms.ValidationError(
                gettext("A row has been removed since you opened this page. Look at the others and save again.")
            )
