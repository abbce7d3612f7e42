"""The form field for plain text of several lines."""

from django import forms

from cluster_portal.base.lazy_text import LazyText


def textarea_field(
    label: LazyText, help_text: LazyText = "", max_length: int = 5000, rows: int = 6, *, required: bool = True
) -> forms.CharField:
    widget = forms.Textarea(attrs={"rows": rows})
    return forms.CharField(label=label, help_text=help_text, max_length=max_length, required=required, widget=widget)
