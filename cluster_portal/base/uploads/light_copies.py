"""Copies of stored pictures: light ones for pages, and JPEGs. They are made on request, and kept only in memory.

A logo is stored as a PNG, which the API offers to other sites. The stored small copy of a photograph may exceed
`SMALL_BYTES`. Both are the output of `reencoding.py` and not what somebody uploaded, so they can be decoded without the
restricted subprocess.

Since no copy is stored, backups and upgrades need to know of no further file.
"""

from functools import lru_cache
from io import BytesIO
from typing import IO

from django.core.files.storage import default_storage
from PIL import Image

from cluster_portal.base.uploads.photos import SMALL_ENDING
from cluster_portal.base.uploads.reencoding import FORMATS, SMALL_BYTES, encode_picture, encode_webp_within_size

# The name of a logo's light copy is that of the logo with this suffix.
LOGO_SUFFIX = ".webp"
# The largest width and height in pixels. It is twice what pages show, for high-density screens.
LOGO_BOX = (360, 128)
LOGO_BYTES = 4_000
# Outlook and some social media show no WebP. The name of a photograph's JPEG is its own name with this suffix.
JPEG_SUFFIX = ".jpg"


def stored_photo_name(name: str) -> str:
    """Return the name of the stored photograph of which this is the JPEG, or any other name unchanged."""
    if name.endswith(f".webp{JPEG_SUFFIX}"):
        return name.removesuffix(JPEG_SUFFIX)
    return name


def open_picture(name: str) -> IO[bytes]:
    """Open the stored picture with this name, or its copy. Raises OSError if it is missing or damaged."""
    if (photo := stored_photo_name(name)) != name:
        return BytesIO(_convert_to_jpeg(photo))
    logo = name.removesuffix(LOGO_SUFFIX)
    if name.startswith("logos/") and logo != name and "." in logo:
        # The copy in memory must not outlive a deleted logo.
        if not default_storage.exists(logo):
            raise FileNotFoundError(logo)
        return BytesIO(_compress_logo(logo))
    file = default_storage.open(name)
    if name.endswith(SMALL_ENDING) and file.size > SMALL_BYTES:
        file.close()
        return BytesIO(_compress_photo(name))
    return file


@lru_cache(maxsize=512)
def _compress_logo(name: str) -> bytes:
    """Return a stored logo as a small WebP. It is put on white, as on every page, because transparency is heavy."""
    logo = decode_stored_picture(name)
    logo.thumbnail(LOGO_BOX)
    return encode_webp_within_size(_on_white(logo), LOGO_BYTES)


@lru_cache(maxsize=64)
def _convert_to_jpeg(name: str) -> bytes:
    return encode_picture(_on_white(decode_stored_picture(name)).convert("RGB"), "JPEG", optimize=True)


def _on_white(picture: Image.Image) -> Image.Image:
    return Image.alpha_composite(Image.new("RGBA", picture.size, "white"), picture)


@lru_cache(maxsize=512)
def _compress_photo(name: str) -> bytes:
    """Return the stored small copy of a photograph within the bytes that a new one may have."""
    return encode_webp_within_size(decode_stored_picture(name), SMALL_BYTES)


def decode_stored_picture(name: str) -> Image.Image:
    with default_storage.open(name) as file:
        return Image.open(file, formats=FORMATS).convert("RGBA")
