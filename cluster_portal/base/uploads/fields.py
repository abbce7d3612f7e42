"""The base class of the form fields that check uploads.

A check can take seconds. A view that validates its form under a lock therefore calls `check_uploads` before it takes
the lock, and the fields find the outcomes ready. In any other view, a field checks its uploads when it is cleaned.
"""

from collections.abc import Mapping

from django import forms
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.utils.datastructures import MultiValueDict

from cluster_portal.base.text.cleaning import clean_line


def check_uploads(fields: Mapping[str, forms.Field], files: MultiValueDict[str, UploadedFile]) -> None:
    """Check the uploads that a form's fields will use, and ignore any others."""
    for name, field in fields.items():
        if isinstance(field, UploadField):
            for upload in field.uploads_to_check(files.getlist(name)):
                field.check_once(upload)


def set_outcome(upload: UploadedFile, outcome: object) -> None:
    """Leave the result or the refusal on the upload itself, because Django's admin binds forms to `request.FILES`."""
    vars(upload)["outcome"] = outcome


class UploadField[Checked](forms.FileField):
    """A field for one upload, which cleans to the result of `check`.

    A subclass defines `check`, and usually `keep`. For several files, its widget has `allow_multiple_selected` and its
    `clean` calls `accept_each`.
    """

    def check(self, upload: UploadedFile) -> Checked:
        """Return what is to be stored, or raise ValidationError. Requests share the field, so do not change it."""
        raise NotImplementedError

    def keep(self, name: str, checked: Checked) -> None:
        """Override this to hand an accepted file to a `KeepsFiles` widget, in case the form is shown again."""

    def uploads_to_check(self, uploads: list[UploadedFile]) -> list[UploadedFile]:
        """Return those that the form uses. Of a kept file and a new one, a field for one file takes the latter."""
        return uploads if self.widget.allow_multiple_selected else uploads[-1:]

    def to_python(self, data: UploadedFile | None) -> Checked | None:  # type: ignore[override]
        upload = super().to_python(data)
        return self.accept(upload) if isinstance(upload, UploadedFile) else None

    def check_once(self, upload: UploadedFile) -> Checked | ValidationError:
        if vars(upload).get("outcome") is None:
            try:
                set_outcome(upload, self.check(upload))
            except ValidationError as refusal:
                set_outcome(upload, refusal)
        return vars(upload)["outcome"]

    def accept(self, upload: UploadedFile) -> Checked:
        outcome = self.check_once(upload)
        if isinstance(outcome, ValidationError):
            raise outcome
        self.keep(upload.name or "", outcome)
        return outcome

    def accept_each(self, uploads: list[UploadedFile]) -> tuple[list[Checked], list[str]]:
        """Return the accepted files, and error messages that name the refused ones."""
        accepted = []
        errors = []
        for upload in self.uploads_to_check(uploads):
            try:
                accepted.append(self.accept(upload))
            except ValidationError as refusal:
                name = clean_line(upload.name or "")
                errors += [message if name in message else f"{name}: {message}" for message in refusal.messages]
        return accepted, errors
