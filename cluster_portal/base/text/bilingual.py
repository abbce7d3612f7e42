"""Bilingual content: a pair of fields, `<name>_lt` and `<name>_en`, that is read through one attribute."""

from typing import Any

from django.conf import settings
from django.db.models import F, TextField, Value
from django.db.models.functions import Coalesce, NullIf
from django.utils.translation import get_language


class Bilingual:
    """A descriptor that reads `<name>_en` in English and `<name>_lt` otherwise.

    If that field is empty, it falls back to the other one. Declare it on a model as `name = Bilingual()`.
    """

    def __set_name__(self, owner: type, name: str) -> None:
        """Remember the attribute's name, from which the field names `<name>_lt` and `<name>_en` are built."""
        self.name = name

    def __get__(self, instance: Any, owner: type | None = None) -> Any:
        """Return the instance's text in the current language, or in the other language if that text is empty."""
        if instance is None:
            return self
        preferred, fallback = fields_current_language_first(self.name)
        return getattr(instance, preferred) or getattr(instance, fallback)


class BilingualF(F):
    """A query expression that reads a pair of fields as `Bilingual` does, in the current language."""

    name: str

    def resolve_expression(self, *args: Any, **kwargs: Any) -> Any:
        """Resolve to the field of the current language, or to the other one where that is empty."""
        preferred, fallback = fields_current_language_first(self.name)
        text = Coalesce(NullIf(preferred, Value("")), fallback, output_field=TextField())
        return text.resolve_expression(*args, **kwargs)


def current_language() -> str:
    """Return the code of the active language, or of the default one while translation is turned off."""
    return get_language() or settings.LANGUAGE_CODE


def fields_current_language_first(name: str) -> tuple[str, str]:
    """Return the field names `<name>_lt` and `<name>_en`, with that of the current language first."""
    if get_language() == "en":
        return f"{name}_en", f"{name}_lt"
    return f"{name}_lt", f"{name}_en"


def text_language(instance: object, name: str) -> str:
    """Return the language ("lt" or "en") in which the bilingual attribute `name` of the instance is displayed.

    That is the current language, unless only the other language has a text. A model whose Lithuanian field may hold an
    English text says so in a method `is_only_in_english(name)`.
    """
    if hasattr(instance, "is_only_in_english") and instance.is_only_in_english(name):
        return "en"
    preferred, fallback = fields_current_language_first(name)
    shown_field = preferred
    if not getattr(instance, preferred) and getattr(instance, fallback):
        shown_field = fallback
    return shown_field.removeprefix(f"{name}_")
