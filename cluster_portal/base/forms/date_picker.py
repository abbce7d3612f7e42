"""The form field for a day that is chosen in the browser's own calendar."""

from django import forms


class DatePickerField(forms.DateField):
    # A browser's date input accepts only this format, whatever the language of the page.
    widget = forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
