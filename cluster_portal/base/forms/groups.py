"""Groups of a long form's fields, which `templates/includes/field_groups.html` shows under their headings."""

from collections.abc import Iterable
from dataclasses import dataclass

from django import forms


@dataclass(frozen=True)
class FieldGroup:
    """Related fields under the heading `title`, if there is one. An optional group is folded while it is empty."""

    title: str
    fields: list[forms.BoundField]
    is_optional: bool = False

    @property
    def has_input(self) -> bool:
        """Whether any of the fields has a value or an error, which must not be folded away."""
        return any(field.value() or field.errors for field in self.fields)

    @property
    def has_errors(self) -> bool:
        return any(field.errors for field in self.fields)


def fields_named(form: forms.BaseForm, names: Iterable[str]) -> list[forms.BoundField]:
    return [form[name] for name in names if name in form.fields]
