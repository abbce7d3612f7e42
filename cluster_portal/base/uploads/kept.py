"""The abstract model for validated attachments, and the response that serves one."""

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

# The Content Security Policy for attachments. A browser's PDF viewer is an embedded object with inline styles.
POLICY = {
    "default-src": [NONE],
    "object-src": [SELF],
    "style-src": [UNSAFE_INLINE],
    "img-src": [SELF],
    "frame-ancestors": [NONE],
}


def private_storage() -> Storage:
    """Return the storage for attachments, which has no public URL."""
    return storages["private"]


class KeptFile(models.Model):
    """An attachment that `attachments.py` has validated, stored in the private storage."""

    file = RowFileField(_("file"), upload_to="attachments/%Y/%m/", storage=private_storage)
    name = LineField(_("file name"), max_length=200)
    # The media types of office documents need this length.
    content_type = models.CharField(_("kind"), max_length=100)
    size = models.PositiveIntegerField(_("size in bytes"))
    # The names of the documents in a signed container.
    inner_files = ArrayField(
        LineField(max_length=200), verbose_name=_("signed documents"), default=list, blank=True, db_default=[]
    )
    uploaded_at = models.DateTimeField(_("uploaded"), auto_now_add=True)

    class Meta:
        abstract = True

    def __str__(self) -> str:
        """Return the attachment's original file name."""
        return self.name

    def keep(self, name: str, content_type: str, content: ContentFile, inner_files: Sequence[str] = ()) -> None:
        """Store a validated attachment under a random name, and save the row with its real name, type and size.

        `inner_files` names the documents inside a digitally signed container.
        """
        self.name = name
        self.content_type = content_type
        self.size = content.size
        self.inner_files = list(inner_files)
        # Storages differ in the names that they allow, so the file gets a random one. The row has the original name.
        self.file.save(f"{uuid4().hex}{PurePath(name).suffix}", content, save=True)


def attachment_response(request: HttpRequest, attachment: KeptFile) -> HttpResponseBase:
    """Serve an attachment: PDFs and pictures inline, other files as downloads. Raises Http404 if the file is missing.

    The response may not run scripts or load anything from other sites, and browsers must not guess its content type.
    """
    try:
        content = attachment.file.open()
    except FileNotFoundError:
        raise Http404 from None
    can_be_displayed = attachment.content_type.startswith(("application/pdf", "image/"))
    response = FileResponse(
        content, as_attachment=not can_be_displayed, filename=attachment.name, content_type=attachment.content_type
    )
    response["Cache-Control"] = "private, no-store"
    response["X-Content-Type-Options"] = "nosniff"
    return csp(POLICY)(lambda _request: response)(request)
