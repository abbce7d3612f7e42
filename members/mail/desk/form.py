"""The one form in which the coordinator writes an email, whoever it is for."""

from typing import Any, ClassVar, cast

from django import forms
from django.conf import settings
from django.template.defaultfilters import filesizeformat
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.forms.editor import EditorField
from cluster_portal.base.text.rendering import as_text
from cluster_portal.base.uploads.attachments import CheckedFile, format_size_limit
from cluster_portal.base.uploads.documents import DocumentsField, RemovedFilesField
from cluster_portal.mail.files import delete_unused_files
from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.models import MailFile
from cluster_portal.mail.words import wording_errors
from members.addressees import addressees_of
from members.models import Mailing, Representative

# The typed text is validated against this kind of email, which allows no placeholders.
WITHOUT_PLACEHOLDERS = EmailKind("", "", ())
# The form has only those of these fields that its `Addressees` ask for.
OPTIONAL_FIELDS = ("groups", "post_pks", "roles", "untranslated", "duty")


class MailingForm(EditForm):
    """The form for a mailing. It needs a subject and a text in at least one language."""

    groups = forms.MultipleChoiceField(label=_("Who gets it"), widget=forms.CheckboxSelectMultiple)
    post_pks = forms.TypedMultipleChoiceField(
        label=_("What it includes"), coerce=int, widget=forms.CheckboxSelectMultiple, required=False
    )
    roles = forms.MultipleChoiceField(
        label=_("To everybody with a role"),
        choices=Representative.Role.choices,
        widget=forms.CheckboxSelectMultiple,
        required=False,
        help_text=_("If none is chosen, one person of each member gets it."),
    )
    untranslated = forms.ChoiceField(
        label=_("Whoever reads the other language"), choices=Mailing.Untranslated.choices, required=False
    )
    new_files = DocumentsField(label=_("Attach files"), required=False)
    removed_files = RemovedFilesField(label=_("Tick an attached file to remove it"))

    prompts = {"groups": _("Choose who gets it.")}

    class Meta:
        model = Mailing
        fields = ("subject_lt", "text_lt", "subject_en", "text_en", *OPTIONAL_FIELDS)
        field_classes: ClassVar = {"text_lt": EditorField, "text_en": EditorField}
        labels: ClassVar = {"subject_lt": _("Subject"), "text_lt": _("Text"), "duty": _("Why members must get it")}
        help_texts: ClassVar = {
            "duty": _(
                "For example, “required by the statutes”. With a reason here, the email also goes to people who have"
                " turned off the coordinator’s emails, and tells them why."
            ),
        }

    def __init__(self, *args: Any, files_of: Mailing | None, **kwargs: Any) -> None:
        """Build the form with the fields that fit those whom the mailing is for.

        `files_of` is the saved mailing whose files are attached already, if there is one.
        """
        super().__init__(*args, **kwargs)
        addressees = addressees_of(self.instance)
        cast(forms.MultipleChoiceField, self.fields["groups"]).choices = addressees.group_choices()
        for name in OPTIONAL_FIELDS:
            if name not in addressees.form_fields:
                del self.fields[name]
        self.attached: list[MailFile] = []
        if files_of:
            self.attached = list(files_of.files.all())
            choices = [(file.pk, _render_remove_file_label(files_of, file)) for file in self.attached]
            cast(RemovedFilesField, self.fields["removed_files"]).choices = choices
        if not self.attached:
            del self.fields["removed_files"]
        limit = {"size": format_size_limit()}
        new_files = self.fields["new_files"]
        new_files.help_text = gettext("PDF, documents, workbooks, slides or pictures, up to %(size)s in all.") % limit
        new_files.widget.attrs["data-too-much"] = (
            gettext("An email can carry %(size)s in all. Choose fewer or smaller files.") % limit
        )
        addressees.adapt_form(self)

    def clean(self) -> dict[str, Any]:
        """Require a subject and a text together, in at least one language, and refuse placeholders such as {name}."""
        super().clean()
        cleaned = self.cleaned_data
        for language in ("lt", "en"):
            subject = cleaned.get(f"subject_{language}", "")
            text = cleaned.get(f"text_{language}", "")
            if bool(subject) != bool(text):
                missing = "text" if subject else "subject"
                self.add_error(f"{missing}_{language}", _("The email needs both a subject and a text."))
            # A wording may link only to https URLs. `as_text` spells out every link that the editor accepts, so that
            # http and mailto links pass too.
            for fault in wording_errors(WITHOUT_PLACEHOLDERS, subject, as_text(text)):
                self.add_error(f"text_{language}", fault)
        if not cleaned.get("text_lt") and not cleaned.get("text_en") and not self.errors:
            self.add_error("text_lt", _("Write the text in at least one language."))
        self.validate_attachment_limits(cleaned.get("new_files", []))
        return cleaned

    def remaining_files(self) -> list[MailFile]:
        """Return the attached files that the user has neither ticked for removal nor uploaded again.

        A form that is submitted twice uploads its files twice. A file of the same name and size replaces the first.
        """
        removed = self.cleaned_data.get("removed_files", [])
        uploaded = {(upload.name, upload.content.size) for upload in self.cleaned_data.get("new_files", [])}
        return [file for file in self.attached if file.pk not in removed and (file.name, file.size) not in uploaded]

    def validate_attachment_limits(self, new: list[CheckedFile]) -> None:
        sizes = [file.size for file in self.remaining_files()] + [file.content.size for file in new]
        if len(sizes) > settings.ATTACHMENTS_MAX:
            message = gettext("An email can have at most %(count)d files.")
            self.add_error("new_files", message % {"count": settings.ATTACHMENTS_MAX})
        elif sum(sizes) > settings.ATTACHMENT_MAX_BYTES:
            message = gettext(
                "The files take %(total)s, and an email can carry %(size)s in all. Leave one out, or add it to a post"
                " and link to that."
            )
            self.add_error("new_files", message % {"total": filesizeformat(sum(sizes)), "size": format_size_limit()})

    def save_files(self) -> None:
        files = self.remaining_files()
        for upload in self.cleaned_data.get("new_files", []):
            file = MailFile()
            file.keep(*upload)
            files.append(file)
        self.instance.files.set(files)
        delete_unused_files()


def _render_remove_file_label(mailing: Mailing, file: MailFile) -> str:
    url = reverse("admin:members_mailing_file", args=[mailing.pk, file.pk])
    size = filesizeformat(file.size)
    return format_html('<span><a href="{}" download>{}</a> <small>{}</small></span>', url, file.name, size)
