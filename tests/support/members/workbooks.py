"""Minimal workbooks in each format. Each lists Alfa, with the given cell as its company code."""

import io
import struct
import zipfile

ODS_TYPE = "application/vnd.oasis.opendocument.spreadsheet"
END_OF_CHAIN = -2


def _zipped(parts: dict[str, str | bytes]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as book:
        for name, part in parts.items():
            book.writestr(name, part)
    return content.getvalue()


def _office_parts(ending: str) -> dict[str, str | bytes]:
    relation = '<Relationships><Relationship Id="rId1" Type="{}" Target="{}"/></Relationships>'
    types = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    return {
        "_rels/.rels": relation.format(f"{types}/officeDocument", f"xl/workbook.{ending}"),
        f"xl/_rels/workbook.{ending}.rels": relation.format(f"{types}/worksheet", f"worksheets/sheet1.{ending}"),
    }


def xlsx(cell: str) -> bytes:
    text = '<c r="{}" t="inlineStr"><is><t>{}</t></is></c>'.format
    parts = _office_parts("xml")
    parts["xl/workbook.xml"] = '<workbook><sheets><sheet name="Nariai" sheetId="1" r:id="rId1"/></sheets></workbook>'
    parts["xl/worksheets/sheet1.xml"] = f"""<worksheet><sheetData>
        <row r="1">{text("B1", "name")}{text("C1", "company_code")}</row>
        <row r="2">{text("B2", "Alfa")}{cell}</row>
    </sheetData></worksheet>"""
    return _zipped(parts)


def ods(cell: str) -> bytes:
    text = '<table:table-cell office:value-type="string"><text:p>{}</text:p></table:table-cell>'.format
    content = (
        '<office:document-content><table:table table:name="Nariai">'
        f"<table:table-row>{text('name')}{text('company_code')}</table:table-row>"
        f"<table:table-row>{text('Alfa')}{cell}</table:table-row>"
        "</table:table></office:document-content>"
    )
    return _zipped({"mimetype": ODS_TYPE, "META-INF/manifest.xml": "<manifest:manifest/>", "content.xml": content})


def ods_with_password() -> bytes:
    manifest = "<manifest:file-entry><manifest:encryption-data></manifest:encryption-data></manifest:file-entry>"
    return _zipped({"mimetype": ODS_TYPE, "META-INF/manifest.xml": manifest, "content.xml": bytes(range(256))})


def compound_file(name: str, stream: bytes) -> bytes:
    """Return an OLE compound file with one 4,096-byte stream, as used by XLS and password-protected XLSX files."""
    header = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + struct.pack(
        "<16x5H10x9i", 0x3E, 3, 0xFFFE, 9, 6, 1, 1, 0, 4096, END_OF_CHAIN, 0, END_OF_CHAIN, 0, 0
    )
    sectors = struct.pack("<10i", -3, END_OF_CHAIN, *range(3, 10), END_OF_CHAIN)
    entry = struct.Struct("<64sHBB3i36xiQ").pack
    directory = entry("Root Entry".encode("utf-16-le"), 22, 5, 1, -1, -1, 1, END_OF_CHAIN, 0)
    directory += entry(name.encode("utf-16-le"), 2 * len(name) + 2, 2, 1, -1, -1, -1, 2, 4096)
    tables = header.ljust(512, b"\xff") + sectors.ljust(512, b"\xff") + directory.ljust(512, b"\0")
    return tables + stream.ljust(4096, b"\0")


def xls_record(kind: int, data: bytes = b"") -> bytes:
    return struct.pack("<HH", kind, len(data)) + data


def xls_cell(kind: int, value: bytes) -> bytes:
    return xls_record(kind, struct.pack("<3H", 1, 2, 0) + value)


def xls(cell: bytes, first_record: bytes = b"") -> bytes:
    def text(row: int, column: int, value: str) -> bytes:
        return xls_record(0x204, struct.pack("<4HB", row, column, 0, len(value), 0) + value.encode())

    end = xls_record(0x0A)
    book = xls_record(0x809, struct.pack("<2H12x", 0x600, 0x05)) + first_record
    book += xls_record(0x85, struct.pack("<I2x2B", 512, 6, 0) + b"Nariai") + end
    sheet = xls_record(0x809, struct.pack("<2H12x", 0x600, 0x10))
    sheet += text(0, 1, "name") + text(0, 2, "company_code") + text(1, 1, "Alfa") + cell + end
    return compound_file("Workbook", book.ljust(512, b"\0") + sheet)


def xlsb_with_error() -> bytes:
    def record(kind: bytes, data: bytes = b"") -> bytes:
        return kind + bytes([len(data)]) + data

    def wide(value: str) -> bytes:
        return struct.pack("<I", len(value)) + value.encode("utf-16-le")

    def row(number: int, *texts: str) -> bytes:
        cells = (record(b"\x06", struct.pack("<I4x", column) + wide(text)) for column, text in enumerate(texts))
        return record(b"\x00", struct.pack("<I13x", number)) + b"".join(cells)

    parts = _office_parts("bin")
    sheets = record(b"\x9c\x01", struct.pack("<2I", 0, 1) + wide("rId1") + wide("Nariai"))
    parts["xl/workbook.bin"] = sheets + record(b"\x90\x01") + record(b"\x84\x01")
    start = record(b"\x94\x01", struct.pack("<4I", 0, 1, 0, 1)) + record(b"\x91\x01")
    cells = row(0, "name", "company_code") + row(1, "Alfa") + record(b"\x03", struct.pack("<I4xB", 1, 0x2A))
    parts["xl/worksheets/sheet1.bin"] = start + cells + record(b"\x92\x01")
    return _zipped(parts)
