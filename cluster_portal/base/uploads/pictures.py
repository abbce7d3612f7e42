"""Validation of uploaded pictures. They are re-encoded, so that only their pixels are stored."""

import re
from base64 import b64encode
from math import sqrt

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.uploads import reencoding
from cluster_portal.base.uploads.chosen import KeepsFiles
from cluster_portal.base.uploads.sandbox import run_in_sandbox

NO_PICTURE = gettext_lazy("This is not a PNG, JPEG, WebP or AVIF picture.")
# HEIC is not converted, because the wheels of pillow-heif contain x265, which is under the GPL. Its LGPL variant,
# pi-heif, is discontinued and gets no security fixes.
HEIC_PHOTO = gettext_lazy(
    "This is a HEIC photo, which many computers cannot open. Save it as JPEG and choose that file."
)
REFUSALS = {
    "text": gettext_lazy(
        "The drawing has text, which the portal would set in another typeface. In your drawing program convert the text"
        " to outlines, or save the logo as PNG, and try again."
    ),
    "effects": gettext_lazy(
        "The drawing has colours or effects that the portal cannot show as a browser does. Save the logo as PNG and try"
        " again."
    ),
    "unseen": gettext_lazy(
        "The logo can hardly be seen on white, where the portal shows it. Choose one for a light background."
    ),
    "drawing": gettext_lazy(
        "The SVG drawing cannot be read, or needs pictures from other files. Save the logo as PNG and try again."
    ),
    "picture": gettext_lazy("The picture cannot be read. Save it again and try once more."),
}
# The signatures of HEIC photos, as iPhones take them. They begin at the fifth byte.
HEIC = (b"ftypheic", b"ftypheix", b"ftyphevc", b"ftypmif1", b"ftypmsf1")
# An AVIF picture is in the same container, and names its format among the first few "brands".
AVIF = re.compile(rb".{4}ftyp(?:.{4}){0,7}avi[fs]", re.DOTALL)
# The types of picture that a browser's file dialog offers.
PICTURE_TYPES = "image/png,image/jpeg,image/webp,image/avif"
LOGO_TYPES = f"image/svg+xml,{PICTURE_TYPES}"


class KeepsPicture(KeepsFiles):
    """A `KeepsFiles` widget that also shows the chosen picture, at the size to which its field has reduced it."""

    def preview(self, content: bytes) -> str:
        kind = "webp"
        if content.startswith(b"\x89PNG"):
            kind = "png"
        elif reencoding.is_svg(content):
            kind = "svg+xml"
        return f"data:image/{kind};base64,{b64encode(content).decode()}"


def is_picture(content: bytes) -> bool:
    """Return whether the content begins with the signature of a PNG, JPEG, WebP or AVIF picture."""
    if content.startswith((b"\x89PNG\r\n\x1a\n", b"\xff\xd8\xff")) or AVIF.match(content):
        return True
    return content.startswith(b"RIFF") and content[8:12] == b"WEBP"


def is_heic(content: bytes) -> bool:
    """Return whether the content has the file signature of a HEIC photo, as iPhones take them."""
    return content[4:12] in HEIC and not AVIF.match(content)


def reencode_in_sandbox(content: bytes, bytes_max: int, side: int = 0) -> bytes:
    """Return the result of `reencoding.reencode_picture`. Raises ValidationError as `run_reencoding` does."""
    return run_reencoding(content, side, bytes_max, accepts_svg=bool(side))


def run_reencoding(content: bytes, *arguments: int, accepts_svg: bool = False) -> bytes:
    """Run `reencoding.py` on an uploaded picture in a restricted subprocess, and return its output.

    Raises ValidationError with a message for the user if the content is not a picture, is damaged or is too large.
    """
    if is_heic(content):
        raise ValidationError(HEIC_PHOTO, code="heic")
    if not is_picture(content):
        if not accepts_svg:
            raise ValidationError(NO_PICTURE, code="kind")
        if not reencoding.is_svg(content):
            raise ValidationError(_("This is not an SVG, PNG, JPEG, WebP or AVIF picture."), code="kind")
    result = run_in_sandbox(reencoding.__file__, content, *arguments)
    if result.returncode == reencoding.REFUSED:
        reason, *numbers = result.stdout.decode().split()
        if numbers:
            width, height, pixels_max = map(int, numbers)
            raise too_many_pixels_error(width, height, pixels_max)
        raise ValidationError(REFUSALS[reason], code=reason)
    if result.returncode:
        kind = "drawing" if reencoding.is_svg(content) else "picture"
        raise ValidationError(REFUSALS[kind], code="broken")
    return result.stdout


def too_many_pixels_error(width: int, height: int, pixels_max: int) -> ValidationError:
    """Return the error for a picture with too many pixels. It tells the user to what size to scale it down."""
    shrink = sqrt(pixels_max / (width * height))
    return ValidationError(
        _(
            "The picture is too large: %(width)d by %(height)d pixels. Scale it down to %(most_wide)d by %(most_high)d"
            " or less and try again."
        ),
        "pixels",
        {"width": width, "height": height, "most_wide": int(width * shrink), "most_high": int(height * shrink)},
    )
