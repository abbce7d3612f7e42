"""Sanitising and rendering the cluster's logo, which the code calls its "mark".

A mark is always stored as SVG text. It is inlined in pages, so it must contain no scripts, styles or external
references. An uploaded SVG is therefore parsed and rebuilt from an allowlist of shapes and attributes. If that
changes its looks, it is stored like any other picture, as a small PNG embedded in an SVG. `currentColor` in the mark of
a cluster's file means the cluster's primary colour.
"""

import re
from base64 import b64encode
from contextlib import suppress
from io import BytesIO
from urllib.parse import quote
from xml.etree import ElementTree

from django.core.exceptions import ValidationError
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext as _
from PIL import Image

from cluster_portal.base.uploads.pictures import reencode_in_sandbox
from cluster_portal.base.uploads.reencoding import SVG, is_svg, render_svg_as_png

# The limits of an SVG mark: its length in characters, and how deeply its groups may be nested.
LENGTH_MAX = 20_000
DEPTH_MAX = 30
SHAPES = {"path", "circle", "ellipse", "rect", "line", "polyline", "polygon"}
NUMBERS = re.compile(r"[-+0-9.eE,\s%]*")
LENGTH = re.compile(r"\d+(?:\.\d+)?")
PAINT = re.compile(r"none|currentColor|#(?:[0-9a-fA-F]{3}){1,2}|rgb\([\d\s.,%]+\)|[a-zA-Z]{3,20}")
NUMERIC_ATTRIBUTES = (
    "cx",
    "cy",
    "r",
    "rx",
    "ry",
    "x",
    "y",
    "x1",
    "x2",
    "y1",
    "y2",
    "width",
    "height",
    "points",
    "opacity",
    "stroke-width",
    "stroke-miterlimit",
    "stroke-dasharray",
    "stroke-dashoffset",
    "fill-opacity",
    "stroke-opacity",
)
# Each allowed attribute has a pattern that its whole value must match.
ALLOWED_ATTRIBUTES = {
    **dict.fromkeys(NUMERIC_ATTRIBUTES, NUMBERS),
    **dict.fromkeys(("fill", "stroke", "color"), PAINT),
    **dict.fromkeys(("fill-rule", "clip-rule"), re.compile("nonzero|evenodd")),
    "stroke-linecap": re.compile("butt|round|square"),
    "stroke-linejoin": re.compile("miter|round|bevel"),
    "d": re.compile(r"[MmLlHhVvCcSsQqTtAaZz0-9.,eE+\-\s]*"),
    "transform": re.compile(r"(?:(?:matrix|translate|scale|rotate|skewX|skewY)\([-+0-9.eE,\s]*\)[\s,]*)*"),
    "viewBox": re.compile(r"[-+0-9.eE]+(?:[\s,]+[-+0-9.eE]+){3}"),
}
# Dropping one of these elements would change the picture, so an SVG that contains one is refused instead.
NOT_SHAPES = {
    "style",
    "image",
    "text",
    "use",
    "symbol",
    "filter",
    "mask",
    "clipPath",
    "pattern",
    "linearGradient",
    "radialGradient",
    "switch",
    "marker",
}


# A raster logo is scaled to fit a square of this many pixels.
PICTURE_SIDE = 480
# This matches exactly the SVG wrapper that `logo_svg_from_upload` writes around a PNG.
PICTURE = re.compile(
    rf'<svg xmlns="{SVG}" viewBox="0 0 (\d+) (\d+)"><image width="\d+" height="\d+" '
    r'href="data:image/png;base64,(?P<png>[A-Za-z0-9+/]+=*)"/></svg>'
)
# In a page or a PDF, a logo is at most this many times as wide as it is high.
MAX_ASPECT_RATIO = 6
# From this ratio on, the site's header has no room for the cluster's name beside the logo.
WIDE_ASPECT_RATIO = 2


def logo_svg_from_upload(picture: bytes) -> str:
    """Convert an uploaded logo to safe SVG text. Raise ValidationError if it is not a usable picture.

    An SVG is sanitised if it then looks the same. Any other picture becomes a small PNG that is embedded in an SVG.
    """
    small = reencode_in_sandbox(picture, bytes_max=0, side=PICTURE_SIDE)
    # An upload with <image> must not reach `sanitise_logo_svg`, which accepts the PNG wrapper below without checking
    # the PNG.
    if is_svg(picture) and b"<image" not in picture:
        with suppress(ValidationError, UnicodeDecodeError):
            # A browser draws a shape without a colour in black, and drawing programs rely on that.
            shapes = recolour_logo(sanitise_logo_svg(picture.decode()), "#000")
            if reencode_in_sandbox(shapes.encode(), bytes_max=0, side=PICTURE_SIDE) == small:
                return shapes
    width, height = Image.open(BytesIO(small)).size
    data = b64encode(small).decode()
    return (
        f'<svg xmlns="{SVG}" viewBox="0 0 {width} {height}"><image width="{width}" height="{height}" '
        f'href="data:image/png;base64,{data}"/></svg>'
    )


def sanitise_logo_svg(text: str) -> str:
    """Sanitise a logo's SVG text by rebuilding it from allowed shapes and attributes only.

    An SVG that only wraps a PNG, as `logo_svg_from_upload` writes it, is returned unchanged. Raise ValidationError if
    the text is not an SVG, is too complex, uses unsupported elements or has no shapes.
    """
    if PICTURE.fullmatch(text):
        return text
    if len(text) > LENGTH_MAX:
        raise ValidationError(
            _("The drawing has %(length)d characters; at most %(limit)d are allowed. Simplify it.")
            % {"length": len(text), "limit": LENGTH_MAX}
        )
    # Drawing programs often write a plain DOCTYPE, which is harmless.
    text = re.sub(r"<!DOCTYPE[^<>\[\]]*>", "", text, count=1, flags=re.IGNORECASE)
    # Entities could expand without limit while the XML is parsed.
    if re.search(r"<!(?:DOCTYPE|ENTITY)", text, re.IGNORECASE):
        raise ValidationError(_("The drawing defines entities, which are not allowed."))
    try:
        root = ElementTree.fromstring(text.strip())
    except ElementTree.ParseError as error:
        message = _("This is not an SVG drawing: it cannot be read from line %(line)d on.")
        raise ValidationError(message % {"line": error.position[0]}) from error
    if root.tag != f"{{{SVG}}}svg":
        raise ValidationError(
            _("This is not an SVG drawing: its outermost element must be <svg> of the SVG namespace.")
        )
    for element in root.iter():
        if (name := element.tag.removeprefix(f"{{{SVG}}}")) in NOT_SHAPES:
            raise _not_plain_error(name)
    attributes = cleaned_attributes(root)
    # The page decides the logo's size and position.
    width = attributes.pop("width", "")
    height = attributes.pop("height", "")
    attributes.pop("x", None)
    attributes.pop("y", None)
    if "viewBox" not in attributes:
        if not (LENGTH.fullmatch(width) and LENGTH.fullmatch(height)):
            raise ValidationError(_("The drawing does not say its size: it needs a viewBox."))
        attributes["viewBox"] = f"0 0 {width} {height}"
    # A shape without a colour would be black, and so invisible in dark mode.
    attributes.setdefault("fill", "currentColor")
    inner = "".join(clean_element(child) for child in root)
    if not inner:
        raise ValidationError(_("The drawing contains no shape."))
    return f'<svg xmlns="{SVG}"{format_attributes(attributes)}>{inner}</svg>'


def _not_plain_error(name: str) -> ValidationError:
    message = _("The drawing uses <%(name)s>. Only shapes with plain colours are allowed: export it as plain paths.")
    return ValidationError(message % {"name": name})


def clean_element(element: ElementTree.Element, depth: int = 1) -> str:
    """Return the sanitised markup of an SVG element, or "" if it draws nothing (scripts, comments, metadata).

    Raise ValidationError for a colour that is not plain, or if groups are nested too deeply.
    """
    namespace, _brace, name = str(element.tag).rpartition("}")
    if namespace != f"{{{SVG}":
        return ""
    if name in SHAPES:
        return f"<{name}{format_attributes(cleaned_attributes(element))}/>"
    if name == "g":
        if depth > DEPTH_MAX:
            raise ValidationError(
                _("The drawing has more than %(limit)d groups within each other. Simplify it.") % {"limit": DEPTH_MAX}
            )
        inner = "".join(clean_element(child, depth + 1) for child in element)
        if inner:
            return f"<g{format_attributes(cleaned_attributes(element))}>{inner}</g>"
    return ""


def cleaned_attributes(element: ElementTree.Element) -> dict[str, str]:
    """Return the allowed attributes of an SVG element. Declarations in its `style` count as attributes."""
    attributes = dict(element.attrib)
    for declaration in attributes.pop("style", "").split(";"):
        name, colon, value = declaration.partition(":")
        if colon:
            attributes[name.strip()] = value.strip()
    allowed = {}
    for name, value in attributes.items():
        value = re.sub(r"px$", "", value.strip())
        if value.lower() == "currentcolor":
            # `recolour_logo` replaces exactly this spelling.
            value = "currentColor"
        pattern = ALLOWED_ATTRIBUTES.get(name)
        if pattern and pattern.fullmatch(value):
            allowed[name] = value
        elif pattern is PAINT:
            raise _not_plain_error(value)
    return allowed


def format_attributes(attributes: dict[str, str]) -> str:
    """Return cleaned attributes as markup. No allowed value contains a character that needs escaping."""
    return "".join(f' {name}="{" ".join(value.split())}"' for name, value in attributes.items())


def render_logo_html(mark: str, size: int, url: str = "") -> SafeString:
    """Return the HTML that shows a sanitised logo in a page, `size` pixels high.

    A logo with `currentColor` is inlined and takes its colour from the CSS `color`. Any other is a picture on white, so
    that it is seen in dark mode too. It is loaded from `url`, or from a data URL if there is none, as in a preview.
    Screen readers skip the logo, because the cluster's name is next to it.
    """
    aspect_ratio = shown_aspect_ratio(mark)
    classes = "brand-mark"
    if aspect_ratio >= WIDE_ASPECT_RATIO:
        classes += " is-wide"
    width = round(size * aspect_ratio)
    if '"currentColor"' not in mark:
        source = url or f"data:image/svg+xml,{quote(mark)}"
        return format_html('<img class="{}" src="{}" width="{}" height="{}" alt="">', classes, source, width, size)
    attributes = format_html(
        'class="{}" width="{}" height="{}" aria-hidden="true" focusable="false"', classes, width, size
    )
    return mark_safe(mark.replace("<svg ", f"<svg {attributes} ", 1))


def shown_aspect_ratio(mark: str) -> float:
    """Return how many times as wide as high a sanitised logo is shown. A tall or unmeasurable one gets a square."""
    view_box = mark.partition(' viewBox="')[2].partition('"')[0]
    try:
        _left, _top, width, height = map(float, view_box.replace(",", " ").split())
        return min(max(1, width / height), MAX_ASPECT_RATIO)
    except ValueError, ZeroDivisionError:
        return 1


def recolour_logo(mark: str, colour: str) -> str:
    """Return a sanitised SVG logo with `currentColor` replaced by `colour`, for use as a standalone file."""
    return mark.replace("currentColor", colour)


def square_icon(svg: str, *, side: int, margin: int, background: str) -> Image.Image:
    """Render an SVG logo in the centre of a square image. `side` and `margin` are in pixels."""
    mark = Image.open(BytesIO(render_svg_as_png(svg.encode(), side - 2 * margin)))
    square = Image.new("RGBA", (side, side), background)
    square.alpha_composite(mark.convert("RGBA"), ((side - mark.width) // 2, (side - mark.height) // 2))
    return square
