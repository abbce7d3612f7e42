"""Fields for a number of people, places or days. Django's own field reads "2.000" as 2."""

from django import forms
from django.core.exceptions import ValidationError
from django.db import models
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.money import format_amount, parse_amount
from cluster_portal.base.text.cleaning import PlainInMigrations


class CountFormField(forms.IntegerField):
    """A form field for a whole number, whose thousands may be separated as those of an amount are."""

    default_error_messages = {"invalid": _("Enter a whole number, such as 25 or 1200.")}

    def prepare_value(self, value: object) -> object:
        """Write a stored number as the user would type it. What the user has typed stays as it is."""
        if isinstance(value, int):
            return format_amount(value)
        return value

    def to_python(self, value: object) -> int | None:
        if value is None or not str(value).strip():
            return None
        number = parse_amount(str(value))
        if number is None:
            raise ValidationError(self.error_messages["invalid"], "invalid")
        return super().to_python(number)


class _Count(PlainInMigrations):
    def formfield(self, *args: object, **kwargs: object) -> forms.Field | None:
        return super().formfield(*args, **{"form_class": CountFormField, **kwargs})  # type: ignore[arg-type]


class CountField(_Count, models.PositiveIntegerField):
    pass


class SmallCountField(_Count, models.PositiveSmallIntegerField):
    pass
