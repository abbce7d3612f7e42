"""A script that identifies an uploaded ZIP file, office document or PDF. `sandbox.py` runs it in a subprocess.

`inspection.py < upload` exits with one of the statuses below and prints a JSON list. The list has the names of the
documents in a signed container (ASiC-E, ADOC, eDoc), or the extension of an acceptable office document.
`inspection.py INDEX BYTES < container` prints at most that many bytes of one of those documents instead.

Only the entries that identify a ZIP file are unpacked. They may be compressed and at any position, because programs
that repack a document do not keep the order that the standards require.
"""

import html
import io
import json
import re
import sys
from zipfile import ZipFile, ZipInfo

SIGNED = 0
OFFICE = 3  # No extension is printed for a kind that OFFICE_KINDS lacks.
ARCHIVE = 4
TOO_MUCH = 5  # A container of signed documents unpacks to more than any real one.
LOCKED = 6
MACROS = 7
MACRO_FORMAT = 8  # The format is DOCM or a similar one, even if the file has no macro.
OLD_FORMAT = 9
HUGE = 10  # An office document unpacks to more than any real one.
DAMAGED = 11
UNKNOWN = 12

ZIP = (b"PK\x03\x04", b"PK\x05\x06")
OLD_OFFICE = b"\xd0\xcf\x11\xe0"
UTF8_FLAG = 0x800
MIMETYPES = {"application/vnd.etsi.asic-e+zip", "application/vnd.lt.archyvai.adoc-2008"}
# These limits are higher than any real signed container needs.
UNPACKED_MAX = 500 * 1024**2
FILES_MAX = 200
COMPRESSION_RATIO_MAX = 100
SIGNATURE_FOLDERS = ("META-INF/", "metadata/")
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
# This is searched for in the names and types of a document's parts. ActiveX controls, such as checkboxes, contain no
# code and are allowed.
_OPEN_XML_MACRO = re.compile("vbaproject|macrosheet", re.IGNORECASE)
# LibreOffice also writes the indexes script-lc.xml and script-lb.xml for libraries that have no macro in them.
_OPEN_DOCUMENT_MACRO = re.compile(r"(^|/)(basic|scripts)/(?!(.*/)?script-l[bc]\.xml$).*[^/]$", re.IGNORECASE)
_DEFAULT_TYPE = re.compile(r"""<Default\b[^<>]*\bExtension=["']([^"'<>]*)["'][^<>]*>""")
_ROOT_ENTRY = re.compile(r"""<[^<>]*full-path=["']/["'][^<>]*>""")
_MEDIA_TYPE = re.compile(r"""media-type=["']([^"']*)""")

# The exit status, and the list to print.
Finding = tuple[int, list[str]]


def inspect_document(content: bytes) -> Finding:
    """Identify a ZIP-based file or an old binary Office document, and return a status code and a list of details.

    The status is a constant such as SIGNED, OFFICE or MACROS. The list has the names of the documents in a digitally
    signed container, or the extension of an acceptable office document.
    """
    if content.startswith(OLD_OFFICE):
        return _classify_ole_file(content), []
    try:
        with ZipFile(io.BytesIO(content)) as file:
            return _classify_zip_file(file, len(content))
    except Exception:  # Each compression method raises its own exceptions.
        return DAMAGED, []


def _classify_ole_file(content: bytes) -> int:
    """Classify an OLE file: UNKNOWN for an Outlook email, LOCKED for an encrypted document, or else OLD_FORMAT."""
    if "__substg1.0_".encode("utf-16-le") in content:
        return UNKNOWN
    if "EncryptedPackage".encode("utf-16-le") in content:
        return LOCKED
    return OLD_FORMAT


def _classify_zip_file(file: ZipFile, size: int) -> Finding:
    """Identify a ZIP file of `size` bytes as an office document, a digitally signed container or a plain archive.

    Return a status code and a list with the office document's extension or the signed documents' names, if any.
    """
    # The lowest flag bit means that an archiver has encrypted the entry.
    if any(entry.flag_bits & 1 for entry in file.infolist()):
        return ARCHIVE, []
    if "[Content_Types].xml" in file.namelist():
        return _inspect_ooxml_file(file)
    manifest = _read_zip_entry_text(file, "META-INF/manifest.xml")
    kind = _read_zip_entry_text(file, "mimetype").strip() or _manifest_media_type(manifest)
    if kind.startswith("application/vnd.oasis.opendocument"):
        return _inspect_odf_file(file, kind, manifest)
    if kind in MIMETYPES:
        return _inspect_signed_container(file, size)
    return ARCHIVE, []


def _read_zip_entry_text(file: ZipFile, name: str) -> str:
    """Return the text of a ZIP entry, or "" if it is missing. Zero bytes are dropped to make UTF-16 readable."""
    if name not in file.namelist():
        return ""
    with file.open(name) as entry:
        return html.unescape(entry.read(4 * 1024**2).replace(b"\0", b"").decode(errors="ignore"))


def _manifest_media_type(manifest: str) -> str:
    """Return the media type that an OpenDocument-style manifest declares for the whole file, or ""."""
    root = _ROOT_ENTRY.search(manifest)
    if root is None:
        return ""
    media_type = _MEDIA_TYPE.search(root[0])
    if media_type is None:
        return ""
    return media_type[1]


def _content_types_in_use(file: ZipFile) -> str:
    """Return the text of `[Content_Types].xml` without the declarations for extensions that no entry has.

    Some programs declare a type for every extension that they know, including that of macros.
    """
    extensions = {name.rpartition(".")[2].lower() for name in file.namelist()}

    def drop_if_unused(declaration: re.Match[str]) -> str:
        if declaration[1].lower() in extensions:
            return declaration[0]
        return ""

    return _DEFAULT_TYPE.sub(drop_if_unused, _read_zip_entry_text(file, "[Content_Types].xml"))


def _inspect_ooxml_file(file: ZipFile) -> Finding:
    """Check an Office Open XML document (DOCX, XLSX, PPTX), and return a status code and a list.

    The result is `(OFFICE, [extension])` for an acceptable one. The list is empty if the document is of an unknown
    type, has or allows macros, or unpacks to an excessive size.
    """
    names = file.namelist()
    types = _content_types_in_use(file)
    if any(_OPEN_XML_MACRO.search(text) for text in [types, *names]):
        return MACROS, []
    for extension, kind in OFFICE_KINDS.items():
        if f"{kind}.main+xml" in types:
            return _check_office_unpacked_size(file, extension)
    if "macroenabled" in types.lower():
        return MACRO_FORMAT, []
    return OFFICE, []


def _inspect_odf_file(file: ZipFile, kind: str, manifest: str) -> Finding:
    """Check an OpenDocument file of the media type `kind`, and return a status code and a list.

    The result is `(OFFICE, [extension])` for an acceptable one. The list is empty if the document is of an unknown
    type, has macros, is encrypted or unpacks to an excessive size.
    """
    if any(_OPEN_DOCUMENT_MACRO.search(name) for name in file.namelist()):
        return MACROS, []
    if "encryption-data" in manifest:
        return LOCKED, []
    for extension, known in OFFICE_KINDS.items():
        if kind == known:
            return _check_office_unpacked_size(file, extension)
    return OFFICE, []


def _check_office_unpacked_size(file: ZipFile, extension: str) -> Finding:
    """Return the status OFFICE with the extension, or the status HUGE if the document unpacks to an excessive size."""
    if _unpacked_size(file) > UNPACKED_MAX:
        return HUGE, []
    return OFFICE, [extension]


def _inspect_signed_container(file: ZipFile, size: int) -> Finding:
    """Return the status SIGNED with the names of the documents in a digitally signed ZIP container of `size` bytes.

    Return the status TOO_MUCH if it has too many entries or unpacks to an excessive size.
    """
    if len(file.infolist()) > FILES_MAX or _unpacked_size(file) > min(UNPACKED_MAX, COMPRESSION_RATIO_MAX * size):
        return TOO_MUCH, []
    return SIGNED, [_entry_name(entry) for entry in _signed_documents(file)]


def _entry_name(entry: ZipInfo) -> str:
    """Decode a name that is not flagged as UTF-8, which Python reads as code page 437.

    Some signing programs write UTF-8 without the flag, and Windows in the Baltic states writes code page 775.
    """
    if entry.flag_bits & UTF8_FLAG:
        return entry.filename
    name = entry.orig_filename.encode("cp437")
    try:
        return name.decode()
    except UnicodeDecodeError:
        return name.decode("cp775")


def _signed_documents(file: ZipFile) -> list[ZipInfo]:
    entries = [entry for entry in file.infolist() if not entry.is_dir() and entry.filename != "mimetype"]
    return [entry for entry in entries if not entry.filename.startswith(SIGNATURE_FOLDERS)]


def _read_signed_document(container: bytes, index: int, bytes_max: int) -> bytes:
    with ZipFile(io.BytesIO(container)) as file, file.open(_signed_documents(file)[index]) as document:
        return document.read(bytes_max)


def _unpacked_size(file: ZipFile) -> int:
    """Return the total size in bytes that the ZIP file's entries declare for their unpacked content."""
    return sum(entry.file_size for entry in file.infolist())


def _is_password_protected_pdf(content: bytes) -> bool:
    """Return whether a PDF needs a password to be opened.

    Many PDFs that only restrict printing are encrypted too, but open without a password.
    """
    # The portal imports this module only for the statuses, so it should not load pypdf.
    from pypdf import PasswordType, PdfReader

    try:
        reader = PdfReader(io.BytesIO(content), strict=False)
        return reader.is_encrypted and reader.decrypt("") == PasswordType.NOT_DECRYPTED
    except Exception:  # A PDF viewer may accept a file that pypdf cannot parse.
        return False


if __name__ == "__main__":
    upload = sys.stdin.buffer.read()
    if sys.argv[1:]:
        sys.stdout.buffer.write(_read_signed_document(upload, index=int(sys.argv[1]), bytes_max=int(sys.argv[2])))
        sys.exit()
    if upload.startswith((*ZIP, OLD_OFFICE)):
        status, names = inspect_document(upload)
    else:
        status = LOCKED if _is_password_protected_pdf(upload) else 0
        names = []
    print(json.dumps(names))
    sys.exit(status)
