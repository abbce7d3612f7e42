"""Malformed and malicious uploads. They are built in code so that a reader can see what is wrong with each."""

import io
import struct
import zlib

from PIL import Image

HTML = b"<!DOCTYPE html><script>alert(1)</script>"
SVG = b'<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><script>alert(1)</script><path d="M0 0h9v9z"/></svg>'


def picture(kind: str, **options: object) -> bytes:
    output = io.BytesIO()
    Image.new("RGB", (8, 6)).save(output, kind, **options)
    return output.getvalue()


def png_of(**chunks: bytes) -> bytes:
    """Return a PNG made of the given chunks, without validating them."""
    packed = [(kind.encode(), data) for kind, data in {**chunks, "IEND": b""}.items()]
    return b"\x89PNG\r\n\x1a\n" + b"".join(
        struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data)) for kind, data in packed
    )


def png(width: int, height: int, **chunks: bytes) -> bytes:
    """Return a PNG that claims the given size and has the given chunks, but almost no pixel data."""
    header = struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)
    return png_of(IHDR=header, **chunks, IDAT=zlib.compress(bytes(99)))


def webp(width: int, height: int) -> bytes:
    """Return a lossless WebP that claims the given size."""
    bits = (width - 1) | (height - 1) << 14
    data = b"VP8L" + struct.pack("<I", 10) + b"\x2f" + struct.pack("<I", bits) + bytes(5)
    return b"RIFF" + struct.pack("<I", len(data) + 4) + b"WEBP" + data


def pdf(body: bytes) -> bytes:
    return b"%PDF-1.7\n" + body + b"\ntrailer<</Root 1 0 R>>\n%%EOF\n"


CONTENTS = {
    "nothing": b"",
    "one byte": b"%",
    "HTML": HTML,
    "an SVG with a script": SVG,
    "an archive": b"PK\x03\x04" + bytes(200),
    "a PDF that is a page": pdf(HTML),
    "a PDF with a script": pdf(b"1 0 obj<</Type/Catalog/OpenAction<</S/JavaScript/JS(app.alert(1))>>>>endobj"),
    "a PDF of brackets": pdf(b"1 0 obj" + b"[" * 50_000 + b"/Encrypt"),
    "a PDF encrypted with nonsense": pdf(
        b"1 0 obj<</Type/Catalog>>endobj\ntrailer<</Encrypt 1 0 R/Root 1 0 R/Size 9>>"
    ),
    "a PDF that refers to itself": pdf(
        b"1 0 obj 1 0 R endobj\ntrailer<</Prev 0/Encrypt 1 0 R/Root 1 0 R>>startxref\n9"
    ),
    "a PNG and a page": picture("PNG") + HTML,
    "a JPEG with a page": picture("JPEG", comment=HTML),
    "a PNG cut short": picture("PNG")[:45],
    "a huge PNG": png(60_000, 60_000),
    "a PNG a line high": png(2**31 - 1, 1),
    "a PNG of no size": png(0, 0),
    "a huge WebP": webp(16_384, 16_384),
    "a TIFF": picture("TIFF"),
}
NAMES = [
    "a.pdf",
    "a.png",
    "a.svg",
    "a.html",
    "con.pdf",
    "../../../etc/passwd",
    "C:\\Users\\a.pdf",
    "\u202efdp.exe",
    "ž" * 300 + ".pdf",
    ".htaccess",
    "a\x01\x7f.png",
    'a"; filename="b.html',
    "a%00.png",
    " ",
    "a.pdf.html",
    "<q-fuzz>.png",
    "nul",
    "a\u2028b.pdf",
]
FILES = list(zip(NAMES, CONTENTS.values(), strict=True))
