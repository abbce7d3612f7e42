"""Forms for a user's own details, and for accounts and roles at the desk."""

from typing import Any, ClassVar

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm, RecordFormSet
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import RecordSelect
from members.models import Representative, User
from members.people.access import cleaning_up_lost_roles
from members.people.email_addresses import users_with_address
from members.people.roles import emailing_role_changes
from members.people.voters import VOTER_ROLE_HINT, founders_losing_last_voter, require_no_voter_confirmation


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


class RepresentativeForm(EditForm):
    """A user's role in a member.

    The caller must lock the roles table, so that two concurrent requests cannot both make the same user a voter.
    """

    class Meta:
        model = Representative
        fields = ("member", "user", "role")
        help_texts = {"role": VOTER_ROLE_HINT}

    prompts = {
        "member": _("Choose the member."),
        "user": _("Choose the person."),
        "role": _("Choose the role."),
    }

    def clean(self) -> dict[str, Any]:
        """Reject a role that the user already has in the member, and a voter role that is not allowed.

        Only a founder can have a voter, and a user can vote for only one founder.
        """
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
        if role == Representative.Role.VOTER:
            if not member.is_founder:
                self.add_error("role", gettext("Only a founder has a vote; choose another role."))
            elif other := others.select_related("member").first():
                self.add_error(
                    "user", gettext("This person already votes on behalf of %(name)s.") % {"name": other.member}
                )
        return cleaned

    def validate_constraints(self) -> None:
        """Skip Django's constraint check, because `clean` does it with clearer messages.

        The database still enforces the constraints.
        """


class RepresentativeFormSet(RecordFormSet, forms.BaseInlineFormSet):
    """The inline roles of a member or a user at the desk.

    Saving sends the same notifications as when a member's representatives change the roles themselves.
    """

    by: ClassVar[User]  # The user who saves the page.
    consequences: list[str]  # Messages that say what saving did to the people who were removed.

    def add_fields(self, form: forms.ModelForm, index: int | None) -> None:
        """Add the formset's fields to a row, and pass its select widgets their selected objects to save queries."""
        super().add_fields(form, index)
        for field in form.fields.values():
            widget = getattr(field.widget, "widget", None)
            if isinstance(widget, RecordSelect) and form.instance.pk:
                widget.chosen = getattr(form.instance, widget.field.name)

    def clean(self) -> None:
        """Reject two voter roles for one user, and ask for confirmation if a founder would lose its last voter.

        The question is a ValidationError, and submitting the form again confirms it. No confirmation is needed if
        another row of the formset gives that founder a new voter.
        """
        super().clean()
        voter_forms = [
            form
            for form in self.forms
            if form.cleaned_data.get("role") == Representative.Role.VOTER and not form.cleaned_data.get("DELETE")
        ]
        # The formset is an inline of a user or of a member. Its rows lack that field, so `self.instance` supplies it.
        voter_pks = {(form.cleaned_data.get("user") or self.instance).pk for form in voter_forms}
        if len(voter_pks) < len(voter_forms):
            raise forms.ValidationError(gettext("A person votes on behalf of one founder only, and once."))
        unchanged = {
            form.instance.pk for form in voter_forms if {"role", "user", "member"}.isdisjoint(form.changed_data)
        }
        gone = {form.instance.pk for form in self.initial_forms} - unchanged
        with_voter = {form.cleaned_data.get("member") or self.instance for form in voter_forms}
        require_no_voter_confirmation(
            self.data, [founder for founder in founders_losing_last_voter(gone) if founder not in with_voter]
        )

    def save(self, commit: bool = True) -> list[Representative]:
        """Save the roles, and email the people affected.

        People who have no role left in a member also lose what depended on it, such as event places and pending
        invitations. `self.consequences` is set to sentences that say what they lost.
        """
        roles = Representative.objects.filter(**{self.fk.name: self.instance})
        before = set(roles.values_list("member", "user"))
        with emailing_role_changes(roles, self.by), cleaning_up_lost_roles(roles, self.by) as self.consequences:
            saved = super().save(commit)
        for role in saved:
            if (role.member_id, role.user_id) not in before:
                role.user.ask_again_about_contacts()
        return saved


class PersonForm(EditForm):
    """A user's account, as staff edit it at the desk."""

    class Meta:
        model = User
        fields = ("email", "first_name", "last_name", "job_title", "phone", "language", "is_active")
        labels = {"is_active": _("The account is active")}
        help_texts = {
            "phone": _(
                "Members see the job title and the phone number only if the person has chosen to be shown in their"
                " contacts."
            ),
            "is_active": _(
                "Without it the person cannot log in, gets no email and loses the role of voter. They are no longer a "
                "member’s contact person, and lose their places at coming events that admit no guests."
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

    def clean(self) -> dict[str, Any]:
        """Ask for confirmation if deactivating this account would leave a founder without a voter.

        The question is a ValidationError, and submitting the form again confirms it.
        """
        cleaned = super().clean()
        if cleaned.get("is_active") is False:
            roles = Representative.objects.filter(user=self.instance.pk)
            require_no_voter_confirmation(self.data, founders_losing_last_voter(roles.values_list("pk", flat=True)))
        return cleaned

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
