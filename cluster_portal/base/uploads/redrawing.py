"""Draws an uploaded picture again as the eye sees it, with nothing else of the file.

Run by `confined.py` as a program of its own, which knows neither the portal nor its secrets: `redrawing.py SIDE
BYTES_MAX QUALITY < upload > picture`. With a SIDE the picture is made to fit a square of it, as WebP where there is a
QUALITY (1 to 100), else as PNG without empty margins, of an SVG drawing as well; with 0 it keeps its size and format.
It ends with the status REFUSED where it says why (see `NotRedrawn`).
"""

import io
import re
import sys
import warnings
from math import sqrt
from typing import Any
from xml.etree import ElementTree

from PIL import Image, ImageChops, ImageCms, ImageMath, ImageOps

SRGB = ImageCms.createProfile("sRGB")
FORMATS = ("PNG", "JPEG", "WEBP")
PIXELS_MAX = 4096 * 4096  # decoded; each copy of them takes 64 MB
# The decoder of JPEG gives half or a quarter of the width and height at the same cost: phones have 200 megapixels. A
# progressive one, which no camera writes, it unfolds as a whole.
JPEG_PIXELS_MAX, PROGRESSIVE_PIXELS_MAX = 16 * PIXELS_MAX, 4 * PIXELS_MAX
REFUSED = 3
PALE = 220  # of 255: what is as light as this hardly stands out from white
TEXT = re.compile(r"\}(?:text|flowRoot|foreignObject)$")  # resvg leaves out the last two: Inkscape's, and HTML
SVG_BEGINS = 20_000  # bytes: drawing programs write comments and entities first
# Pillow brings a PNG's grey of 2 or 4 bits to 8, but not the value that is transparent: from one grey to the next.
GREY_STEPS: dict[Any, int] = {"L;2": 85, "L;4": 17}


# typst draws SVG by resvg, which runs no scripts. It takes linked pictures from files below `root`: there are none.
DRAWING = b"""
#set page(width: auto, height: auto, margin: 0pt, fill: none)
#let drawing = image(bytes(sys.inputs.drawing), format: "svg")
#context {
  let size = measure(drawing)
  scale(int(sys.inputs.side) * 1pt / calc.max(size.width, size.height) * 100%, reflow: true, drawing)
}
"""


class NotRedrawn(Exception):
    """The picture is not drawn again:

    - "pixels WIDTH HEIGHT PIXELS_MAX": it has more points than may be decoded;
    - "unseen": the logo is white, as its ground on all pages is;
    - "text": the drawing has text, whose typeface only its owner's computer has: here it would be set in another one,
      or left out.
    """


def redrawn(content: bytes, side: int, bytes_max: int, quality: int = 0) -> bytes:
    """The picture encoded again, never larger than `bytes_max`: see above."""
    if is_drawing(content):
        content = drawn(content, 2 * side)
    picture, kind = read_picture(content, side)
    if side and quality:
        picture.thumbnail((side, side))
        return encoded(picture, "WEBP", quality=quality)
    if side:
        picture = without_margins(picture)
        picture.thumbnail((side, side))
        if is_pale(picture):
            raise NotRedrawn("unseen")
        return encoded(picture, "PNG", optimize=True)
    while len(result := encoded(picture, kind, quality=90)) > bytes_max:
        shrink = 0.9 * sqrt(bytes_max / len(result))
        picture = picture.resize((max(1, int(picture.width * shrink)), max(1, int(picture.height * shrink))))
    return result


def is_drawing(content: bytes) -> bool:
    """Whether the content is an SVG drawing, as far as its beginning tells."""
    return content.lstrip(b"\xef\xbb\xbf \t\r\n").startswith(b"<") and b"<svg" in content[:SVG_BEGINS]


def drawn(svg: bytes, side: int) -> bytes:
    """The SVG drawing as a PNG whose longer side has so many points."""
    import typst  # takes a while, and few files need it

    drawing = svg.decode("utf-8-sig")
    if has_text(drawing):
        raise NotRedrawn("text")
    inputs = {"drawing": drawing, "side": str(side)}
    # The stubs want bytes.
    options: Any = {"root": "/dev/null", "ignore_system_fonts": True, "format": "png", "ppi": 72.0}
    return typst.compile(DRAWING, sys_inputs=inputs, **options)


def has_text(drawing: str) -> bool:
    """Whether the SVG drawing has letters that are not drawn as shapes."""
    elements = ElementTree.fromstring(drawing).iter()
    return any(TEXT.search(one.tag) and "".join(one.itertext()).strip() for one in elements)


def without_margins(picture: Image.Image) -> Image.Image:
    """The picture without what is see-through or white all around."""
    seen = picture.convert("RGBa") if picture.mode == "RGBA" else picture.convert("RGB")
    corner = seen.getpixel((0, 0))
    if corner not in ((0, 0, 0, 0), (255, 255, 255, 255), (255, 255, 255)):
        return picture
    box = ImageChops.difference(seen, Image.new(seen.mode, seen.size, corner)).getbbox(alpha_only=False)
    return picture.crop(box) if box else picture


def is_pale(picture: Image.Image) -> bool:
    """Whether hardly a point of the picture would be seen on white ground."""
    ground = Image.new("RGBA", picture.size, "white")
    points = Image.alpha_composite(ground, picture.convert("RGBA")).convert("L").histogram()
    return sum(points[:PALE]) < 0.005 * sum(points)


def encoded(picture: Image.Image, kind: str, **options: Any) -> bytes:
    output = io.BytesIO()
    picture.save(output, kind, **options)
    return output.getvalue()


def read_picture(content: bytes, side: int = 0) -> tuple[Image.Image, str]:
    """The picture, and which of FORMATS it is in.

    It is upright, in the colours of a screen, with eight bits a channel: L, RGB or RGBA. Of an animation it is the
    first frame. A JPEG may come in half its size or less, where `side` needs no more or it has too many points.
    """
    with warnings.catch_warnings(action="ignore"):  # Pillow's, of odd pictures
        upright, kind = opened(content, side)
        return on_screen(upright), kind


def opened(content: bytes, side: int) -> tuple[Image.Image, str]:
    """The picture as it is in the file, upright: a phone keeps "turned" beside the picture."""
    picture = Image.open(io.BytesIO(content), formats=FORMATS)
    width, height = picture.size
    kind = "JPEG" if picture.format == "MPO" else str(picture.format)
    pixels_max = PIXELS_MAX
    if kind == "JPEG":
        pixels_max = PROGRESSIVE_PIXELS_MAX if "progressive" in picture.info else JPEG_PIXELS_MAX
    if width * height > pixels_max:
        raise NotRedrawn(f"pixels {width} {height} {pixels_max}")
    if kind == "JPEG" and side:
        picture.draft(None, (2 * side, 2 * side))
    elif width * height > PIXELS_MAX:
        part = 2 if width * height <= 4 * PIXELS_MAX else 4
        picture.draft(None, (width // part, height // part))
    if "transparency" in picture.info and (step := GREY_STEPS.get(picture.tile[0].args)):
        picture.info["transparency"] *= step
    ImageOps.exif_transpose(picture, in_place=True)
    return picture, kind


def on_screen(picture: Image.Image) -> Image.Image:
    """The picture as a screen shows it, without what else the file says (places, persons, thumbnails)."""
    profile = picture.info.get("icc_profile")
    opacity = opacity_of(picture)
    if picture.mode.startswith("I"):  # 16 bits a channel: Pillow would cut off all above the lowest 8
        picture = picture.convert("I").point(lambda value: value * (1 / 257) + 0.5).convert("L")
    elif picture.mode in ("1", "LA", "La"):
        picture = picture.convert("L")
    elif picture.mode not in ("L", "RGB", "CMYK"):
        picture = picture.convert("RGB")
    picture = in_srgb(picture, profile)
    if picture.mode == "CMYK" or (opacity and picture.mode == "L"):
        picture = picture.convert("RGB")
    if opacity:
        picture.putalpha(opacity)
    picture.info = {}  # what would be written into the new file
    return picture


def opacity_of(picture: Image.Image) -> Image.Image | None:
    """How opaque each point is, where any is not."""
    if picture.mode.startswith("I"):
        see_through = picture.info.get("transparency")
        if not isinstance(see_through, int):
            return None
        return ImageMath.lambda_eval(
            lambda args: args["convert"]((args["values"] != see_through) * 255, "L"), values=picture.convert("I")
        )
    if not picture.has_transparency_data:
        return None
    return (picture if picture.mode in ("RGBA", "LA") else picture.convert("RGBA")).getchannel("A")


def in_srgb(picture: Image.Image, profile: bytes | None) -> Image.Image:
    """The picture with its colours worked out by the profile in its file. A profile that is of another kind than the
    picture, or damaged, is passed over, as browsers do.
    """
    if not profile:
        return picture
    mode = "L" if picture.mode == "L" else "RGB"
    try:
        source = ImageCms.ImageCmsProfile(io.BytesIO(profile))
        converted = ImageCms.profileToProfile(picture, source, SRGB, outputMode="RGB")
    except (ImageCms.PyCMSError, OSError, ValueError):
        return picture
    return (converted or picture).convert(mode)


if __name__ == "__main__":
    Image.MAX_IMAGE_PIXELS = None  # `opened` looks at the size
    try:
        sys.stdout.buffer.write(redrawn(sys.stdin.buffer.read(), *map(int, sys.argv[1:])))
    except NotRedrawn as why:
        print(why)
        sys.exit(REFUSED)
