"""The check of a section's uploads, and the field for the logo."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.datastructures import MultiValueDict
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.form.documents import check_answer_files
from applications.models import Application, Attachment, FormQuestion
from applications.models.own_questions import own_answers_of
from cluster_portal.base.uploads.attachments import CheckedFile, format_size_limit
from cluster_portal.base.uploads.documents import CheckResult
from cluster_portal.base.uploads.names import clean_name_with_extension
from members.organisation.logo import resize_to_png

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

CheckedUploads = dict[str, CheckResult | list[CheckResult]]


def describe_accepted_files() -> str:
    hint = gettext("PDF, a picture (PNG, JPEG, WebP) or a signed document (ASiC-E, ADOC), at most %(size)s.")
    return hint % {"size": format_size_limit()}


def check_uploads(application: Application, files: MultiValueDict[str, UploadedFile]) -> CheckedUploads:
    """Check the uploads for which the form has a field. This is slow, so call it before taking the lock."""
    questions = [answer.question for answer in own_answers_of(application)]
    names = [question.field_name for question in questions if question.kind == FormQuestion.Kind.DOCUMENT]
    checked: CheckedUploads = {name: check_answer_files(files.getlist(name)) for name in names}
    if logo := files.get("logo"):
        try:
            name = clean_name_with_extension(logo.name or "", ["png"])
            checked["logo"] = CheckedFile(name, "image/png", resize_to_png(logo), inner_files=[])
        except forms.ValidationError as refusal:
            checked["logo"] = refusal
    return checked


class _AttachmentInput(forms.ClearableFileInput):
    template_name = "applications/attachment_input.html"

    def is_initial(self, value: object) -> bool:
        return isinstance(value, Attachment) and value.pk is not None

    def value_from_datadict(self, data: Mapping[str, object], files: Mapping[str, object], name: str) -> object:
        """Let a new file win over the tick that removes the old one. Django would refuse the two together."""
        if name not in files and self.clear_checkbox_name(name) in data:
            return False
        return files.get(name)


class AttachmentField(forms.FileField):
    """A field that is bound to the result of `check_uploads`. Its `initial` is unsaved until there is a file."""

    initial: Attachment

    def __init__(self, attachment: Attachment, label: "StrOrPromise", hint: "StrOrPromise", accept: str) -> None:
        too_much = _("These files are too large to send at once. Choose fewer or smaller ones, and save.")
        widget = _AttachmentInput({"accept": accept, "data-too-much": too_much})
        super().__init__(initial=attachment, label=label, help_text=hint, required=False, widget=widget)

    def clean(self, data: object, initial: object = None) -> object:
        """Return the new file, None to keep the stored one, or False to remove it."""
        if isinstance(data, forms.ValidationError):
            raise data
        return data

    def save(self, cleaned: CheckedFile | bool) -> None:
        if self.initial.pk:
            Attachment.objects.filter(pk=self.initial.pk).delete()
            self.initial.pk = None
        if isinstance(cleaned, CheckedFile):
            self.initial.keep(*cleaned)
