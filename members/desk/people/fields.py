"""The form fields with which the desk's steps ask for a person."""

from django import forms
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.lazy_text import LazyText
from members.models import Member


def name_field() -> forms.Field:
    return _field_like("contact_name", _("First and last name"))


def email_field(*, required: bool = False) -> forms.Field:
    field = _field_like("contact_email", _("Email address"))
    field.required = required
    field.error_messages["invalid"] = _("Enter an email address, for example, vardas@example.org.")
    return field


def phone_field() -> forms.Field:
    return _field_like("contact_phone", _("Phone (optional)"))


def _field_like(name: str, label: LazyText) -> forms.Field:
    field = forms.fields_for_model(Member, [name], help_texts={name: ""})[name]
    field.label = label
    # The browser would offer the details of the user who is typing.
    field.widget.attrs["autocomplete"] = "off"
    return field
