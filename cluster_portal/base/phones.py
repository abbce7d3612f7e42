"""Phone numbers as people write them. Forms, imported lists and a cluster's file all follow these rules."""

import re
from typing import TYPE_CHECKING

from django import forms
from django.core.exceptions import ValidationError
from django.db import models
from django.utils.translation import gettext_lazy as _
from phonenumber_field import formfields, modelfields

WRITE_THE_NUMBER = _("Write the number with the country’s code, for example, +370 612 34567.")
FAX = re.compile(r"\b(faks|fax)", re.IGNORECASE)
# The end of a second number, as in "212 3456, 57" or "+49 30 123456 / 57". The phone number library would take it for
# an extension, or for more digits of the first. An earlier slash only follows the area code.
SHORTENED_NUMBER = re.compile(r"[,;] ?[0-9]|([0-9][^0-9]*){9}(/|\b(ir|arba|and|or)) *[0-9]")


def split_phones(text: str) -> list[str]:
    """Return the parts of the text that have enough digits to be phone numbers. A fax comes last."""
    # In some countries a slash follows the area code.
    text = re.sub(r"^(\+[0-9 ]{2,8})/", r"\1 ", text)
    parts = re.split(r"(?i:[,;/\n](?! ?(?:vid|ext)))|\b(?:ir|arba|and|or)\b", text)
    numbers = [part for part in parts if len(re.findall("[0-9]", part)) > 5]
    return sorted(numbers, key=lambda number: bool(FAX.search(number)))


def has_several_phones(text: str) -> bool:
    return len(split_phones(text)) > 1 or SHORTENED_NUMBER.search(remove_phone_labels(text)) is not None


def remove_phone_labels(text: str) -> str:
    """Return one phone number without the words before it and the remarks in brackets."""
    # "Vid." is Lithuanian for an extension, but the phone number library only knows "ext.".
    text = re.sub(r"(?i)[(,;]? *\bvid(inis)?\b\.? *((tel|nr)\b\.?)?(?= *[0-9])", " ext.", text)
    return re.sub(r"\([^0-9()]+\)|^[^0-9+(]+(?=[0-9+(])", "", text).strip()


class PhoneFormField(formfields.PhoneNumberField):
    # The library's widget would show two refused numbers as one with an extension.
    widget = forms.TelInput
    default_error_messages = {"invalid": WRITE_THE_NUMBER}

    def to_python(self, value: object) -> object:
        text = " ".join(str(value or "").split())
        if has_several_phones(text):
            raise ValidationError(_("Enter only one phone number. Write an extension as “ext. 12”."), "several")
        # A remark without a number is refused, rather than taken for an empty field.
        return super().to_python(remove_phone_labels(text) or text)


class PhoneField(modelfields.PhoneNumberField):
    if TYPE_CHECKING:

        def __set__(self, instance: models.Model, value: object) -> None: ...

    def deconstruct(self) -> tuple[object, ...]:
        """Describe the field to migrations as the library's own, because the column is the same."""
        name, _path, args, kwargs = super().deconstruct()
        return name, "phonenumber_field.modelfields.PhoneNumberField", args, kwargs

    def clean(self, value: object, model_instance: models.Model | None) -> object:
        """Read the text again as a form would, because the library has already parsed it in its own way."""
        return super().clean(PhoneFormField().to_python(getattr(value, "raw_input", None) or value), model_instance)

    def formfield(self, **kwargs: object) -> forms.Field | None:
        return super().formfield(**{"form_class": PhoneFormField, **kwargs})
