"""Which files applications and posts take, known by their content and not by their names."""

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import UploadedFile
from django.template.defaultfilters import floatformat
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.chosen import KeepsFiles
from cluster_portal.base.uploads.confined import read_by
from cluster_portal.base.uploads.names import with_extension
from cluster_portal.base.uploads.pictures import HEIC_PHOTO, is_heic, is_picture, redrawn

# The content type and the extensions of a picture, by its first bytes
PICTURES = {
    b"\x89PNG": ("image/png", ["png"]),
    b"\xff\xd8": ("image/jpeg", ["jpg", "jpeg"]),
    b"RIFF": ("image/webp", ["webp"]),
}
SIGNED = "application/vnd.etsi.asic-e+zip"
ACCEPT = {"accept": ".pdf,.png,.jpg,.jpeg,.webp,.asice,.sce,.adoc"}  # what a file dialog offers
# Readers look for the mark of a PDF this far: some programs put something before it.
PDF_MARK_WITHIN = 1024


def size_limit() -> str:
    """The largest size of one file, for people: "10 MB"."""
    return f"{floatformat(settings.ATTACHMENT_MAX_BYTES / 1024**2, -1)}\N{NO-BREAK SPACE}MB"


class CheckedFile(NamedTuple):
    """How an upload is kept; a container of signed documents with the names of those."""

    name: str
    content_type: str
    content: ContentFile
    inner_files: list[str]


_EDITABLE = gettext_lazy("“%(name)s” is a document that can still be changed. Save it as PDF and attach that.")
_NOT_FOR_POSTS = gettext_lazy("“%(name)s” is a kind of file that is not accepted. Save it as PDF, DOCX, XLSX or PPTX.")
_NOT_FOR_APPLICATIONS = gettext_lazy(
    "“%(name)s” is a kind of file that is not accepted. Attach a PDF, a picture (PNG, JPEG, WebP) or a signed document "
    "(ASiC-E, ADOC)."
)
# Why a file is refused, by the status of its inspection
_REFUSALS = {
    inspection.TOO_MUCH: gettext_lazy(
        "“%(name)s” contains more than a signed document. Attach the documents themselves as PDF."
    ),
    inspection.ARCHIVE: gettext_lazy("“%(name)s” is an archive. Attach the files themselves, one at a time."),
    inspection.DAMAGED: gettext_lazy(
        "“%(name)s” is a damaged or incomplete document or archive. Save the document again and try once more."
    ),
}
_OFFICE_REFUSALS = {
    inspection.MACROS: gettext_lazy("“%(name)s” has macros. Save it as PDF, or save a copy without the macros."),
    inspection.MACRO_FORMAT: gettext_lazy(
        "“%(name)s” is saved in a format that allows macros. Save it as PDF, DOCX, XLSX or PPTX."
    ),
    inspection.LOCKED: gettext_lazy("“%(name)s” has a password. Save a copy without the password and attach that."),
    inspection.OLD_FORMAT: gettext_lazy("“%(name)s” is in an old format. Save it as PDF, DOCX, XLSX or PPTX."),
    inspection.HUGE: gettext_lazy("“%(name)s” is too large once it is unpacked. Save it as PDF."),
}


def checked(upload: UploadedFile, takes_office: bool = False) -> CheckedFile:
    """How `upload` is kept; pictures are redrawn. Raises ValidationError in words for the person.

    What is voted on must not change, so applications take no office documents.
    """
    name = upload.name or ""
    if not upload.size:
        raise ValidationError(_("The file is empty."))
    if upload.size > settings.ATTACHMENT_MAX_BYTES:
        raise ValidationError(_("The file is too large: at most %(size)s.") % {"size": size_limit()})
    content = upload.read()
    if is_picture(content):
        content = redrawn(content, settings.ATTACHMENT_MAX_BYTES)
        kind, extensions = next(kept for mark, kept in PICTURES.items() if content.startswith(mark))
        return CheckedFile(with_extension(name, extensions), kind, ContentFile(content), [])
    if content.startswith((*inspection.ZIP, inspection.OLD_OFFICE)):
        return _inspected(name, content, takes_office)
    if b"%PDF-" in content[:PDF_MARK_WITHIN]:
        _check_pdf(content)
        return CheckedFile(with_extension(name, ["pdf"]), "application/pdf", ContentFile(content), [])
    if is_heic(content):
        raise ValidationError(HEIC_PHOTO)
    raise _refusal(name, inspection.UNKNOWN, takes_office)


def _check_pdf(content: bytes) -> None:
    if b"%%EOF" not in content:  # the mark that ends every PDF
        raise ValidationError(_("The PDF is damaged or incomplete. Save it again and try once more."))
    if b"/Encrypt" in content and read_by(inspection.__file__, content).returncode == inspection.LOCKED:
        raise ValidationError(
            _("The PDF is locked with a password. Save a copy without the password and attach that copy.")
        )


def _inspected(name: str, content: bytes, takes_office: bool) -> CheckedFile:
    """A container of signed documents, or an office document. Raises ValidationError for anything else."""
    ended = read_by(inspection.__file__, content)
    if ended.returncode == inspection.SIGNED:
        inner_files = [clean_line(inner)[:200] for inner in json.loads(ended.stdout)]
        return CheckedFile(with_extension(name, ["asice", "sce", "adoc"]), SIGNED, ContentFile(content), inner_files)
    if ended.returncode == inspection.OFFICE and takes_office and (extensions := json.loads(ended.stdout)):
        kind = inspection.OFFICE_KINDS[extensions[0]]
        return CheckedFile(with_extension(name, extensions), kind, ContentFile(content), [])
    raise _refusal(name, ended.returncode, takes_office)


def _refusal(name: str, status: int, takes_office: bool) -> ValidationError:
    if status in _REFUSALS:
        message = _REFUSALS[status]
    elif takes_office:
        message = _OFFICE_REFUSALS.get(status, _NOT_FOR_POSTS)
    elif status == inspection.OFFICE or status in _OFFICE_REFUSALS:
        message = _EDITABLE
    else:
        message = _NOT_FOR_APPLICATIONS
    return ValidationError(message % {"name": clean_line(name)})


def checked_files(files: Mapping[str, Any]) -> dict[str, Any]:
    """What `checked` makes of each file, or its refusal; called before anything is locked, for it takes time."""
    found: dict[str, Any] = {}
    for name, upload in files.items():
        try:
            found[name] = checked(upload)
        except ValidationError as refusal:
            found[name] = refusal
    return found


class CheckedFileField(forms.FileField):
    """Cleans to what `checked` gives, or None."""

    widget: forms.FileInput = KeepsFiles(attrs=ACCEPT)

    def clean(self, data: Any, initial: Any = None) -> Any:
        if isinstance(data, ValidationError):
            raise data
        if data and isinstance(self.widget, KeepsFiles):
            self.widget.keep(data.name, data.content)
        return data
