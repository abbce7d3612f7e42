"""What is filled in in each section of an application."""

from typing import Any, ClassVar, NoReturn

from django import forms
from django.core import signing
from django.core.exceptions import ValidationError
from django.db.models import QuerySet
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Section
from applications.models.application import SECTION_FIELDS
from applications.workflow.admission import already_member
from applications.workflow.joining import PROMPTS, REGISTERED_ONLY_FIELDS
from cluster_portal.base.forms.changes import comparable, own_field
from cluster_portal.base.forms.editing import OpenedForm
from cluster_portal.base.requests.rate_limits import count_and_allow
from cluster_portal.base.text.bilingual import field_order
from cluster_portal.country.lt.codes import company_code_is_valid, vat_code_is_valid
from members.models import User
from members.organisation.forms import TagsField

ACCESS_SALT = "applications.form.access"
HOLDS = {"company_code": company_code_is_valid, "vat_code": vat_code_is_valid}
TOLD_A_DAY = 5  # codes of others' applications, to one person


class SectionForm(OpenedForm):
    """One section. `lenient` saves what was typed so far: nothing is required then."""

    prompts = PROMPTS

    def __init__(self, *args: Any, lenient: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.require(not lenient)

    def require(self, required: bool) -> None:
        """Make the fields that a submission needs required, or let them be empty; what was submitted keeps its name."""
        for name, field in self.fields.items():
            if name in self.prompts:
                was_submitted = name == "name" and self.instance.submitted_at is not None
                field.required = (required and self.needs(name)) or was_submitted

    def needs(self, name: str) -> bool:
        """Whether a submission needs the field, which is one of those that have a prompt."""
        return not (self.instance.without_code and name in REGISTERED_ONLY_FIELDS)

    def settle(self) -> None:
        """Change what else the section says, whether or not the application can be saved."""

    def clean(self) -> dict[str, Any]:
        super().clean()
        self.leave_to_others()
        return self.cleaned_data

    def leave_conflicts(self) -> list[tuple[str, str]]:
        """(label, saved text) of the fields that were saved otherwise since the page was opened, and that this
        validated form would overwrite: saving it now keeps what is stored there.
        """
        opened_new = self.data.get("seen") in ("", "{}")  # before there was an application: it has seen nothing of it
        conflicts = [
            name
            for name in (self.names if opened_new else self.changed_meanwhile())
            if name in self.cleaned_data and name in self.stored
            if comparable(self.cleaned_data[name]) != self.stored[name]
        ]
        for name in conflicts:
            del self.cleaned_data[name]
            field = own_field(Application, name)
            if not field.many_to_many:
                setattr(self.instance, field.attname, self.stored[name])
        return [(str(self[name].label), self.stored_in_words(name)) for name in conflicts]


class CodeForm(SectionForm):
    """A section with a code of the organisation; one whose check digit alone fails may be confirmed."""

    code: ClassVar[str]  # the name of its field

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        typed = self.data.get(self.code) if self.is_bound else getattr(self.instance, self.code)
        code = self.fields[self.code].to_python(typed)
        # The box to confirm a code appears only beside one that needs it.
        if not code or HOLDS[self.code](code) or not has_form(self.code, code):
            del self.fields[f"{self.code}_confirmed"]
            setattr(self.instance, f"{self.code}_confirmed", False)

    def leave_conflicts(self) -> list[tuple[str, str]]:
        """Where the stored code stays, so does its confirmation."""
        conflicts, confirm = super().leave_conflicts(), f"{self.code}_confirmed"
        if confirm not in self.fields and getattr(self.instance, self.code) == self.stored.get(self.code):
            setattr(self.instance, confirm, self.stored[confirm])
        return conflicts

    def way_on(self, code: str) -> tuple[str, Any]:
        """Where who gives a member's code goes on: address and words of a link."""
        return reverse("how-to-join"), _("How applications are handled")

    def refuse_duplicate(self) -> str:
        """The code; refused, with a link, where it is a member's or of another open application of this person."""
        if not (code := self.cleaned_data[self.code]):
            return code
        own_field(Application, self.code).run_validators(code)
        with_code = Application(pk=self.instance.pk, **{self.code: code})
        if words := already_member(with_code):
            refuse(words, *self.way_on(code))
        of_person = Application.objects.open().filter(applicant=self.instance.applicant_id)
        if other := of_person.of_same_organisation(with_code).first():
            refuse(_("This organisation already has an open application."), other.get_absolute_url(), _("See it"))
        return code

    def clean(self) -> dict[str, Any]:
        cleaned, confirm = super().clean(), f"{self.code}_confirmed"
        if cleaned.get(self.code) and confirm in self.fields and not cleaned.get(confirm):
            words = _("The check digit does not match. Please check again; if the code is correct, confirm it below.")
            self.add_error(self.code, words)
        return cleaned


class CompanyCodeForm(CodeForm):
    """The first question: which organisation it is. Whoever has no name in the portal yet gives it here as well."""

    code = "company_code"

    company_code_confirmed = forms.BooleanField(
        label=_("I have checked again: the company code is correct"), required=False
    )
    without_code = forms.BooleanField(label=_("The organisation has no company code in Lithuania"), required=False)
    separate = forms.BooleanField(label=_("Start a separate application anyway"), required=False)
    first_name = forms.CharField(label=_("Your first name"), max_length=150)
    last_name = forms.CharField(label=_("Your last name"), max_length=150)

    prompts = {**PROMPTS, "first_name": _("Enter your first name."), "last_name": _("Enter your last name.")}

    class Meta:
        model = Application
        fields = [*SECTION_FIELDS[Section.CODE], "company_code_confirmed", "without_code"]
        widgets = {"company_code": forms.TextInput(attrs={"inputmode": "numeric", "autocomplete": "off"})}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name, autocomplete in (("first_name", "given-name"), ("last_name", "family-name")):
            self.fields[name].widget.attrs["autocomplete"] = autocomplete
            # A first page that was refused has kept the name; the person may still correct it there.
            if getattr(self.instance.applicant, name) and (self.instance.pk or not self.data.get(name)):
                del self.fields[name]
        if not (
            self.is_bound
            and self.others_apply(str(self.fields["company_code"].to_python(self.data.get("company_code")) or ""))
        ):
            del self.fields["separate"]

    def others_apply(self, code: str) -> bool:
        """Whether to tell that somebody else's application for this organisation is under way: to few codes a day, or
        whoever tries them all learns who applies. The person may begin another in spite of it, and the coordinator sees
        both.
        """
        if self.data.get("separate"):  # whatever the code
            return True
        others = Application.objects.open().exclude(applicant=self.instance.applicant_id).filter(company_code=code)
        is_new = code not in ("", self.stored.get("company_code"))
        person = str(self.instance.applicant_id)
        return is_new and others.exists() and count_and_allow("known codes", person, TOLD_A_DAY, 24 * 3600)

    def way_on(self, code: str) -> tuple[str, Any]:
        signed = signing.Signer(salt=ACCESS_SALT).sign(code)
        return f"{reverse('applications:access')}?code={signed}", _("If it is yours, ask for access.")

    def clean_company_code(self) -> str:
        code = self.refuse_duplicate()
        if "separate" in self.fields and not self.data.get("separate"):
            refuse(_("There already is an application for this organisation."), *self.way_on(code))
        return code

    def clean(self) -> dict[str, Any]:
        if self.cleaned_data.get("without_code"):  # what was typed before the box was ticked does not count
            self.cleaned_data["company_code"] = ""
            self.errors.pop("company_code", None)
        return super().clean()

    def needs(self, name: str) -> bool:
        return name != "company_code" or not self.data.get("without_code", self.instance.without_code)

    def settle(self) -> None:
        """Call the applicant by the names that were given here, and let them be the contact person unless there is
        another.
        """
        person, names = self.instance.applicant, {}
        for name in ("first_name", "last_name"):
            if typed := self.cleaned_data.get(name):
                names[name] = typed
                setattr(person, name, typed)
        if names:
            User.objects.filter(pk=person.pk).update(**names)
        self.instance.contact_name = self.instance.contact_name or person.get_full_name()


class OrganisationForm(CodeForm):
    """What the organisation is called and where it is."""

    code = "vat_code"

    vat_code_confirmed = forms.BooleanField(label=_("I have checked again: the VAT code is correct"), required=False)

    class Meta:
        model = Application
        fields = [*SECTION_FIELDS[Section.ORGANISATION], "vat_code_confirmed"]
        help_texts = {"name": _("A short name, without “UAB”.")}
        widgets = {
            "name": forms.TextInput(attrs={"autocomplete": "organization"}),
            "vat_code": forms.TextInput(attrs={"autocomplete": "off"}),
            "address": forms.TextInput(attrs={"autocomplete": "street-address"}),
            "website": forms.TextInput(attrs={"autocomplete": "url", "inputmode": "url"}),
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        vars(self.fields["municipality"])["empty_label"] = _("Choose a municipality")

    def clean_vat_code(self) -> str:
        return self.refuse_duplicate()


class ActivityForm(SectionForm):
    """What the organisation does, in the language in which the applicant writes, and why it wants to join."""

    offers = TagsField(label=_("What you offer"), required=False, help_text=_("Separate with commas."))
    seeks = TagsField(label=_("What you look for"), required=False, help_text="")

    class Meta:
        model = Application
        fields = [*SECTION_FIELDS[Section.ACTIVITY], *SECTION_FIELDS[Section.MOTIVATION]]
        labels = {
            **dict.fromkeys(("summary_lt", "summary_en"), _("What does your organisation do?")),
            **dict.fromkeys(("description_lt", "description_en"), _("Description")),
        }
        help_texts = {
            "areas": _("In which areas would you like to take part?"),
            **dict.fromkeys(("summary_lt", "summary_en"), _("One or two sentences for the directory.")),
            "motivation": _("Seen by the coordinator and the founders only."),
        }
        widgets = {
            "areas": forms.CheckboxSelectMultiple,
            **{name: forms.Textarea(attrs={"rows": 2}) for name in ("summary_lt", "summary_en")},
            **{name: forms.Textarea(attrs={"rows": 5}) for name in ("description_lt", "description_en", "motivation")},
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        begun = f"summary_{self.instance.described_in}"
        written = next((name for name in field_order("summary") if name in self.data), begun)
        for name in ("summary", "description"):
            del self.fields[f"{name}_{'en' if written == 'summary_lt' else 'lt'}"]
        if self.is_bound and "motivation" not in self.data:  # from a page opened when another page asked for it
            del self.fields["motivation"]
        elif self.is_bound and written not in self.data:  # from that other page
            self.fields = {"seen": self.fields["seen"], "motivation": self.fields["motivation"]}


class ContactForm(SectionForm):
    """Whom to ask. Seen by the coordinator and the founders only."""

    class Meta:
        model = Application
        fields = SECTION_FIELDS[Section.CONTACT]
        help_texts = {"contact_email": _("Copies of the emails about the application go there too.")}
        widgets = {
            "contact_name": forms.TextInput(attrs={"autocomplete": "name"}),
            "contact_email": forms.EmailInput(attrs={"autocomplete": "email"}),
            "contact_phone": forms.TextInput(attrs={"autocomplete": "tel", "inputmode": "tel"}),
        }


SECTION_FORMS: dict[str, type[SectionForm]] = {
    "code": CompanyCodeForm,
    "organisation": OrganisationForm,
    "activity": ActivityForm,
    "contact": ContactForm,
}


def worded(field: forms.BoundField, value: Any) -> str:
    """A field's value, cleaned, saved or raw, as people read it."""
    labels = {str(key): str(label) for key, label in getattr(field.field, "choices", ())}
    values = value if isinstance(value, list | QuerySet) else [value]
    return ", ".join(labels.get(str(comparable(one)), str(one)) for one in values if one not in (None, ""))


def has_form(name: str, code: str) -> bool:
    """Whether `code` has the form of the field `name`, whatever its check digit."""
    try:
        own_field(Application, name).run_validators(code)
    except ValidationError:
        return False
    return True


def refuse(sentence: Any, url: str, link: Any) -> NoReturn:
    """Raises ValidationError: the sentence and a link to what exists."""
    raise ValidationError(format_html('{} <a href="{}">{}</a>', sentence, url, link))
