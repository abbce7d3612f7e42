"""Attached files, once they are checked: their rows, and how whoever may have one is given it."""

from collections.abc import Sequence
from pathlib import PurePath
from uuid import uuid4

from csp.constants import NONE, SELF, UNSAFE_INLINE
from csp.decorators import csp
from django.contrib.postgres.fields import ArrayField
from django.core.files.base import ContentFile
from django.core.files.storage import Storage, storages
from django.db import models
from django.http import FileResponse, Http404, HttpRequest
from django.http.response import HttpResponseBase
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import LineField
from cluster_portal.base.uploads.files import RowFileField

# A browser's own PDF reader is an object of the page, in an inline style.
POLICY = {
    "default-src": [NONE],
    "object-src": [SELF],
    "style-src": [UNSAFE_INLINE],
    "img-src": [SELF],
    "frame-ancestors": [NONE],
}


def private_storage() -> Storage:
    """Where they are kept: never under a public address."""
    return storages["private"]


class KeptFile(models.Model):
    """A file that was checked (`attachments.py`), in the private storage."""

    file = RowFileField(_("file"), upload_to="attachments/%Y/%m/", storage=private_storage)
    name = LineField(_("file name"), max_length=200)
    content_type = models.CharField(_("kind"), max_length=40)
    size = models.PositiveIntegerField(_("size in bytes"))
    inner_files = ArrayField(  # of a container of signed documents
        LineField(max_length=200), verbose_name=_("signed documents"), default=list, blank=True, db_default=[]
    )
    uploaded_at = models.DateTimeField(_("uploaded"), auto_now_add=True)

    class Meta:
        abstract = True

    def __str__(self) -> str:
        return self.name

    def keep(self, name: str, content_type: str, content: ContentFile, inner_files: Sequence[str] = ()) -> None:
        """Save the row with what `attachments.checked` gives."""
        self.name, self.content_type, self.size = name, content_type, content.size
        self.inner_files = list(inner_files)
        # Storages differ in the names that they can hold; the person's own name for it is in the row.
        self.file.save(f"{uuid4().hex}{PurePath(name).suffix}", content, save=True)


def attachment_response(request: HttpRequest, attachment: KeptFile) -> HttpResponseBase:
    """The file inline, in a tab of its own where it may load and run nothing; browsers must not guess another kind. One
    that is gone answers 404.
    """
    try:
        content = attachment.file.open()
    except FileNotFoundError:
        raise Http404 from None
    only_to_keep = not attachment.content_type.startswith(("application/pdf", "image/"))  # browsers open no others
    response = FileResponse(
        content, as_attachment=only_to_keep, filename=attachment.name, content_type=attachment.content_type
    )
    response["Cache-Control"] = "private, no-store"
    response["X-Content-Type-Options"] = "nosniff"
    return csp(POLICY)(lambda _request: response)(request)
