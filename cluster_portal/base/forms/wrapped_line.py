"""Form fields for one line of text, which may be too long for an ordinary input."""

from django import forms
from django.utils.text import capfirst

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import clean_line


class SingleLineField(forms.CharField):
    """A form field for one line of text, which is cleaned as a `LineField` stores it."""

    def to_python(self, value: object) -> str:
        """Return the text with single spaces and without invisible characters."""
        return clean_line(super().to_python(value) or "")


class WrappedLineField(SingleLineField):
    """One optional line of text. It is typed in a text area, so that all of it is in sight."""

    def __init__(self, label: LazyText, max_length: int, rows: int = 2) -> None:
        super().__init__(
            label=capfirst(label), max_length=max_length, required=False, widget=forms.Textarea({"rows": rows})
        )
