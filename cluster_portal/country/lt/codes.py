"""Model fields and validation for Lithuanian company codes and EU VAT codes."""

import re
from collections.abc import Callable
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.db import models
from django.utils.translation import gettext as _
from stdnum.eu import vat
from stdnum.lt.pvm import calc_check_digit as check_digit
from stdnum.util import clean

from cluster_portal.base.text.cleaning import CleanField, clean_line


def clean_code(text: str) -> str:
    """Return a company or VAT code in upper case, without spaces, dots and dashes: "110 053-842" gives "110053842"."""
    return clean(clean_line(text), " .-").upper()


def clean_vat_code(text: str) -> str:
    """Return a VAT code in upper case, without spaces, dots and dashes. A bare 9 or 12 digits get the prefix "LT"."""
    code = clean_code(text)
    if re.fullmatch("[0-9]{9}|[0-9]{12}", code):
        return f"LT{code}"
    return code


def company_code_is_valid(code: str) -> bool:
    """Return whether a company code has nine digits with a correct check digit, or seven digits.

    The check digit is calculated as for a VAT code. The seven-digit codes from before 2004 have none.
    """
    if re.fullmatch(r"[0-9]{7}", code):
        return True
    return bool(re.fullmatch(r"[0-9]{9}", code)) and check_digit(code[:8]) == code[8]


def vat_code_is_valid(code: str) -> bool:
    """Return whether the code is a valid EU VAT code: a country prefix, the right length and correct check digits."""
    return code.isalnum() and vat.is_valid(code)


class CodeField(CleanField, models.CharField):
    """A model field for a company code. Spaces, dots and dashes are removed, and validators check the length.

    A wrong check digit is rejected, unless the record's `<field>_confirmed` is true or a stored record already has the
    code.
    """

    clean_value = staticmethod(clean_code)
    is_valid = staticmethod(company_code_is_valid)

    def clean(self, value: Any, model_instance: models.Model | None) -> Any:
        """Normalise and validate a company or VAT code, and reject it if its check digit is wrong.

        Such a code is still accepted if the instance's `<field>_confirmed` is true, or if a stored record already has
        it.
        """
        code = super().clean(value, model_instance)
        if not code or self.is_valid(code) or getattr(model_instance, f"{self.name}_confirmed", False):
            return code
        if not self.model._default_manager.filter(**{self.name: code}).exists():
            raise ValidationError(_("The check digit of “%(code)s” is wrong.") % {"code": code}, "check_digit")
        return code

    @property
    def validators(self) -> Any:
        """Return the field's validators as a new list on each access.

        This discards the length validator that CharField appends to the list, whose error would repeat that of the
        field's own validators.
        """
        return list(super().validators)

    def formfield(self, **kwargs: Any) -> Any:
        """Return a form field that removes spaces, dots and dashes from the code, and so has no maximum length."""
        # The typed code may be longer than the column, because of the separators that cleaning removes.
        overrides = {"form_class": TypedCode, "max_length": None, "clean_value": type(self).clean_value}
        return super().formfield(**{**kwargs, **overrides})


class VatCodeField(CodeField):
    """A model field for an EU VAT code, which is cleaned and checked like a company code."""

    clean_value = staticmethod(clean_vat_code)
    is_valid = staticmethod(vat_code_is_valid)


class TypedCode(forms.CharField):
    """A form field that normalises a code with `clean_value` before validating it."""

    def __init__(self, *, clean_value: Callable[[str], str] = clean_code, **kwargs: Any) -> None:
        self.clean_value = clean_value
        super().__init__(**kwargs)

    def to_python(self, value: Any) -> str:
        return self.clean_value(super().to_python(value) or "")
