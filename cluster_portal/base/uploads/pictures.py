"""Pictures that people upload: drawn again as the eye sees them, with nothing else of the file."""

from base64 import b64encode
from math import sqrt

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.uploads import redrawing
from cluster_portal.base.uploads.chosen import KeepsFiles
from cluster_portal.base.uploads.confined import read_by

NO_PICTURE = gettext_lazy("This is not a PNG, JPEG or WebP picture.")
HEIC_PHOTO = gettext_lazy(
    "This is a HEIC photo, which many computers cannot open. Save it as JPEG and choose that file."
)
REFUSALS = {
    "text": gettext_lazy(
        "The drawing has text, which the portal would set in another typeface. In your drawing program convert the text"
        " to outlines, or save the logo as PNG, and try again."
    ),
    "unseen": gettext_lazy(
        "The logo can hardly be seen on white, where the portal shows it. Choose one for a light background."
    ),
    "drawing": gettext_lazy(
        "The SVG drawing cannot be read, or needs pictures from other files. Save the logo as PNG and try again."
    ),
    "picture": gettext_lazy("The picture cannot be read. Save it again and try once more."),
}
# Where these begin, an iPhone has kept a photo.
HEIC = (b"ftypheic", b"ftypheix", b"ftyphevc", b"ftypmif1", b"ftypmsf1")


class KeepsPicture(KeepsFiles):
    """Also shows the chosen picture, as small as its field has made it."""

    def preview(self, content: bytes) -> str:
        kind = "webp"
        if content.startswith(b"\x89PNG"):
            kind = "png"
        elif redrawing.is_drawing(content):
            kind = "svg+xml"
        return f"data:image/{kind};base64,{b64encode(content).decode()}"


def is_picture(content: bytes) -> bool:
    """Whether the content begins as a PNG (an animated one too), JPEG or WebP picture does."""
    return content.startswith((b"\x89PNG\r\n\x1a\n", b"\xff\xd8\xff")) or (
        content.startswith(b"RIFF") and content[8:12] == b"WEBP"
    )


def is_heic(content: bytes) -> bool:
    return content[4:12] in HEIC


def redrawn(content: bytes, bytes_max: int, side: int = 0, quality: int = 0) -> bytes:
    """The picture encoded again in its own format, of at most `bytes_max`; with a `side` as a PNG that fits such a
    square (SVG drawings too), or as a WebP of a `quality` from 1 to 100.

    Raises ValidationError, in words for the person, for what is no picture, is damaged or too large.
    """
    if is_heic(content):
        raise ValidationError(HEIC_PHOTO, "heic")
    takes_drawings = side and not quality
    if not (is_picture(content) or (takes_drawings and redrawing.is_drawing(content))):
        refusal = _("This is not an SVG, PNG, JPEG or WebP picture.") if takes_drawings else NO_PICTURE
        raise ValidationError(refusal, "kind")
    ended = read_by(redrawing.__file__, content, side, bytes_max, quality)
    if ended.returncode == redrawing.REFUSED:
        why, *numbers = ended.stdout.decode().split()
        raise too_large(*map(int, numbers)) if numbers else ValidationError(REFUSALS[why], why)
    if ended.returncode:
        raise ValidationError(REFUSALS["drawing" if redrawing.is_drawing(content) else "picture"], "broken")
    return ended.stdout


def too_large(width: int, height: int, pixels_max: int) -> ValidationError:
    """The refusal of a picture of so many points; it names the largest size that has the same shape."""
    shrink = sqrt(pixels_max / (width * height))
    return ValidationError(
        _(
            "The picture is too large: %(width)d by %(height)d pixels. Scale it down to %(most_wide)d by %(most_high)d"
            " or less and try again."
        ),
        "pixels",
        {"width": width, "height": height, "most_wide": int(width * shrink), "most_high": int(height * shrink)},
    )
