"""The steps that enter an application which came on paper or by email, and correct the entry."""

from copy import copy
from typing import Any, cast

from django import forms
from django.conf import settings
from django.db import transaction
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.desk.steps.base import ApplicationStep
from applications.exceptions import AlreadyKnown
from applications.models import Application, Attachment, FormQuestion
from applications.workflow import admission, joining
from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.uploads.attachments import CheckedFile
from cluster_portal.base.uploads.documents import RemovedFilesField, SignedDocumentsField
from cluster_portal.country.lt.names import short_and_legal_names
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.steps import Preview, Step
from members.models import User
from members.organisation.forms import ADDRESS_HINT, OFFERS_HINT, TagsField
from members.people.entered import EnteredPerson

OPTIONAL = ["contact_phone", "company_code", "municipality", "address", "website", "summary_lt", "offers"]


class LetterForm(Prompts, forms.ModelForm):
    prompts = {**joining.PROMPTS, "received_on": _("Enter the day on which the application came.")}

    received_on = DatePickerField(label=_("Day received"), validators=[day_until_now])
    document = SignedDocumentsField(
        label=_("The letter"),
        help_text=_("PDFs, photos or e-signed documents. Save an email as PDF. Those who decide will read them."),
    )
    contact_name = forms.CharField(label=_("Contact person"))
    offers = TagsField(label=_("Offers"), required=False, help_text=OFFERS_HINT)

    class Meta:
        model = Application
        fields = OPTIONAL
        help_texts = {"address": ADDRESS_HINT}
        widgets = {"summary_lt": forms.Textarea(attrs={"rows": 2})}

    def clean_document(self) -> list[CheckedFile]:
        files = self.cleaned_data["document"]
        count = len(files)
        if self.instance.pk:
            count += self.instance.extra_files.exclude(pk__in=self.cleaned_data.get("removed", [])).count()
        if not 1 <= count <= settings.ATTACHMENTS_MAX:
            raise forms.ValidationError(gettext("Choose from 1 to %(max)d files.") % {"max": settings.ATTACHMENTS_MAX})
        return files

    def clean_company_code(self) -> str:
        code = self.cleaned_data["company_code"]
        if message := admission.already_member_message(Application(company_code=code)):
            raise forms.ValidationError(message)
        return code


class EnterApplication(Step[Application], LetterForm):
    """Make an application from a letter. Its `record` and its `instance` are one new `Application`."""

    title = _("Enter an application")
    template = "admin/applications/application/enter.html"

    name = forms.CharField(label=_("Organisation"), help_text=_("As in the letter, for example, UAB „Alfa“."))
    contact_email = forms.EmailField(label=_("Email"))
    language = forms.ChoiceField(label=_("Language of emails"), choices=settings.LANGUAGES)

    class Meta(LetterForm.Meta):
        fields = ["received_on", "document", "name", "kind", "contact_name", "contact_email", "language", *OPTIONAL]

    def clean_name(self) -> str:
        """Return the name without its legal form, and keep the whole of it as the legal name."""
        name, legal_name = short_and_legal_names(self.cleaned_data["name"])
        self.record.legal_name = get_forward_field(Application, "legal_name").clean(legal_name, self.record)
        return name

    def clean_contact_email(self) -> str:
        return EnteredPerson.find(self.cleaned_data["contact_email"]).email

    @property
    def is_ready(self) -> bool:
        """Whether the form has been filled in correctly, so that the page shows the preview."""
        return super().is_valid()

    def is_valid(self) -> bool:
        """Accept only an email address that the preview has shown, because a typo gives the member to a stranger."""
        return self.is_ready and self.data.get("previewed") == self.record.contact_email

    def preview(self) -> Preview:
        if not self.is_ready:
            return Preview([])
        day = date_format(self.cleaned_data["received_on"])
        sentences = [
            format_html(
                "{} <strong>{}</strong>",
                gettext("Check the email address letter by letter:"),
                self.record.contact_email,
            ),
            gettext(
                "Whoever reads this mailbox gets a receipt, can open the application, and becomes the main"
                " representative on admission."
            ),
            gettext("The application will have this name and day of submission: %(name)s, %(day)s")
            % {"name": self.record, "day": day},
        ]
        if Application.objects.open().with_code_of(self.record).exists():
            sentences.append(gettext("This organisation already has an open application."))
        if not self.record.summary and not self.record.offers:
            warning = gettext("Nothing says what the organisation does. Add a summary or offers for the directory.")
            sentences.append(format_html("<strong>{}</strong>", warning))
        for question in FormQuestion.asked().filter(is_required=True):
            sentences.append(gettext("Check that the letter covers this: %(question)s") % {"question": question})
        return Preview(sentences)

    @transaction.atomic
    def take(self, by: User) -> str:
        """Create the application, and the contact person's account if there is none."""
        # After a double click, the second request waits here and then finds what the first has created.
        lock_table(Application)
        person = EnteredPerson.find(self.record.contact_email, self.record.contact_name)
        applicant = person.get_or_create_account(self.cleaned_data["language"])
        # Without a company code, the verb would not notice the second request.
        if applicant.applications.open().filter(name=self.record.name).exists():
            raise AlreadyKnown(gettext("This organisation already has an open application."))
        self.record.applicant = applicant
        self.record.save()
        for file in self.cleaned_data["document"]:
            Attachment(application=self.record).keep(*file)
        joining.enter(self.record, by)
        return gettext("The application is entered, and its receipt is on its way.")

    def back_url(self) -> str:
        return reverse("admin:applications_application_open")

    def success_url(self) -> str:
        return Subject(Application, self.record.pk).url


class CorrectLetter(ApplicationStep, LetterForm):
    verb = joining.correct
    title = _("Correct the entry")
    button = _("Save")
    will_do = [
        _("The applicant gets no email, and finds the corrected copy on the application’s page."),
        _("Admission publishes the address, the summary and the offers, so tell the applicant if you add any."),
        _("To correct the email address or the name of the account, go back and press the person’s name."),
    ]

    removed = RemovedFilesField(label=_("Remove files"))

    class Meta(LetterForm.Meta):
        fields = ["received_on", "name", "legal_name", "kind", "contact_name", *OPTIONAL, "removed", "document"]

    def __init__(self, *args: Any, record: Application, **kwargs: Any) -> None:
        # Validation writes into the instance, but the page must go on showing what is stored.
        super().__init__(*args, record=record, instance=copy(record), **kwargs)
        self.fields["name"].required = True
        self.fields["document"].required = False
        self.fields["document"].label = _("Attach other files")
        cast(RemovedFilesField, self.fields["removed"]).choices = record.extra_files.values_list("pk", "name")

    def take(self, by: User) -> str:
        corrected = joining.correct(self.record, by, **self.cleaned_data)
        if corrected.reference == self.record.reference:
            return gettext("Saved.")
        message = gettext("Saved. Tell the applicant that the application’s number is now %(number)s.")
        return message % {"number": corrected.reference}
