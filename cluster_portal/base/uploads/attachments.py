"""Which files applications and posts take, known by their content and not by their names."""

import json
import re
from collections.abc import Mapping
from pathlib import PurePath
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
from cluster_portal.base.uploads.confined import read_by
from cluster_portal.base.uploads.pictures import HEIC_PHOTO, is_heic, is_picture, redrawn

# How pictures are kept, by their first bytes: the content type, the ending
PICTURES = {b"\x89PNG": ("image/png", "png"), b"\xff\xd8": ("image/jpeg", "jpg"), b"RIFF": ("image/webp", "webp")}
PDF = ("application/pdf", "pdf")
SIGNED = "application/vnd.etsi.asic-e+zip"
SIGNED_ENDINGS = ("asice", "sce", "adoc")
ACCEPT = {"accept": ".pdf,.png,.jpg,.jpeg,.webp,.asice,.sce,.adoc"}  # what a file dialog offers
# Readers look for the mark of a PDF this far: some programs put something before it.
PDF_MARK_WITHIN = 1024
# No Windows disk can hold these in a name.
NOT_IN_NAMES = re.compile(r'[\\/:*?"<>|]')
ENDING = re.compile(r"\.[^.]*$")  # also of a name that has nothing before it but dots
# Windows takes these for devices, whatever the ending.
DEVICES = re.compile(r"(?:con|prn|aux|nul|(?:com|lpt)[0-9¹²³])(?:\.|\Z)", re.IGNORECASE)


def size_limit() -> str:
    """The largest size of one file, for people: "10 MB"."""
    return f"{floatformat(settings.ATTACHMENT_MAX_BYTES / 1024**2, -1)}\N{NO-BREAK SPACE}MB"


class CheckedFile(NamedTuple):
    """How an upload is kept; a container of signed documents with the names of those."""

    name: str
    content_type: str
    content: ContentFile
    inner_files: list[str]


# What is said of a file that is not taken, by how its inspection ended
REFUSED = {
    inspection.OFFICE: gettext_lazy(
        "“%(name)s” is a document that can still be changed. Save it as PDF and attach that."
    ),
    inspection.TOO_MUCH: gettext_lazy(
        "“%(name)s” contains more than a signed document. Attach the documents themselves as PDF."
    ),
    inspection.ARCHIVE: gettext_lazy("“%(name)s” is an archive. Attach the files themselves, one at a time."),
}
NO_DOCUMENT = gettext_lazy("“%(name)s” is a kind of file that is not accepted. Save it as PDF, DOCX, XLSX or PPTX.")


def checked(upload: UploadedFile, takes_office: bool = False) -> CheckedFile:
    """How `upload` is kept; pictures are redrawn. Raises ValidationError in words for the person.

    What is voted on must not change, so applications take no office documents.
    """
    name = upload.name or ""
    inner_files: list[str] = []
    if not upload.size:
        raise ValidationError(_("The file is empty."))
    if upload.size > settings.ATTACHMENT_MAX_BYTES:
        raise ValidationError(_("The file is too large: at most %(size)s.") % {"size": size_limit()})
    content = upload.read()
    if is_picture(content):
        content = redrawn(content, settings.ATTACHMENT_MAX_BYTES)
        kind, ending = next(kept for mark, kept in PICTURES.items() if content.startswith(mark))
    elif content.startswith((b"PK", inspection.OLD_OFFICE)):
        ended = read_by(inspection.__file__, content)
        if takes_office and ended.returncode == inspection.OFFICE:
            return office_document(name, content, json.loads(ended.stdout))
        if ended.returncode:
            words = REFUSED.get(ended.returncode, REFUSED[inspection.ARCHIVE])
            raise ValidationError(words % {"name": clean_line(name)})
        inner_files = [clean_line(inner)[:200] for inner in json.loads(ended.stdout)]
        kind, typed = SIGNED, PurePath(name).suffix.lower()[1:]
        ending = typed if typed in SIGNED_ENDINGS else SIGNED_ENDINGS[0]
    elif b"%PDF-" in content[:PDF_MARK_WITHIN]:
        if b"%%EOF" not in content:  # the mark that ends every PDF
            raise ValidationError(_("The PDF is damaged or incomplete. Save it again and try once more."))
        if b"/Encrypt" in content and read_by(inspection.__file__, content).returncode == inspection.LOCKED:
            raise ValidationError(
                _("The PDF is locked with a password. Save a copy without the password and attach that copy.")
            )
        kind, ending = PDF
    elif is_heic(content):
        raise ValidationError(HEIC_PHOTO)
    else:
        unknown = _(
            "“%(name)s” is a kind of file that is not accepted. Attach a PDF, a picture (PNG, JPEG, WebP) or a signed document "
            "(ASiC-E, ADOC)."
        )
        raise ValidationError((NO_DOCUMENT if takes_office else unknown) % {"name": clean_line(name)})
    return CheckedFile(f"{stem_of(name)}.{ending}", kind, ContentFile(content), inner_files)


def office_document(name: str, content: bytes, endings: list[str]) -> CheckedFile:
    """`endings` is what its inspection has found. Raises ValidationError."""
    if not endings:
        words = _(
            "“%(name)s” has macros, a password or an old format. Save it as PDF, or as DOCX, XLSX or PPTX without a password."
        )
        raise ValidationError(words % {"name": clean_line(name)})
    return CheckedFile(f"{stem_of(name)}.{endings[0]}", inspection.OFFICE_KINDS[endings[0]], ContentFile(content), [])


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

    widget = forms.FileInput(attrs=ACCEPT)

    def clean(self, data: Any, initial: Any = None) -> Any:
        if isinstance(data, ValidationError):
            raise data
        return data


def stem_of(name: str) -> str:
    """The file's own name without its ending, as any machine can hold it."""
    stem = clean_line(NOT_IN_NAMES.sub("", ENDING.sub("", PurePath(name).name)))[:100].strip("._- ")
    if DEVICES.match(stem):
        return f"file {stem}"
    return stem if re.search(r"\w", stem) else "file"
