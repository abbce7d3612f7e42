"""The field for an applicant's logo, and the hint on its other files."""

from collections.abc import Mapping

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Attachment
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.uploads.attachments import CheckedFile, format_size_limit
from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.names import clean_name_with_extension
from members.organisation.logo import resize_to_png


def describe_accepted_files() -> str:
    hint = gettext("PDF, a picture (PNG, JPEG, WebP) or an e-signed document (ASiC-E, ADOC), at most %(size)s.")
    return hint % {"size": format_size_limit()}


class _AttachmentInput(forms.ClearableFileInput):
    template_name = "applications/attachment_input.html"

    def is_initial(self, value: object) -> bool:
        return isinstance(value, Attachment) and value.pk is not None

    def value_from_datadict(self, data: Mapping[str, object], files: Mapping[str, object], name: str) -> object:
        """Let a new file win over the tick that removes the old one. Django would refuse the two together."""
        if name not in files and self.clear_checkbox_name(name) in data:
            return False
        return files.get(name)


class AttachmentField(UploadField[CheckedFile]):
    """A field for the logo, which is stored as an attachment. Its `initial` is unsaved until there is a file."""

    initial: Attachment

    def __init__(self, attachment: Attachment, label: LazyText, hint: LazyText, accept: str) -> None:
        too_much = _("These files are too large to send at once. Choose fewer or smaller ones, and save.")
        widget = _AttachmentInput({"accept": accept, "data-too-much": too_much})
        super().__init__(initial=attachment, label=label, help_text=hint, required=False, widget=widget)

    def check(self, upload: UploadedFile) -> CheckedFile:
        name = clean_name_with_extension(upload.name or "", ["png"])
        return CheckedFile(name, "image/png", resize_to_png(upload), inner_files=[])

    def clean(self, data: object, initial: object = None) -> object:
        """Return the new file, None to keep the stored one, or False to remove it."""
        if isinstance(data, UploadedFile):
            return self.accept(data)
        return data

    def save(self, cleaned: CheckedFile | bool) -> None:
        if self.initial.pk:
            Attachment.objects.filter(pk=self.initial.pk).delete()
            self.initial.pk = None
        if isinstance(cleaned, CheckedFile):
            self.initial.keep(*cleaned)
