"""The preview image that social media show for a shared link, for a member or for the cluster."""

import io
import re
import unicodedata
from math import sqrt

from django.contrib.auth.decorators import login_not_required
from django.core.cache import cache
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.utils.translation import get_language
from django.views.decorators.cache import cache_control
from django.views.decorators.http import require_safe
from PIL import Image, ImageDraw, ImageFont, ImageOps

from cluster_portal.base.concurrency import ConcurrencyLimit, respond_503_when_busy
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.uploads.light_copies import decode_stored_picture
from cluster_portal.identity.current import identity
from cluster_portal.reports.glyphs import FONTS
from members.models import Member

WIDTH = 1200
HEIGHT = 630
SIZE = (WIDTH, HEIGHT)
MARGIN = 80
LINES_TOP = 462  # The vertical position of the decorative lines.
LINES_HEIGHT = 84
LOGO_BOX = (480, 150)
LOGO_BOTTOM = 200
PAPER = "#fafbf9"
INK = "#1c211f"
MUTED = "#545e59"
TEXT_LINES_MAX = 3
# The font has raised and lowered digits, but no such plus or minus. So 10⁻³ is drawn as 10^(−3).
SHIFTED_SIGNS = {"^": re.compile("[⁰¹²³⁴-⁹]*[⁺⁻⁼][⁰¹²³⁴-ⁿ]*"), "_": re.compile("[₀-₉]*[₊₋₌][₀-₎]*")}
PICTURES = ConcurrencyLimit(at_once=1, waiting=1)


@login_not_required
@require_safe
@respond_503_when_busy
@cache_control(public=True, max_age=86400)
def social_image_view(request: HttpRequest, slug: str = "") -> HttpResponse:
    """Serve the PNG that social media show for a link to this member, or to the cluster if there is no slug.

    The image is cached until the member or the cluster's details change, for at most 30 days.
    """
    member = None
    state = ""
    if slug:
        member = get_object_or_404(Member.objects.public().select_related("municipality"), slug=slug)
        state = f"{member.pk}:{member.updated_at.timestamp()}"
    key = f"share:{get_language()}:{state}:{identity().updated_at.timestamp()}"
    content = cache.get(key)
    if content is None:
        with PICTURES.occupy_slot():
            content = render_social_image(member)
        cache.set(key, content, timeout=30 * 86400)
    return HttpResponse(content, content_type="image/png")


def load_font(weight: str, size: int) -> ImageFont.FreeTypeFont:
    return ImageFont.truetype(FONTS / f"SourceSansPro-{weight}.ttf", size)


def render_social_image(member: Member | None) -> bytes:
    """Draw the preview image for links shared on social media, in the active language, and return it as a PNG.

    It shows the member's logo, name, summary and place, or the cluster's headline and description if `member` is None.
    The cluster's name is at the bottom.
    """
    cluster = identity()
    if member:
        title = member.name
        text = member.summary
        place = " · ".join(filter(None, [member.get_kind_display(), str(member.municipality or "")]))
    else:
        title = cluster.headline or cluster.name
        text = cluster.description or cluster.introduction
        place = ""
    logo = _load_logo(member)
    # Many logos have a white background, which would show as a box on the paper.
    picture = Image.new("RGB", SIZE, "white" if logo else PAPER)
    draw = ImageDraw.Draw(picture)
    draw_notched_lines(picture, cluster.primary_colour)

    top = MARGIN
    size = _fit_title_font_size(draw, title)
    if logo:
        picture.paste(logo, (MARGIN, LOGO_BOTTOM - logo.height), logo)
        top = LOGO_BOTTOM + 20
        size = min(size, 60)
    title_font = load_font("Semibold", size)
    for line in wrap_and_truncate(draw, title, title_font):
        draw.text((MARGIN, top), line, fill=INK, font=title_font)
        top += round(size * 1.15)
    text_font = load_font("Regular", size=38)
    lines_that_fit = min((LINES_TOP - top - 20) // 50, TEXT_LINES_MAX)
    for line in wrap_and_truncate(draw, text, text_font, lines_that_fit):
        draw.text((MARGIN, top + 20), line, fill=MUTED, font=text_font)
        top += 50

    draw.text((MARGIN, HEIGHT - 120), place, fill=MUTED, font=load_font("Regular", size=30))
    name_font = load_font("Semibold", size=32)
    name_lines = _wrap_text(draw, cluster.name, name_font)
    if len(name_lines) > 1:
        name_lines = _wrap_text(draw, cluster.short, name_font)
    draw.text((MARGIN, HEIGHT - 78), name_lines[0], fill=cluster.primary_colour, font=name_font)

    file = io.BytesIO()
    # Pillow's default method would shift the background's colour.
    picture.quantize(256 if logo else 64, Image.Quantize.MEDIANCUT).save(file, "PNG", optimize=True)
    return file.getvalue()


def _load_logo(member: Member | None) -> Image.Image | None:
    """Return the member's logo scaled to its box, or None if there is none or its file is lost."""
    if member is None or not member.logo:
        return None
    try:
        return ImageOps.contain(decode_stored_picture(str(member.logo)), LOGO_BOX)
    except OSError:
        return None


def _fit_title_font_size(draw: ImageDraw.ImageDraw, title: str) -> int:
    """Return the largest font size at which the title fits on two lines, or else the smallest size."""
    for size in (88, 72, 60):
        if len(_wrap_text(draw, title, load_font("Semibold", size))) <= 2:
            return size
    return 48


def draw_notched_lines(picture: Image.Image, colour: str) -> None:
    """Draw the portal's ornament, five parallel lines with a notch, between the text and the footer."""
    spacing = 9
    notch_x = WIDTH - 200
    # The lines are drawn four times as large and then scaled down, so that the slopes are smooth.
    scale = 4
    mask = Image.new("L", (WIDTH * scale, LINES_HEIGHT * scale))
    draw = ImageDraw.Draw(mask)
    for number in range(5):
        y = spacing * number + 1
        depth = 26 + spacing * number * (sqrt(2) - 1)
        points = [(0, y), (notch_x - depth, y), (notch_x, y + depth), (notch_x + depth, y), (WIDTH, y)]
        draw.line([(x * scale, y * scale) for x, y in points], fill=255, width=2 * scale)
    picture.paste(colour, (0, LINES_TOP), mask.resize((WIDTH, LINES_HEIGHT), Image.Resampling.BOX))


def wrap_and_truncate(
    draw: ImageDraw.ImageDraw, text: str, face: ImageFont.FreeTypeFont, lines_max: int = TEXT_LINES_MAX
) -> list[str]:
    """Wrap the text, and shorten it if it needs more lines than there is room for."""
    for sign, pattern in SHIFTED_SIGNS.items():
        for shifted in pattern.findall(text):
            text = text.replace(shifted, f"{sign}({unicodedata.normalize('NFKC', shifted)})", 1)
    lines = _wrap_text(draw, text, face)
    length = len(" ".join(lines[:lines_max]))
    while len(lines) > lines_max:
        lines = _wrap_text(draw, shorten(text, length), face)
        length -= 1
    return lines


def _wrap_text(draw: ImageDraw.ImageDraw, text: str, face: ImageFont.FreeTypeFont) -> list[str]:
    """Wrap `text` into lines that fit between the margins. A word that is too long for a line is cut off."""
    lines = [""]
    for word in text.split():
        while len(word) > 1 and draw.textlength(word, face) > WIDTH - 2 * MARGIN:
            word = word[:-1]
        longer = f"{lines[-1]} {word}".strip()
        if draw.textlength(longer, face) > WIDTH - 2 * MARGIN:
            lines.append(word)
        else:
            lines[-1] = longer
    return lines
