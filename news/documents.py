"""The form field with which several files are attached to a post at once."""

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, checked
from cluster_portal.base.uploads.chosen import KeepsFiles
from news.models import Document


class DocumentsInput(KeepsFiles):
    """A file input for several files, which remembers them when the form is shown again."""

    allow_multiple_selected = True


class DocumentsField(forms.FileField):
    """A field for several uploads, including office documents. It cleans to a list of `CheckedFile`."""

    widget = DocumentsInput(
        attrs={"accept": ",".join([ACCEPT["accept"], *(f".{ending}" for ending in inspection.OFFICE_KINDS)])}
    )

    def clean(self, data: list[UploadedFile] | None, initial: object = None) -> list[CheckedFile]:
        """Check each uploaded file and return them all, or raise ValidationError naming every refused file.

        The widget remembers the accepted files, so the user need not upload them again after an error.
        """
        files = []
        errors = []
        for upload in data or []:
            try:
                files.append(checked(upload, takes_office=True))
            except ValidationError as error:
                errors += messages_naming_file(error, clean_line(upload.name or ""))
        for file in files:
            self.widget.keep(file.name, file.content)
        if errors:
            raise ValidationError(errors)
        return files

    def has_changed(self, initial: object, data: object) -> bool:
        """Return whether any file was uploaded."""
        return bool(data)


def messages_naming_file(error: ValidationError, file_name: str) -> list[str]:
    """Return the error's messages with the file's name in each, so that the user knows which upload was refused."""
    messages = []
    for message in error.messages:
        if file_name in message:
            messages.append(message)
        else:
            messages.append(f"{file_name}: {message}")
    return messages


def as_choice(file: Document) -> SafeString:
    """Return the HTML label of the checkbox that removes an attached file: a link to it and its upload time.

    The time distinguishes files that have the same name.
    """
    moment = short_date(file.uploaded_at)
    return format_html('<span><a href="{}">{}</a> <small>{}</small></span>', file.get_absolute_url(), file.name, moment)


def refuse_too_many(count: int) -> None:
    """Raise ValidationError if `count` is more files than a post may have."""
    if count > settings.ATTACHMENTS_MAX:
        raise ValidationError(_("A post can have at most %(count)d files.") % {"count": settings.ATTACHMENTS_MAX})
