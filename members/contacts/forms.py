"""The two forms in which people choose whether to be listed. Nothing else may set `User.in_contacts` to True."""

from typing import Any

from crispy_forms.templatetags.crispy_forms_filters import as_crispy_form
from django import forms
from django.utils.functional import cached_property
from django.utils.safestring import SafeString
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.page_cache.parts import cached_part
from members.contacts.listing import ContactEntry, may_be_listed, preview_own_entry
from members.models import User
from members.people.forms import DetailsForm, NameForm


class ListMeForm(NameForm):
    """The answer “yes” to the question on the start page. It has a field for each detail that the account lacks."""

    class Meta:
        model = User
        fields = ("first_name", "last_name", "job_title", "phone")
        labels = DetailsForm.Meta.labels
        widgets = DetailsForm.Meta.widgets

    @cached_property
    def entry_preview(self) -> ContactEntry:
        """Return the entry that members would see."""
        return preview_own_entry(self.instance)

    @property
    def add_missing_details_label(self) -> str:
        """Return the text that unfolds the fields. It names what is missing."""
        if "first_name" in self.fields or "last_name" in self.fields:
            return gettext("Add your name")
        if "phone" not in self.fields:
            return gettext("Add your job title")
        if "job_title" not in self.fields:
            return gettext("Add your phone number")
        return gettext("Add your job title and phone number")

    @property
    def fields_html(self) -> SafeString:
        """Render the fields. They are empty until the form is posted, because it asks only for what is missing."""
        if self.is_bound:
            return as_crispy_form(self)
        return _render_blank_fields(tuple(self.fields))

    def save(self, commit: bool = True) -> User:
        """List the person, save the details that they added, and return them. `commit` is ignored."""
        self.instance.in_contacts = True
        self.instance.save(update_fields=["in_contacts", *self.fields])
        return self.instance


@cached_part
def _render_blank_fields(names: tuple[str, ...]) -> SafeString:
    """Render these fields of a `ListMeForm` that belongs to nobody."""
    form = ListMeForm()
    form.fields = {name: form.fields[name] for name in names}
    return as_crispy_form(form)


class DetailsAndListingForm(DetailsForm):
    """The form of “My details”, with the choice to be listed for those whom it concerns."""

    # Radio buttons, unlike a checkbox, tell “no” from a request that lacks the field.
    in_contacts = forms.NullBooleanField(
        label=_("May we show you in the contacts?"),
        help_text=_(
            "Logged-in members would see your name, job title, organisation, email address and phone number. The"
            " public would not."
        ),
        widget=forms.RadioSelect(choices=[(True, _("Yes, show me")), (False, _("No, do not show me"))]),
    )

    field_order = ["first_name", "last_name", "job_title", "phone", "in_contacts"]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Offer the choice to those who could be listed.

        A person who has agreed keeps it while they represent no active member, so that they can always withdraw.
        """
        super().__init__(*args, **kwargs)
        if self.instance.in_contacts or may_be_listed(self.instance):
            self.initial["in_contacts"] = self.instance.in_contacts
        else:
            self.remove_field("in_contacts")

    def save(self, commit: bool = True) -> User:
        choice = self.cleaned_data.get("in_contacts")
        if choice is not None:
            self.instance.in_contacts = choice
        return super().save(commit)
