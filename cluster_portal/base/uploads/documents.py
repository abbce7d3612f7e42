"""The form fields with which files are attached to a post or an email, and removed from it."""

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.utils.functional import lazy
from django.utils.translation import gettext

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, validate_attachment
from cluster_portal.base.uploads.chosen import KeepsFiles
from cluster_portal.base.uploads.fields import UploadField

ACCEPT_WITH_OFFICE = ",".join([ACCEPT["accept"], *(f".{ending}" for ending in inspection.OFFICE_KINDS)])


class DocumentsInput(KeepsFiles):
    """A file input for several files, which remembers them when the form is shown again."""

    allow_multiple_selected = True


class DocumentsField(UploadField[CheckedFile]):
    """A field for several uploads, including office documents. It cleans to a list of `CheckedFile`."""

    takes_office = True
    widget = DocumentsInput(attrs={"accept": ACCEPT_WITH_OFFICE})

    def check(self, upload: UploadedFile) -> CheckedFile:
        return validate_attachment(upload, takes_office=self.takes_office)

    def keep(self, name: str, checked: CheckedFile) -> None:
        self.widget.keep(checked.name, checked.content)

    def widget_attrs(self, widget: forms.Widget) -> dict[str, LazyText]:
        """Add the message that `sending.js` shows instead of sending too much. A form without a preview replaces it."""
        return {"data-too-much": lazy(_describe_too_much, str)()}

    def clean(self, data: list[UploadedFile] | None, initial: object = None) -> list[CheckedFile]:
        files, errors = self.accept_each(data or [])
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


class RemovedFilesField(forms.TypedMultipleChoiceField):
    """An optional choice of attached files to remove. It cleans to their primary keys."""

    widget = forms.CheckboxSelectMultiple

    def __init__(self, *, label: LazyText, help_text: LazyText = "") -> None:
        """Create the field without choices, which its form sets."""
        super().__init__(label=label, help_text=help_text, required=False, coerce=int)

    def valid_value(self, value: str) -> bool:
        """Accept any number as a file's primary key, because a colleague may have removed that file already."""
        return value.isdecimal()
