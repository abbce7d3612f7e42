"""Finds out what an uploaded ZIP file, office document or PDF is. `confined.py` runs it as a program of its own.

`inspection.py < upload` exits with one of the statuses below and prints a JSON list: the names of the documents in a
container of signed ones (ASiC-E, ADOC), or the extension of an office document that can be taken.

Only the entries that say what a ZIP file is are unpacked. They may stand anywhere in it and be compressed, because
programs that repack a document do not keep the order that the standards ask for.
"""

import html
import io
import json
import re
import sys
from zipfile import ZipFile

SIGNED = 0
OFFICE = 3  # No extension is printed for a kind that OFFICE_KINDS lacks.
ARCHIVE = 4
TOO_MUCH = 5  # A container of signed documents unpacks to more than any real one.
LOCKED = 6
MACROS = 7
MACRO_FORMAT = 8  # DOCM and its kin, even without a macro
OLD_FORMAT = 9
HUGE = 10  # An office document unpacks to more than any real one.
DAMAGED = 11
UNKNOWN = 12

ZIP = (b"PK\x03\x04", b"PK\x05\x06")
OLD_OFFICE = b"\xd0\xcf\x11\xe0"
MIMETYPES = {"application/vnd.etsi.asic-e+zip", "application/vnd.lt.archyvai.adoc-2008"}
UNPACKED_MAX, FILES_MAX, TIMES_MAX = 500 * 1024**2, 200, 100  # more than any signed document has
OF_SIGNATURES = ("META-INF/", "metadata/")
OFFICE_KINDS = {
    "docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    "dotx": "application/vnd.openxmlformats-officedocument.wordprocessingml.template",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "xltx": "application/vnd.openxmlformats-officedocument.spreadsheetml.template",
    "pptx": "application/vnd.openxmlformats-officedocument.presentationml.presentation",
    "ppsx": "application/vnd.openxmlformats-officedocument.presentationml.slideshow",
    "potx": "application/vnd.openxmlformats-officedocument.presentationml.template",
    "odt": "application/vnd.oasis.opendocument.text",
    "ott": "application/vnd.oasis.opendocument.text-template",
    "ods": "application/vnd.oasis.opendocument.spreadsheet",
    "ots": "application/vnd.oasis.opendocument.spreadsheet-template",
    "odp": "application/vnd.oasis.opendocument.presentation",
    "otp": "application/vnd.oasis.opendocument.presentation-template",
    "odg": "application/vnd.oasis.opendocument.graphics",
    "otg": "application/vnd.oasis.opendocument.graphics-template",
}
# This is looked for in the names and types of a document's parts. Tick boxes and other ActiveX controls hold no code.
_OPEN_XML_MACRO = re.compile("vbaproject|macrosheet", re.IGNORECASE)
# LibreOffice also writes the indexes script-lc.xml and script-lb.xml for libraries that have no macro in them.
_OPEN_DOCUMENT_MACRO = re.compile(r"(^|/)(basic|scripts)/(?!(.*/)?script-l[bc]\.xml$).*[^/]$", re.IGNORECASE)
_DEFAULT_TYPE = re.compile(r"""<Default\b[^<>]*\bExtension=["']([^"'<>]*)["'][^<>]*>""")
_ROOT_ENTRY = re.compile(r"""<[^<>]*full-path=["']/["'][^<>]*>""")
_MEDIA_TYPE = re.compile(r"""media-type=["']([^"']*)""")

Finding = tuple[int, list[str]]


def documents(content: bytes) -> Finding:
    """The status of a ZIP file or an old document, and what is printed."""
    if content.startswith(OLD_OFFICE):
        return _compound_file(content), []
    try:
        with ZipFile(io.BytesIO(content)) as file:
            return _zip_file(file, len(content))
    except Exception:  # Each way of compressing has errors of its own.
        return DAMAGED, []


def _compound_file(content: bytes) -> int:
    """Old documents share this format with Outlook's emails and with new documents that have a password."""
    if "__substg1.0_".encode("utf-16-le") in content:
        return UNKNOWN
    if "EncryptedPackage".encode("utf-16-le") in content:
        return LOCKED
    return OLD_FORMAT


def _zip_file(file: ZipFile, size: int) -> Finding:
    if any(entry.flag_bits & 1 for entry in file.infolist()):  # An archiver has encrypted it.
        return ARCHIVE, []
    if "[Content_Types].xml" in file.namelist():
        return _open_xml(file)
    manifest = _text(file, "META-INF/manifest.xml")
    kind = _text(file, "mimetype").strip() or _kind_in(manifest)
    if kind.startswith("application/vnd.oasis.opendocument"):
        return _open_document(file, kind, manifest)
    if kind in MIMETYPES:
        return _signed_container(file, size)
    return ARCHIVE, []


def _text(file: ZipFile, name: str) -> str:
    """The text of an entry, or "" if there is none. Dropping the zero bytes makes UTF-16 readable too."""
    if name not in file.namelist():
        return ""
    with file.open(name) as entry:
        return html.unescape(entry.read(4 * 1024**2).replace(b"\0", b"").decode(errors="ignore"))


def _kind_in(manifest: str) -> str:
    """The media type that a manifest gives for the whole file."""
    root = _ROOT_ENTRY.search(manifest)
    kind = _MEDIA_TYPE.search(root[0]) if root else None
    return kind[1] if kind else ""


def _open_xml(file: ZipFile) -> Finding:
    names = file.namelist()
    extensions = {name.rpartition(".")[2].lower() for name in names}
    # Some programs declare a type for every extension that they know, that of macros included.
    types = _DEFAULT_TYPE.sub(
        lambda default: default[0] if default[1].lower() in extensions else "", _text(file, "[Content_Types].xml")
    )
    if any(_OPEN_XML_MACRO.search(text) for text in [types, *names]):
        return MACROS, []
    for extension, kind in OFFICE_KINDS.items():
        if f"{kind}.main+xml" in types:
            return _office_document(file, extension)
    if "macroenabled" in types.lower():
        return MACRO_FORMAT, []
    return OFFICE, []


def _open_document(file: ZipFile, kind: str, manifest: str) -> Finding:
    if any(_OPEN_DOCUMENT_MACRO.search(name) for name in file.namelist()):
        return MACROS, []
    if "encryption-data" in manifest:
        return LOCKED, []
    for extension, known in OFFICE_KINDS.items():
        if kind == known:
            return _office_document(file, extension)
    return OFFICE, []


def _office_document(file: ZipFile, extension: str) -> Finding:
    if _unpacked_size(file) > UNPACKED_MAX:
        return HUGE, []
    return OFFICE, [extension]


def _signed_container(file: ZipFile, size: int) -> Finding:
    if len(file.infolist()) > FILES_MAX or _unpacked_size(file) > min(UNPACKED_MAX, TIMES_MAX * size):
        return TOO_MUCH, []
    names = [entry.filename for entry in file.infolist() if not entry.is_dir()]
    return SIGNED, [name for name in names if name != "mimetype" and not name.startswith(OF_SIGNATURES)]


def _unpacked_size(file: ZipFile) -> int:
    return sum(entry.file_size for entry in file.infolist())


def is_locked(content: bytes) -> bool:
    """Whether it takes a password to read a PDF; many that only restrict printing are encrypted as well, and open
    without one.
    """
    from pypdf import PasswordType, PdfReader  # only here: the portal itself needs nothing but the statuses

    try:
        reader = PdfReader(io.BytesIO(content), strict=False)
        return reader.is_encrypted and reader.decrypt("") == PasswordType.NOT_DECRYPTED
    except Exception:  # not a PDF as pypdf knows them; a viewer may be more patient
        return False


if __name__ == "__main__":
    upload = sys.stdin.buffer.read()
    if upload.startswith((*ZIP, OLD_OFFICE)):
        status, names = documents(upload)
    else:
        status = LOCKED if is_locked(upload) else 0
        names = []
    print(json.dumps(names))
    sys.exit(status)
