"""Specific form errors, such as "Enter the name of the organisation." instead of Django's generic ones."""

from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from django import forms
from django.core.validators import MaxLengthValidator
from django.db.models.fields import BLANK_CHOICE_LABEL
from django.forms.utils import ErrorList, pretty_name
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext_lazy

from cluster_portal.base.lazy_text import LazyText

# For these field types, the prompt also replaces the errors about an invalid value.
STRICT_FIELDS = (forms.IntegerField, forms.DateField, forms.DateTimeField, forms.EmailField, forms.ChoiceField)
INVALID_VALUE_CODES = ("invalid", "invalid_choice", "min_value", "max_value")


class Prompts(forms.BaseForm):
    """A form mixin whose errors say what to enter in an empty or invalid field, and by how much a text is too long.

    `prompts` maps field names to messages. A field that is not in it gets a message built from its label. Messages
    that a field declares in its own `error_messages` are left alone.
    """

    prompts: ClassVar[Mapping[str, LazyText]] = {}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Build the form, then replace its fields' generic error messages with ones that say what to enter."""
        super().__init__(*args, **kwargs)
        self.prompt_fields()

    def prompt_fields(self) -> None:
        """Give every field specific error messages, a label for its blank choice and a clearer length check.

        The messages come from the form's `prompts`. A form that adds fields in `__init__` must call this again.
        """
        for name, field in self.fields.items():
            set_error_messages(name, field, self.prompts.get(name))
            label_blank_choice(field, self.prompts.get(name))
            allow_overlong_input(field)

    def non_field_errors(self) -> ErrorList:
        """Return the form's non-field errors plus those of its hidden fields, which templates would not show."""
        errors = super().non_field_errors().copy()
        for field in self.hidden_fields():
            errors.extend(field.errors.data)
        return errors


def set_error_messages(name: str, field: forms.Field, prompt: LazyText | None) -> None:
    """Replace the field's generic "required" error with the message `prompt`, or with one built from its label.

    For numbers, dates, email addresses and choices, `prompt` also replaces the errors about an invalid value. Messages
    that the field declares itself are kept.
    """
    messages: dict[str, Any] = field.error_messages
    if messages["required"] == _default_error_message(field, "required"):
        messages["required"] = prompt or format_lazy(_("Fill in “{label}”."), label=field.label or pretty_name(name))
    if prompt and isinstance(field, STRICT_FIELDS):
        for code in INVALID_VALUE_CODES:
            if messages.get(code) == _default_error_message(field, code):
                messages[code] = prompt


def label_blank_choice(field: forms.Field, prompt: LazyText | None) -> None:
    """Relabel Django's blank option of a choice field with the text `prompt`, or else "Choose" or "Not chosen"."""
    if prompt:
        label = str(prompt)
    elif field.required:
        label = str(_("Choose"))
    else:
        label = str(_("Not chosen"))
    label = label.removesuffix(".")
    blank_choice = ("", BLANK_CHOICE_LABEL)
    if isinstance(field, forms.ModelChoiceField):
        if field.empty_label == BLANK_CHOICE_LABEL:
            field.empty_label = label
    elif isinstance(field, forms.ChoiceField) and isinstance(field.choices, Iterable):
        field.choices = [("", label) if choice == blank_choice else choice for choice in field.choices]


class AtMost(MaxLengthValidator):
    """A maximum-length validator whose message says by how many characters the text is too long."""

    message = ngettext_lazy(
        "The text is %(excess)d character too long: at most %(limit_value)d fit.",
        "The text is %(excess)d characters too long: at most %(limit_value)d fit.",
        "excess",
    )

    def __call__(self, value: str) -> None:
        excess = len(value) - self.limit_value
        if excess > 0:
            raise forms.ValidationError(self.message, self.code, {"excess": excess, "limit_value": self.limit_value})


def allow_overlong_input(field: forms.Field) -> None:
    """Let users enter too long a text in the field, and show an error that says how much too long it is.

    This removes the widget's `maxlength`, at which browsers silently cut pasted text. A textarea gets `data-limit`
    instead, for the character counter in `portal.js`.
    """
    limit = field.widget.attrs.pop("maxlength", None)
    if limit and isinstance(field.widget, forms.Textarea):
        field.widget.attrs["data-limit"] = limit
    validators = []
    for validator in field.validators:
        if type(validator) is MaxLengthValidator:
            validator = AtMost(validator.limit_value)
        validators.append(validator)
    field.validators = validators


def _default_error_message(field: forms.Field, code: str) -> LazyText | None:
    for cls in type(field).__mro__:
        messages: Mapping[str, LazyText] = vars(cls).get("default_error_messages", {})
        if code in messages:
            return messages[code]
    return None
