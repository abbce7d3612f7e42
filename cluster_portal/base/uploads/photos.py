"""Photographs for the public pages: each is stored as a large WebP file, and as a small copy for narrow places.

The file name contains the width and the height, so a page is laid out without opening the file.
"""

import re
from typing import NamedTuple
from uuid import uuid4

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.images import get_image_dimensions
from django.core.files.uploadedfile import UploadedFile
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.pictures import run_reencoding
from cluster_portal.base.uploads.reencoding import SMALL_SIDE

SMALL_ENDING = "-small.webp"
SIZE_IN_NAME = re.compile(r"-(\d+)x(\d+)\.webp\Z")


class PhotoFiles(NamedTuple):
    """The files of one photograph, ready to be assigned to a model's fields. A small photograph has no small copy."""

    large: ContentFile
    small: ContentFile | None


def resize_photo(upload: UploadedFile) -> PhotoFiles:
    """Convert an upload to a large WebP file, and to a small copy if it needs one.

    Raises ValidationError with a message for the user if the file is too large or is not a valid picture, or if the
    portal is too busy to read it.
    """
    if require_not_none(upload.size) > settings.PICTURE_MAX_BYTES:
        raise ValidationError(
            _("The file is larger than %(max)d MB."),
            code="too_big",
            params={"max": settings.PICTURE_MAX_BYTES // 1024**2},
        )
    files = run_reencoding(upload.read())
    # The first eight bytes of a WebP file end with the length of its rest.
    large_length = 8 + int.from_bytes(files[4:8], "little")
    large = files[:large_length]
    small = files[large_length:]
    width, height = get_image_dimensions(ContentFile(large))
    name = new_photo_name(require_not_none(width), require_not_none(height))
    if small:
        return PhotoFiles(ContentFile(large, name=name), ContentFile(small, name=small_copy_name(name)))
    return PhotoFiles(ContentFile(large, name=name), None)


def new_photo_name(width: int, height: int) -> str:
    """Return an unused file name for a photograph of this size in pixels."""
    return f"{uuid4().hex[:16]}-{width}x{height}.webp"


def small_copy_name(name: str) -> str:
    """Return the file name or URL of a large photograph's small copy."""
    return name.replace(".webp", SMALL_ENDING)


def large_file_name(name: str) -> str:
    """Return the name of a photograph's large file, given that of either of its files."""
    return name.replace(SMALL_ENDING, ".webp")


def dimensions_from_name(name: str) -> tuple[int, int]:
    """Return the width and the height of the photograph with this file name or URL."""
    match = require_not_none(SIZE_IN_NAME.search(name))
    return int(match[1]), int(match[2])


def img_tag_attributes(url: str, sizes: str, height_max: int | None = None) -> SafeString:
    """Return the attributes of an `img` tag that name a photograph's files and reserve its place in the layout.

    `sizes` tells the browser how wide the photograph is shown, so that it can choose a file. A photograph that is
    higher than `height_max` gets a smaller place of the same shape.
    """
    width, height = dimensions_from_name(url)
    longer_side = max(width, height)
    srcset = ""
    if longer_side > SMALL_SIDE:
        small_width = width * SMALL_SIDE // longer_side
        srcset = format_html(
            ' srcset="{} {}w, {} {}w" sizes="{}"', small_copy_name(url), small_width, url, width, sizes
        )
    if height_max and height > height_max:
        width = max(1, round(width * height_max / height))
        height = height_max
    return format_html('src="{}"{} width="{}" height="{}"', url, srcset, width, height)
