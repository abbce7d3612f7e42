"""Preservation of uploads when their form is shown again with an error or a question.

A page cannot prefill a file input. The widget therefore stores the files that its field has accepted, and the page
carries a token for each. When the form is submitted again, the middleware turns the tokens back into uploads, which are
validated like any other. No URL serves a stored file, and `forget_expired` deletes it after a day.
"""

import re
from datetime import timedelta
from hashlib import sha256
from io import BytesIO
from typing import Any, NamedTuple, NoReturn

from django import forms
from django.conf import settings
from django.core.exceptions import TooManyFilesSent, ValidationError
from django.core.files.base import File
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.http import HttpRequest
from django.utils import timezone
from django.utils.crypto import salted_hmac
from django.utils.deprecation import MiddlewareMixin
from django.utils.translation import gettext as _

from cluster_portal.base.models import ChosenFile

KEPT_FOR = timedelta(days=1)
# Beyond this number the oldest files are deleted, so that rejected forms cannot fill the database.
_STORED_MAX = 200
_TOKEN = re.compile(r"(?P<key>[0-9a-f]{64})/(?P<name>[^/]+)")


class _Accepted(NamedTuple):
    name: str
    content: bytes


class KeepsFiles(forms.FileInput):
    """A file input that lists the previously chosen files, each with a checkbox to leave it out."""

    template_name = "includes/file_input.html"
    _accepted: tuple[_Accepted, ...] = ()

    def keep(self, name: str, file: File) -> None:
        """Remember a file that the field has accepted. It is stored only if the form is rendered again."""
        file.seek(0)
        accepted = _Accepted(name, file.read())
        file.seek(0)
        if accepted not in self._accepted:
            self._accepted += (accepted,)

    def use_required_attribute(self, initial: object) -> bool:
        return super().use_required_attribute(initial) and not self._accepted

    def preview(self, content: bytes) -> str:
        """Return "" for no thumbnail. A subclass may return the URL of one to show beside the file's name."""
        return ""

    def get_context(self, name: str, value: object, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Store the accepted uploads temporarily, so that they are not lost when the form is shown again.

        The context gets `widget.kept`, a list with each file's name, token and thumbnail URL.
        """
        context = super().get_context(name, value, attrs)
        context["widget"]["kept"] = [
            {
                "name": file.name,
                "token": f"{_store_pending_upload(file.content)}/{file.name}",
                "preview": self.preview(file.content),
            }
            for file in self._accepted
        ]
        return context


def _store_pending_upload(content: bytes) -> str:
    """Store an upload's content temporarily in the database, and return an unguessable key for it.

    Equal content is stored once. The oldest uploads are deleted if too many are stored.
    """
    key = salted_hmac("chosen file", sha256(content).digest(), algorithm="sha256").hexdigest()
    ChosenFile.objects.update_or_create(key=key, defaults={"content": content, "kept_at": timezone.now()})
    oldest = ChosenFile.objects.order_by("-kept_at").values("pk")[_STORED_MAX:]
    ChosenFile.objects.filter(pk__in=oldest).delete()
    return key


class ChosenFilesMiddleware(MiddlewareMixin):
    """Add the stored files that a form refers to into `request.FILES`, so that views treat them as new uploads."""

    def process_request(self, request: HttpRequest) -> None:
        """Put the uploads stored from a form's earlier submit back into `request.FILES`, for logged-in users."""
        tokens = {name: values for name, values in request.POST.lists() if name.endswith("-kept")}
        if not tokens or not request.user.is_authenticated:
            return
        # Each file would be loaded into memory.
        if sum(map(len, tokens.values())) > settings.DATA_UPLOAD_MAX_NUMBER_FILES:
            raise TooManyFilesSent("Too many kept files.")
        for name in tokens:
            _restore_pending_uploads(request, name.removesuffix("-kept"))


def _restore_pending_uploads(request: HttpRequest, field: str) -> None:
    """Put the files uploaded to this form field in an earlier submit back into `request.FILES`.

    Files that the user chose to leave out are skipped. A new upload replaces a stored file of the same name. New
    uploads come last, so a single-file field gets the new one.
    """
    new = request.FILES.getlist(field)
    new_names = {upload.name for upload in new}
    dropped = request.POST.getlist(f"{field}-dropped")
    kept = []
    for token in dict.fromkeys(request.POST.getlist(f"{field}-kept")):
        parts = _TOKEN.fullmatch(token)
        if parts and token not in dropped and parts["name"] not in new_names:
            kept.append(_load_pending_upload(parts["key"], parts["name"]))
    if kept:
        request.FILES.setlist(field, [*kept, *new])


def _load_pending_upload(key: str, name: str) -> UploadedFile:
    """Return the stored file as an upload. If it has expired, reading the upload raises ValidationError."""
    stored = ChosenFile.objects.filter(key=key).first()
    if stored is None:
        # A size of 0 would be rejected as an empty file, with the wrong message.
        return UploadedFile(_ExpiredContent(), name, size=1)
    return SimpleUploadedFile(name, bytes(stored.content))


class _ExpiredContent(BytesIO):
    """The content of an expired file. Reading it fails, so that the form is not saved without the file."""

    def read(self, size: int | None = -1, /) -> NoReturn:
        raise ValidationError(_("The file that you chose earlier is no longer kept. Choose it again."), "expired")
