"""Validation of the files that are attached to applications and posts, by their content rather than their names."""

import json
from typing import NamedTuple

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.template.defaultfilters import floatformat
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.chosen import KeepsFiles
from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.names import clean_name_with_extension
from cluster_portal.base.uploads.pictures import HEIC_PHOTO, is_heic, is_picture, reencode_in_sandbox
from cluster_portal.base.uploads.sandbox import run_in_sandbox

# The content type and the file extensions of each picture format, by its first bytes.
PICTURES = {
    b"\x89PNG": ("image/png", ["png"]),
    b"\xff\xd8": ("image/jpeg", ["jpg", "jpeg"]),
    b"RIFF": ("image/webp", ["webp"]),
}
SIGNED = "application/vnd.etsi.asic-e+zip"
# The widget attribute that tells the browser's file dialog which files to offer.
ACCEPT = {"accept": ".pdf,.png,.jpg,.jpeg,.webp,.avif,.asice,.sce,.adoc,.edoc,.bdoc"}
# PDF readers look for the header within this many bytes, because some programs write other data before it.
PDF_MARK_WITHIN = 1024


def format_size_limit() -> str:
    """Return the maximum size of one attachment as display text, such as "10 MB"."""
    return f"{floatformat(settings.ATTACHMENT_MAX_BYTES / 1024**2, -1)}\N{NO-BREAK SPACE}MB"


class CheckedFile(NamedTuple):
    """A validated upload, ready to be stored. `inner_files` names the documents in a signed container."""

    name: str
    content_type: str
    content: ContentFile
    inner_files: list[str]


_EDITABLE = gettext_lazy("“%(name)s” is a document that can still be changed. Save it as PDF and attach that.")
_NOT_FOR_POSTS = gettext_lazy("“%(name)s” is a kind of file that is not accepted. Save it as PDF, DOCX, XLSX or PPTX.")
_NOT_FOR_APPLICATIONS = gettext_lazy(
    "“%(name)s” is a kind of file that is not accepted. Attach a PDF, a picture (PNG, JPEG, WebP) or an e-signed "
    "document (ASiC-E, ADOC)."
)
# The error messages, by the exit status of `inspection.py`.
_REFUSALS = {
    inspection.TOO_MUCH: gettext_lazy(
        "“%(name)s” contains more than an e-signed document. Attach the documents themselves as PDF."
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


def validate_attachment(upload: UploadedFile, takes_office: bool = False) -> CheckedFile:
    """Validate an upload by its size and content, and return it ready to be stored. Pictures are re-encoded.

    PDFs, pictures and digitally signed containers (ASiC-E, ADOC) are accepted. Office documents are accepted only with
    `takes_office`, because they can be edited, and open outside the browser. Raises ValidationError with a message for
    the user.
    """
    name = upload.name or ""
    if not upload.size:
        raise ValidationError(_("The file is empty."))
    if upload.size > settings.ATTACHMENT_MAX_BYTES:
        raise ValidationError(_("The file is too large: at most %(size)s.") % {"size": format_size_limit()})
    content = upload.read()
    if is_picture(content):
        content = reencode_in_sandbox(content, settings.ATTACHMENT_MAX_BYTES)
        content_type, extensions = next(kind for magic, kind in PICTURES.items() if content.startswith(magic))
        return CheckedFile(
            clean_name_with_extension(name, extensions), content_type, ContentFile(content), inner_files=[]
        )
    if content.startswith((*inspection.ZIP, inspection.OLD_OFFICE)):
        return _validate_signed_or_office_file(name, content, takes_office)
    if b"%PDF-" in content[:PDF_MARK_WITHIN]:
        _check_pdf(content)
        return CheckedFile(
            clean_name_with_extension(name, ["pdf"]), "application/pdf", ContentFile(content), inner_files=[]
        )
    if is_heic(content):
        raise ValidationError(HEIC_PHOTO)
    raise _rejected_file_error(name, inspection.UNKNOWN, takes_office)


def _check_pdf(content: bytes) -> None:
    """Raise ValidationError if the PDF lacks its end-of-file marker or needs a password."""
    if b"%%EOF" not in content:
        raise ValidationError(_("The PDF is damaged or incomplete. Save it again and try once more."))
    if b"/Encrypt" in content and run_in_sandbox(inspection.__file__, content).returncode == inspection.LOCKED:
        raise ValidationError(
            _("The PDF is locked with a password. Save a copy without the password and attach that copy.")
        )


def _validate_signed_or_office_file(name: str, content: bytes, takes_office: bool) -> CheckedFile:
    """Return the validated file if it is a digitally signed container (ASiC-E, ADOC), or raise ValidationError.

    With `takes_office`, an office document is accepted too.
    """
    result = run_in_sandbox(inspection.__file__, content)
    if result.returncode == inspection.SIGNED:
        inner_files = [clean_line(inner)[:200] for inner in json.loads(result.stdout)]
        return CheckedFile(
            clean_name_with_extension(name, ["asice", "sce", "adoc", "edoc", "bdoc"]),
            SIGNED,
            ContentFile(content),
            inner_files,
        )
    if result.returncode == inspection.OFFICE and takes_office:
        extensions = json.loads(result.stdout)
        if extensions:
            content_type = inspection.OFFICE_KINDS[extensions[0]]
            return CheckedFile(
                clean_name_with_extension(name, extensions), content_type, ContentFile(content), inner_files=[]
            )
    raise _rejected_file_error(name, result.returncode, takes_office)


def extract_pdf(container: bytes, index: int) -> ContentFile | None:
    """Return a document of a signed container, or None unless it is a PDF that would pass as an upload."""
    try:
        # The extra byte shows that the document is too large.
        result = run_in_sandbox(inspection.__file__, container, index, settings.ATTACHMENT_MAX_BYTES + 1)
        document = validate_attachment(SimpleUploadedFile("document", result.stdout))
    except ValidationError:
        return None
    return document.content if document.content_type == "application/pdf" else None


def _rejected_file_error(name: str, status: int, takes_office: bool) -> ValidationError:
    """Return the error that tells the user why a file is rejected. `status` is the exit status of `inspection.py`."""
    if status in _REFUSALS:
        message = _REFUSALS[status]
    elif takes_office:
        message = _OFFICE_REFUSALS.get(status, _NOT_FOR_POSTS)
    elif status == inspection.OFFICE or status in _OFFICE_REFUSALS:
        message = _EDITABLE
    else:
        message = _NOT_FOR_APPLICATIONS
    return ValidationError(message % {"name": clean_line(name)})


class CheckedFileField(UploadField[CheckedFile]):
    """A field for one attachment that cannot be edited. It cleans to a `CheckedFile` or None."""

    widget: forms.FileInput = KeepsFiles(attrs=ACCEPT)
    default_error_messages = {"empty": gettext_lazy("The file is empty.")}

    def check(self, upload: UploadedFile) -> CheckedFile:
        return validate_attachment(upload)

    def keep(self, name: str, checked: CheckedFile) -> None:
        if isinstance(self.widget, KeepsFiles):
            self.widget.keep(checked.name, checked.content)
