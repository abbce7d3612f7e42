"""The drawings that stand in for photographs in the demo. `seed_demo.toml` describes them and says who gets which."""

from functools import cache
from io import BytesIO
from pathlib import Path
from typing import NamedTuple

from django.core.files.base import ContentFile
from PIL import Image

from cluster_portal.base.uploads.photos import PhotoFiles, new_photo_name, small_copy_name
from cluster_portal.base.uploads.reencoding import (
    LARGE_BYTES,
    SMALL_BYTES,
    SMALL_SIDE,
    encode_webp_within_size,
    render_svg_as_png,
)

FOLDER = Path(__file__).parent
# Larger files would delay the start of the demo by seconds.
SIDE = 960


class _Rendering(NamedTuple):
    """A drawing as the contents of a large and a small WebP file, with the large one's width and height."""

    large: bytes
    small: bytes
    size: tuple[int, int]


def drawing_as_photo_files(name: str) -> PhotoFiles:
    """Return the drawing as new files like those of an uploaded photograph.

    The drawings are our own, so they need not go through the slow subprocess that confines uploads.
    """
    rendering = _render_svg_to_webp(name)
    file_name = new_photo_name(*rendering.size)
    large = ContentFile(rendering.large, name=file_name)
    return PhotoFiles(large, ContentFile(rendering.small, name=small_copy_name(file_name)))


def render_all_drawings() -> None:
    """Fill the cache of renderings. Typst and Pillow release the GIL, so a thread can do this on a second core."""
    for path in FOLDER.glob("*.svg"):
        _render_svg_to_webp(path.stem)


@cache
def _render_svg_to_webp(name: str) -> _Rendering:
    png = render_svg_as_png((FOLDER / f"{name}.svg").read_bytes(), SIDE)
    picture = Image.open(BytesIO(png)).convert("RGB")
    size = picture.size
    large = encode_webp_within_size(picture, LARGE_BYTES)
    picture.thumbnail((SMALL_SIDE, SMALL_SIDE))
    small = encode_webp_within_size(picture, SMALL_BYTES)
    return _Rendering(large, small, size)
