"""Forms of people: their own details, their accounts and roles."""

from typing import Any, ClassVar

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm, RecordRows
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import RecordSelect
from members.models import Representative, User
from members.people.addresses import people_with
from members.people.roles import announcing
from members.people.shutting_out import removing
from members.people.voters import ask_about_voters, left_without_voter


class DetailsForm(EditForm):
    class Meta:
        model = User
        fields = ("first_name", "last_name", "language")
        widgets = {
            "first_name": forms.TextInput(attrs={"autocomplete": "given-name"}),
            "last_name": forms.TextInput(attrs={"autocomplete": "family-name"}),
        }
        help_texts = {"language": _("The portal writes its emails to you in this language.")}

    prompts = {
        "first_name": _("Enter your first name."),
        "last_name": _("Enter your last name."),
        "language": _("Choose a language."),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["first_name"].required = self.fields["last_name"].required = True


class NameForm(Prompts, forms.ModelForm):
    """Asks a person who has no name in the portal yet for it; others see no field."""

    prompts = DetailsForm.prompts

    class Meta:
        model = User
        fields = ("first_name", "last_name")
        widgets = DetailsForm.Meta.widgets

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name in self.Meta.fields:
            self.fields[name].required = True
            if getattr(self.instance, name):
                del self.fields[name]

    def save(self, commit: bool = True) -> User:
        """Save the names that were given here, and nothing else of the person."""
        self.instance.save(update_fields=[name for name in self.Meta.fields if name in self.fields])
        return self.instance


class RepresentativeForm(EditForm):
    """A person's role in a member. The caller locks the table of roles: two who give the same person a vote come one
    after the other.
    """

    class Meta:
        model = Representative
        fields = ("member", "user", "role")
        help_texts = {
            "role": _(
                "A new voter may vote after 24 hours; the founder’s representatives and the other founders’ voters are"
                " told by email."
            )
        }

    prompts = {
        "member": _("Choose the member."),
        "user": _("Choose the person."),
        "role": _("Choose the role."),
    }

    def clean(self) -> dict[str, Any]:
        super().clean()
        cleaned = self.cleaned_data
        member = cleaned.get("member") or getattr(self.instance, "member", None)
        user = cleaned.get("user") or getattr(self.instance, "user", None)
        role = cleaned.get("role")
        if not (member and user and role):
            return cleaned
        others = Representative.objects.exclude(pk=self.instance.pk).filter(user=user.pk, role=role)
        if others.filter(member=member).exists():
            raise forms.ValidationError(gettext("This person already has this role in this organisation."))
        if role == Representative.Role.VOTER and not member.is_founder:
            self.add_error("role", gettext("Only a founder has a vote; choose another role."))
        elif role == Representative.Role.VOTER and (other := others.select_related("member").first()):
            self.add_error("user", gettext("This person already votes for %(name)s.") % {"name": other.member})
        return cleaned

    def validate_constraints(self) -> None:
        """`clean` has checked them, in words that people understand; the database keeps them all the same."""


class RepresentativeFormSet(RecordRows, forms.BaseInlineFormSet):
    """The roles on one page: no person votes twice. Those whom a change concerns get the email that members' own
    changes bring.
    """

    by: ClassVar[User]  # who saves the page
    consequences: list[str]  # what saving did to those who were removed

    def add_fields(self, form: forms.ModelForm, index: int | None) -> None:
        """Each row shows the person or member that was read with it."""
        super().add_fields(form, index)
        for field in form.fields.values():
            box = getattr(field.widget, "widget", None)
            if isinstance(box, RecordSelect) and form.instance.pk:
                box.chosen = getattr(form.instance, box.field.name)

    def clean(self) -> None:
        """Asks once whether a founder may be left without a voter; who comes in place of another is on the
        same page.
        """
        super().clean()
        voting = [
            form
            for form in self.forms
            if form.cleaned_data.get("role") == Representative.Role.VOTER and not form.cleaned_data.get("DELETE")
        ]
        if len({(form.cleaned_data.get("user") or self.instance).pk for form in voting}) < len(voting):
            raise forms.ValidationError(gettext("A person votes for one founder only, and once."))
        unchanged = {form.instance.pk for form in voting if not {"role", "user", "member"} & {*form.changed_data}}
        gone = {form.instance.pk for form in self.initial_forms} - unchanged
        founders = {form.cleaned_data.get("member") or self.instance for form in voting}
        ask_about_voters(self.data, [one for one in left_without_voter(gone) if one not in founders])

    def save(self, commit: bool = True) -> Any:
        roles = Representative.objects.filter(**{self.fk.name: self.instance})
        with announcing(roles, self.by), removing(roles) as self.consequences:
            return super().save(commit)


class PersonForm(EditForm):
    class Meta:
        model = User
        fields = ("email", "first_name", "last_name", "language", "is_active")
        labels = {"is_active": _("The account is active")}
        help_texts = {
            "is_active": _(
                "Without it the person cannot log in, gets no email and loses the role of voter. They are no longer a "
                "member’s contact person, and lose their places at coming events that admit no guests."
            ),
        }

    prompts = {
        "email": _("Enter an email address, for example, vardas@example.org."),
        "language": _("Choose a language."),
    }

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if self.instance.pk and cleaned.get("is_active") is False:
            roles = Representative.objects.filter(user=self.instance.pk)
            ask_about_voters(self.data, left_without_voter(roles.values_list("pk", flat=True)))
        return cleaned

    def clean_email(self) -> str:
        email = self.cleaned_data["email"].lower()
        lock_table(User)  # two who add the same person at once come one after the other
        if email != self.instance.email and people_with(email).exists():
            raise forms.ValidationError(gettext("There is already an account with this address."))
        return email
