"""A form field for a line that is too long for an ordinary input."""

from django import forms
from django.utils.text import capfirst

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import clean_line


class WrappedLineField(forms.CharField):
    """One optional line of text. It is typed in a text area, so that all of it is in sight."""

    def __init__(self, label: LazyText, max_length: int, rows: int = 2) -> None:
        super().__init__(
            label=capfirst(label), max_length=max_length, required=False, widget=forms.Textarea({"rows": rows})
        )

    def to_python(self, value: object) -> str:
        return clean_line(super().to_python(value) or "")
