"""Forms for a user's own details, and for accounts at the desk."""

from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.forms.prompts import Prompts
from members.models import User
from members.people.email_addresses import users_with_address


class DetailsForm(EditForm):
    """The user's own name, job title, phone number and language."""

    class Meta:
        model = User
        fields = ("first_name", "last_name", "job_title", "phone", "language")
        labels = {"job_title": _("Job title (optional)"), "phone": _("Phone (optional)")}
        widgets = {
            "first_name": forms.TextInput(attrs={"autocomplete": "given-name"}),
            "last_name": forms.TextInput(attrs={"autocomplete": "family-name"}),
            "job_title": forms.TextInput(attrs={"autocomplete": "organization-title"}),
            "phone": forms.TextInput(attrs={"autocomplete": "tel", "inputmode": "tel"}),
        }
        help_texts = {
            "phone": _(
                "The coordinator’s staff see your job title and phone number. Members see them only if you"
                " choose to be shown in their contacts."
            ),
            "language": _("Your emails come in this language. For the coordinator’s staff, the desk uses it too."),
        }

    prompts = {
        "first_name": _("Enter your first name."),
        "last_name": _("Enter your last name."),
        "language": _("Choose a language."),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["first_name"].required = True
        self.fields["last_name"].required = True


class NameForm(Prompts, forms.ModelForm):
    """Asks for the user's first and last name. A name that the account already has gets no field."""

    prompts = DetailsForm.prompts

    class Meta:
        model = User
        fields = ("first_name", "last_name")
        widgets = DetailsForm.Meta.widgets

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name in self.Meta.fields:
            self.fields[name].required = name in NameForm.Meta.fields
            if getattr(self.instance, name):
                del self.fields[name]

    def save(self, commit: bool = True) -> User:
        """Save only the name fields that the form showed, and return the user. `commit` is ignored."""
        self.instance.save(update_fields=[name for name in self.Meta.fields if name in self.fields])
        return self.instance


class PersonForm(EditForm):
    """A user's account, as staff edit it at the desk."""

    class Meta:
        model = User
        fields = ("email", "first_name", "last_name", "job_title", "phone", "language")
        help_texts = {
            "phone": _(
                "Members see the job title and the phone number only if the person has chosen to be shown in their"
                " contacts."
            ),
        }

    prompts = {
        "email": _("Enter an email address, for example, vardas@example.org."),
        "language": _("Choose a language."),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Warn staff if the details that they enter here will not stay at the desk."""
        super().__init__(*args, **kwargs)
        if self.instance.in_contacts and "phone" in self.fields:
            self.fields["phone"].help_text = _(
                "The person has chosen to be shown in the members’ contacts. Ask them before you add a job title or a"
                " phone number, because members will see it."
            )

    def clean_email(self) -> str:
        """Return the email address in lower case, and reject it if it is new and an account already has it.

        The users table stays locked until the transaction ends.
        """
        email = self.cleaned_data["email"].lower()
        # The lock stops two concurrent requests from giving two accounts the same address.
        lock_table(User)
        if email != self.instance.email and users_with_address(email).exists():
            raise forms.ValidationError(gettext("There is already an account with this address."))
        return email
