"""The form fields with which files are attached to a post or an email, and removed from it."""

from typing import TYPE_CHECKING

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.utils.datastructures import MultiValueDict
from django.utils.functional import lazy
from django.utils.translation import gettext

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, validate_attachment
from cluster_portal.base.uploads.chosen import KeepsFiles

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

CheckResult = CheckedFile | ValidationError
ACCEPT_WITH_OFFICE = ",".join([ACCEPT["accept"], *(f".{ending}" for ending in inspection.OFFICE_KINDS)])


def check_document(upload: UploadedFile, *, takes_office: bool) -> CheckResult:
    """Return the checked file, or a refusal that names it."""
    try:
        return validate_attachment(upload, takes_office=takes_office)
    except ValidationError as error:
        return ValidationError(errors_with_file_name(error, clean_line(upload.name or "")))


class DocumentsInput(KeepsFiles):
    """A file input for several files, which remembers them when the form is shown again."""

    allow_multiple_selected = True


class DocumentsField(forms.FileField):
    """A field for several uploads, including office documents. It cleans to a list of `CheckedFile`."""

    takes_office = True
    widget = DocumentsInput(attrs={"accept": ACCEPT_WITH_OFFICE})

    @classmethod
    def check_ahead(cls, files: MultiValueDict[str, UploadedFile], name: str) -> dict[str, list[CheckResult]]:
        """Check the uploads of the field `name`, and return the files for a form that is validated under a lock."""
        return {name: [check_document(upload, takes_office=cls.takes_office) for upload in files.getlist(name)]}

    def widget_attrs(self, widget: forms.Widget) -> dict[str, "StrOrPromise"]:
        """Add the message that `sending.js` shows instead of sending too much. A form without a preview replaces it."""
        return {"data-too-much": lazy(_describe_too_much, str)()}

    def clean(self, data: list[UploadedFile | CheckResult] | None, initial: object = None) -> list[CheckedFile]:
        """Check each uploaded file and return them all, or raise ValidationError naming every refused file.

        The widget remembers the accepted files, so the user need not upload them again after an error.
        """
        files = []
        errors = []
        for item in data or []:
            if isinstance(item, UploadedFile):
                item = check_document(item, takes_office=self.takes_office)
            if isinstance(item, ValidationError):
                errors.append(item)
            else:
                files.append(item)
        for file in files:
            self.widget.keep(file.name, file.content)
        if errors:
            raise ValidationError(errors)
        return files

    def has_changed(self, initial: object, data: object) -> bool:
        return bool(data)


class SignedDocumentsField(DocumentsField):
    """A field for scans and signed containers. What is signed must not be editable."""

    takes_office = False
    # Django adds `multiple` to the dictionary, which other inputs share.
    widget = DocumentsInput(attrs=ACCEPT.copy())


def _describe_too_much() -> str:
    text = gettext("At most %(max)d MB can be sent at a time. Choose fewer files, and add the rest after the preview.")
    return text % {"max": settings.PICTURE_MAX_BYTES // 1024**2}


def errors_with_file_name(error: ValidationError, file_name: str) -> list[str]:
    """Return the error's messages with the file's name in each, so that the user knows which upload was refused."""
    messages = []
    for message in error.messages:
        if file_name in message:
            messages.append(message)
        else:
            messages.append(f"{file_name}: {message}")
    return messages


class RemovedFilesField(forms.TypedMultipleChoiceField):
    """An optional choice of attached files to remove. It cleans to their primary keys."""

    widget = forms.CheckboxSelectMultiple

    def __init__(self, *, label: "StrOrPromise", help_text: "StrOrPromise" = "") -> None:
        """Create the field without choices, which its form sets."""
        super().__init__(label=label, help_text=help_text, required=False, coerce=int)

    def valid_value(self, value: str) -> bool:
        """Accept any number as a file's primary key, because a colleague may have removed that file already."""
        return value.isdecimal()
