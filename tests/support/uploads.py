"""Small pictures and documents for tests to upload."""

import io
import struct
import zlib
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image
from pypdf import PdfWriter

PDF = b"%PDF-1.4\n1 0 obj<</Type/Catalog>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"


def png_bomb() -> bytes:
    """Return a PNG of a few hundred bytes that claims to have 30,000 × 30,000 pixels."""

    def chunk(kind: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    header = struct.pack(">IIBBBBB", 30000, 30000, 8, 2, 0, 0, 0)
    data = zlib.compress(bytes(100_000))
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", header) + chunk(b"IDAT", data) + chunk(b"IEND", b"")


def locked_pdf(password: str) -> bytes:
    """Return an encrypted PDF that opens with `password`."""
    writer = PdfWriter()
    output = io.BytesIO()
    writer.add_blank_page(200, 200)
    writer.encrypt(password, "author", algorithm="AES-256")
    writer.write(output)
    return output.getvalue()


def encoded(picture: Image.Image, image_format: str = "PNG", **options) -> bytes:
    output = io.BytesIO()
    picture.save(output, image_format, **options)
    return output.getvalue()


def jpeg(colour: str, size=(90, 60), **options) -> SimpleUploadedFile:
    content = io.BytesIO()
    Image.new("RGB", size, colour).save(content, "JPEG", **options)
    return SimpleUploadedFile(f"{colour}.jpg", content.getvalue())


def zipped(parts: dict[str, str]) -> bytes:
    with ZipFile(content := BytesIO(), "w", ZIP_DEFLATED) as file:
        for name, text in parts.items():
            file.writestr(name, text)
    return content.getvalue()


def open_xml(kind: str, **parts: str) -> bytes:
    return zipped({"[Content_Types].xml": f'<Override ContentType="{kind}.main+xml"/>', **parts})
