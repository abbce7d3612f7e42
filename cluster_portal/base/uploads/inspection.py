"""What is in an upload that Python alone can read: `inspection.py < upload` ends with one of the statuses below, and prints as
JSON the names of the documents in a container of signed ones (ASiC-E, ADOC), or the ending of an office document without macros.

Of a ZIP file only the entry is unpacked that says what it is: the first of a container (ETSI EN 319 162-1, A.1; the specification
ADOC-V1.0 of the Lithuanian archives) or an OpenDocument file, `[Content_Types].xml` of Office Open XML. Run by `confined.py` as a
program of its own.
"""

import io
import json
import re
import sys
from zipfile import ZIP_STORED, ZipFile, ZipInfo

OFFICE, ARCHIVE, TOO_MUCH, LOCKED = 3, 4, 5, 6
OLD_OFFICE = b"\xd0\xcf\x11\xe0"
MIMETYPES = {b"application/vnd.etsi.asic-e+zip", b"application/vnd.lt.archyvai.adoc-2008"}
UNPACKED_MAX, FILES_MAX, TIMES_MAX = 500 * 1024**2, 200, 100  # more than any signed document has
OF_SIGNATURES = ("META-INF/", "metadata/")
OFFICE_KINDS = {
    "docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "pptx": "application/vnd.openxmlformats-officedocument.presentationml.presentation",
    "odt": "application/vnd.oasis.opendocument.text",
    "ods": "application/vnd.oasis.opendocument.spreadsheet",
    "odp": "application/vnd.oasis.opendocument.presentation",
}
# In the types or the names of a document's parts
MACROS = re.compile(r"vbaproject|macrosheet|activex|^(basic|scripts)/.*[^/]$", re.IGNORECASE | re.MULTILINE)


def documents(content: bytes) -> tuple[int, list[str]]:
    """The status of a ZIP file or an old document, and what is printed."""
    if content.startswith(OLD_OFFICE):
        return OFFICE, []
    try:
        with ZipFile(io.BytesIO(content)) as file:
            entries = file.infolist()
            if any(entry.filename == "[Content_Types].xml" for entry in entries):
                with file.open("[Content_Types].xml") as types:
                    return OFFICE, office_ending(types.read(1024**2).decode(errors="replace"), entries)
            first = entries[0]
            is_named = first.filename == "mimetype" and first.compress_type == ZIP_STORED and first.file_size < 100
            kind = file.read(first).strip() if is_named and first.header_offset == 0 else b""
    except Exception:  # damaged, or no ZIP at all
        return ARCHIVE, []
    if kind.startswith(b"application/vnd.oasis.opendocument"):
        return OFFICE, office_ending(kind.decode(errors="replace"), entries)
    if kind not in MIMETYPES:
        return ARCHIVE, []
    size = sum(entry.file_size for entry in entries)
    if len(entries) > FILES_MAX or size > min(UNPACKED_MAX, TIMES_MAX * len(content)):
        return TOO_MUCH, []
    names = [entry.filename for entry in entries[1:] if not entry.is_dir()]
    return 0, [name for name in names if not name.startswith(OF_SIGNATURES)]


def office_ending(types: str, entries: list[ZipInfo]) -> list[str]:
    """The one ending that fits what a document says of itself; none where it has macros, or is larger than any real one."""
    parts = "\n".join([types, *(entry.filename for entry in entries)])
    if MACROS.search(parts) or sum(entry.file_size for entry in entries) > UNPACKED_MAX:
        return []
    return [ending for ending, kind in OFFICE_KINDS.items() if types == kind or f"{kind}.main+xml" in types][:1]


def is_locked(content: bytes) -> bool:
    """Whether it takes a password to read a PDF; many that only restrict printing are encrypted as well, and open without one."""
    from pypdf import PasswordType, PdfReader  # only here: the portal itself needs nothing but the statuses

    try:
        reader = PdfReader(io.BytesIO(content), strict=False)
        return reader.is_encrypted and reader.decrypt("") == PasswordType.NOT_DECRYPTED
    except Exception:  # not a PDF as pypdf knows them; a viewer may be more patient
        return False


if __name__ == "__main__":
    upload = sys.stdin.buffer.read()
    status, names = (
        documents(upload) if upload.startswith((b"PK", OLD_OFFICE)) else (LOCKED if is_locked(upload) else 0, [])
    )
    print(json.dumps(names))
    sys.exit(status)
