"""Forms that know what they were opened on."""

import json
import re
from copy import copy
from hashlib import sha256
from typing import Any, ClassVar

from django import forms
from django.contrib.auth.base_user import AbstractBaseUser
from django.db.models import Manager
from django.utils.functional import Promise, cached_property
from django.utils.translation import gettext

from cluster_portal.base.forms.changes import changes, comparable, in_words, last_editor, values
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.required import required


class SeenField(forms.CharField):
    """The hidden state of the record when its page was opened."""

    widget = forms.HiddenInput

    def has_changed(self, initial: Any, data: Any) -> bool:
        return False


class SeenForm(Prompts, forms.Form):
    """A form on what its page shows: it is refused once where that, its `state`, is another by now. The caller holds
    it.
    """

    stale: str | Promise  # why, and what to do

    seen = SeenField(label="", required=False)

    def __init__(self, *args: Any, state: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["seen"] = state

    def why_stale(self) -> str:
        return str(self.stale)

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean() or {}
        cleaned.pop("seen", None)
        now = self.initial["seen"]
        if self.data.get("seen", now) != now:
            why = self.why_stale()
            data: Any = copy(self.data)  # QueryDict's copy may be written to
            data["seen"] = now
            self.data = data
            raise forms.ValidationError(why, "stale")
        return cleaned


class OpenedForm(Prompts, forms.ModelForm):
    """A form that knows what it was opened on: the page carries a fingerprint of each stored value in `seen`.

    The caller locks the record and loads it under the lock.
    """

    holds_unsaved: ClassVar[bool] = False  # whether the record holds before anybody has saved it, as a default does

    seen = SeenField(label="", required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.names = [name for name in self.fields if name in {field.name for field in model_fields(self.instance)}]
        # What is stored; the form's own cleaning writes into the instance.
        self.stored = values(self.instance, self.names) if self.instance.pk or self.holds_unsaved else {}
        self.initial["seen"] = json.dumps(digests(self.stored))

    def fingerprints(self) -> dict[str, str]:
        """The fingerprints that the page carried."""
        try:
            seen = json.loads(self.data.get(self.add_prefix("seen")) or "{}")
        except (ValueError, RecursionError):
            return {}
        return seen if isinstance(seen, dict) else {}

    def changed_meanwhile(self) -> list[str]:
        """The names of the fields whose stored value is no longer the one that the page showed."""
        seen = self.fingerprints()
        return [name for name, now in digests(self.stored).items() if seen.get(name, now) != now]

    def leave_to_others(self) -> None:
        """Take out of `cleaned_data` what somebody else has changed meanwhile and this page only sent back as it had
        shown it: two who change different fields both get what they want.
        """
        for name in self.changed_meanwhile():
            if name in self.cleaned_data and self.is_as_shown(name, self.cleaned_data[name]):
                del self.cleaned_data[name]

    def is_as_shown(self, name: str, sent: Any) -> bool:
        """Whether the value that was sent is the one that the page carried."""
        return digests({name: comparable(sent)})[name] == self.fingerprints()[name]

    def seen_once_saved(self, stored: dict[str, Any]) -> str:
        """What the page carries on with after this form was saved and `stored` is there: it still shows what others
        have changed as it was.
        """
        saved = digests({name: stored[name] for name in self.names if name in self.cleaned_data})
        return json.dumps({**self.fingerprints(), **saved})

    def show_as_seen(self, stored: dict[str, Any]) -> None:
        """Let the page that shows this form again carry `stored`, which it tells of: sending it again is a decision."""
        data: Any = copy(self.data)  # QueryDict's copy may be written to
        data[self.add_prefix("seen")] = json.dumps(digests(stored))
        self.data = data

    def stored_in_words(self, name: str) -> str:
        """The stored value of a field as a person reads it."""
        return in_words(self.instance._meta.get_field(name), self.stored[name])


class EditForm(OpenedForm):
    """A form that does not silently overwrite what somebody else has saved since the page was opened.

    A stale page is refused once: what was typed stays, the message says who changed what, and saving again is then a
    decision. Where nothing was typed, as in the other rows of a list, what others have saved stays.
    """

    @cached_property
    def changed_data(self) -> list[str]:
        """What was typed: not what the page sends back as it has shown it, while somebody else has changed it."""
        moved = self.changed_meanwhile()
        return [name for name in super().changed_data if name not in moved or self.is_typed(name)]

    def is_typed(self, name: str) -> bool:
        """Whether the field has come back with another value than the page carried, as a file always does."""
        field = self.fields[name]
        try:
            return isinstance(field, forms.FileField) or not self.is_as_shown(name, field.clean(self[name].data))
        except forms.ValidationError:
            return True

    def clean(self) -> dict[str, Any]:
        super().clean()
        moved = self.changed_meanwhile()
        if moved and self.has_changed():
            self.show_as_seen(self.stored)
            raise forms.ValidationError(
                gettext(
                    "While you were writing, %(who)s changed this page. It now says: %(what)s. What you typed is kept"
                    " below; save again to replace it."
                ),
                "stale",
                {
                    "who": self.last_editor() or gettext("somebody else"),
                    "what": "; ".join(f"{self.fields[name].label} – {self.shown(name)}" for name in moved),
                },
            )
        for name in moved:
            stored = getattr(self.instance, name)
            self.cleaned_data[name] = stored.all() if isinstance(stored, Manager) else stored
        return self.cleaned_data

    def last_editor(self) -> AbstractBaseUser | None:
        """Who changed the record last, as far as the portal knows."""
        return last_editor(self.instance)

    def shown(self, name: str) -> str:
        """The stored value of a field in words, not too long for a message."""
        words = self.stored_in_words(name)
        return f"„{words[:200]}{'…' if len(words) > 200 else ''}“" if words else gettext("empty")

    def edits(self) -> list:
        """What saving has changed, as `Change`s; call it after `save`."""
        return changes(type(self.instance), self.stored, values(self.instance, self.names))


def model_fields(record: Any) -> list:
    """The fields of a record that a form can write."""
    return [*record._meta.concrete_fields, *record._meta.many_to_many]


def digests(stored: dict[str, Any]) -> dict[str, str]:
    """A short fingerprint of each value."""
    return {name: sha256(repr(value).encode()).hexdigest()[:16] for name, value in stored.items()}


MORE_ROWS = 100  # than there are, sent at once


class RecordRows(forms.BaseModelFormSet):
    """Rows of records on one page. Those whose records somebody else has removed since the page was opened are left
    out, and the page is refused once to say so.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.absolute_max = len(self.get_queryset()) + MORE_ROWS  # Django’s own two thousand take it half a minute
        self.lacks_some = self.is_bound and self.leave_out_removed()

    def leave_out_removed(self) -> bool:
        """Whether there were any. The other rows that were sent move up."""
        there, key = {str(record.pk) for record in self.get_queryset()}, required(required(self.model)._meta.pk).name
        total = self.total_form_count()  # no more than are taken, whatever was sent
        initial = min(self.initial_form_count(), total)
        kept = [row for row in range(initial) if self.data.get(f"{self.add_prefix(row)}-{key}") in there]
        if len(kept) == initial:
            return False
        places = {str(row): place for place, row in enumerate([*kept, *range(initial, total)])}
        data: Any = copy(self.data)
        of_row = re.compile(rf"{re.escape(required(self.prefix))}-(\d+)-(.+)")
        sent = [(match[1], match[2], data.pop(name)) for name in self.data if (match := of_row.fullmatch(name))]
        for row, name, values_sent in sent:
            if row in places:
                data.setlist(f"{self.add_prefix(places[row])}-{name}", values_sent)
        data[f"{self.prefix}-INITIAL_FORMS"], data[f"{self.prefix}-TOTAL_FORMS"] = len(kept), len(places)
        self.data = data
        del self.management_form
        return True

    def clean(self) -> None:
        super().clean()
        if self.lacks_some:
            raise forms.ValidationError(
                gettext("A row has been removed since you opened this page. Look at the others and save again.")
            )
