"""Codes of organisations: the Lithuanian company code, and the VAT code of any country of the EU."""

import re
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
    """`text` as codes are kept: capitals without spaces, dots and dashes ("110 053-842" → "110053842")."""
    return clean(clean_line(text), " .-").upper()


def clean_vat_code(text: str) -> str:
    """The same of a VAT code; digits alone get the country's letters ("100 001 919 017" → "LT100001919017")."""
    code = clean_code(text)
    return f"LT{code}" if re.fullmatch("[0-9]{9}|[0-9]{12}", code) else code


def company_code_is_valid(code: str) -> bool:
    """Whether the check digit of `code` is right: it is that of a VAT code. Seven digits (before 2004) carry none and
    hold.
    """
    if re.fullmatch(r"[0-9]{7}", code):
        return True
    return bool(re.fullmatch(r"[0-9]{9}", code)) and check_digit(code[:8]) == code[8]


def vat_code_is_valid(code: str) -> bool:
    """Whether `code`, which begins with the letters of a country of the EU, is as long as there and has the right check
    digits.
    """
    return code.isalnum() and vat.is_valid(code)


class CodeField(CleanField, models.CharField):
    """A company code. A form takes it however it is typed; how long it is, the validators of its shape say.

    A wrong check digit is refused, unless the record says that it was confirmed (`<field>_confirmed`) or another has
    the code already.
    """

    clean_value = staticmethod(clean_code)
    is_valid = staticmethod(company_code_is_valid)

    def clean(self, value: Any, model_instance: models.Model | None) -> Any:
        code = super().clean(value, model_instance)
        if not code or self.is_valid(code) or getattr(model_instance, f"{self.name}_confirmed", False):
            return code
        if not self.model._default_manager.filter(**{self.name: code}).exists():
            raise ValidationError(_("The check digit of “%(code)s” is wrong.") % {"code": code}, "check_digit")
        return code

    @property
    def validators(self) -> Any:
        """A new list each time, so that CharField does not add its own of the length, which would say the
        same again.
        """
        return list(super().validators)

    def formfield(self, **kwargs: Any) -> Any:
        code: Any = super().formfield(**{**kwargs, "form_class": TypedCode, "max_length": None})
        code.clean_value = type(self).clean_value
        return code


class VatCodeField(CodeField):
    """A VAT code."""

    clean_value = staticmethod(clean_vat_code)
    is_valid = staticmethod(vat_code_is_valid)


class TypedCode(forms.CharField):
    """A code in a form: cleaned before it is looked at."""

    clean_value = staticmethod(clean_code)

    def to_python(self, value: Any) -> str:
        return self.clean_value(super().to_python(value) or "")
