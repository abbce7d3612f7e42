"""The picture that stands for a page where somebody shares it: a member's name, or the cluster's words, on the
cluster's lines.
"""

import io
from math import sqrt
from pathlib import Path

import font_source_sans_pro
from django.contrib.auth.decorators import login_not_required
from django.core.cache import cache
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.utils.translation import get_language
from django.views.decorators.cache import cache_control
from django.views.decorators.http import require_safe
from PIL import Image, ImageDraw, ImageFont

from cluster_portal.base.concurrency import ConcurrencyLimit, refused_while_busy
from cluster_portal.identity.current import identity
from members.models import Member

SIZE = WIDTH, HEIGHT = 1200, 630
MARGIN = 80
LINES = 462  # where the first of the lines is
PAPER, INK, MUTED = "#fafbf9", "#1c211f", "#545e59"
FONTS = Path(font_source_sans_pro.__file__).with_name("files")
PICTURES = ConcurrencyLimit(at_once=1, waiting=1)


@login_not_required
@require_safe
@refused_while_busy
@cache_control(public=True, max_age=86400)
def picture(request: HttpRequest, slug: str = "") -> HttpResponse:
    """The picture for those who share a member's page, or another one: drawn once for each state of member
    and cluster.
    """
    members = Member.objects.public().select_related("municipality")
    member = get_object_or_404(members, slug=slug) if slug else None
    state = f"{member.pk}:{member.updated_at.timestamp()}" if member else ""
    key = f"share:{get_language()}:{state}:{identity().updated_at.timestamp()}"
    content = cache.get(key)
    if content is None:
        with PICTURES.slot():
            content = share_picture(member)
        cache.set(key, content, 30 * 86400)
    return HttpResponse(content, content_type="image/png")


def font(weight: str, size: int) -> ImageFont.FreeTypeFont:
    return ImageFont.truetype(FONTS / f"SourceSansPro-{weight}.ttf", size)


def share_picture(member: Member | None) -> bytes:
    """A PNG of SIZE in the current language: a member's name, summary and place, or the cluster's own words; and the
    cluster's name.
    """
    cluster = identity()
    title, text, place = cluster.headline or cluster.name, cluster.description or cluster.introduction, ""
    if member:
        title, text = member.name, member.summary
        place = " · ".join(filter(None, [member.get_kind_display(), str(member.municipality or "")]))
    picture = Image.new("RGB", SIZE, PAPER)
    draw = ImageDraw.Draw(picture)
    lines_with_a_notch(picture, cluster.primary_colour)
    size = next((size for size in (88, 72, 60) if len(wrapped(draw, title, font("Semibold", size))) <= 2), 48)
    top = MARGIN
    for line in wrapped(draw, title, font("Semibold", size))[:3]:
        draw.text((MARGIN, top), line, INK, font("Semibold", size))
        top += round(size * 1.15)
    for line in wrapped(draw, text, font("Regular", 38))[:3]:
        draw.text((MARGIN, top + 20), line, MUTED, font("Regular", 38))
        top += 50
    draw.text((MARGIN, HEIGHT - 120), place, MUTED, font("Regular", 30))
    face = font("Semibold", 32)
    name = cluster.name if len(wrapped(draw, cluster.name, face)) == 1 else cluster.short
    draw.text((MARGIN, HEIGHT - 78), wrapped(draw, name, face)[0], cluster.primary_colour, face)
    file = io.BytesIO()
    picture.quantize(64).save(file, "PNG", optimize=True)
    return file.getvalue()


def lines_with_a_notch(picture: Image.Image, colour: str) -> None:
    """The portal's line with its notch, five times side by side, between the text and what stands below it."""
    apart, middle, large = 9, WIDTH - 200, 4  # drawn four times as large, so that the slopes are smooth
    mask = Image.new("L", (WIDTH * large, 84 * large))
    draw = ImageDraw.Draw(mask)
    for number in range(5):
        y, half = apart * number + 1, 26 + apart * number * (sqrt(2) - 1)
        points = [(0, y), (middle - half, y), (middle, y + half), (middle + half, y), (WIDTH, y)]
        draw.line([(x * large, y * large) for x, y in points], 255, width=2 * large)
    picture.paste(colour, (0, LINES), mask.resize((WIDTH, 84), Image.Resampling.BOX))


def wrapped(draw: ImageDraw.ImageDraw, text: str, face: ImageFont.FreeTypeFont) -> list[str]:
    """`text` in lines that fit between the margins; a word that does not fit alone is cut."""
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
