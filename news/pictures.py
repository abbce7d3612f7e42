"""The pictures of posts: kept in two sizes, as long as a post shows them."""

import re
from collections.abc import Iterable
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.images import get_image_dimensions
from django.db import models
from django.utils.translation import gettext

from cluster_portal.base.uploads.pictures import redrawn
from news.models import Picture, Post, PostQuerySet
from news.text import SMALL_SIDE, pictures_in, small_copy

LARGE_SIDE = 2 * SMALL_SIDE  # pixels, for screens with two in each of the page's
QUALITY = 82  # of WebP: nobody sees a difference


def resize_upload(upload: Any) -> ContentFile:
    """The picture that was chosen, of at most LARGE_SIDE, under the name that it will have. Raises ValidationError in
    words.
    """
    if upload.size > settings.PICTURE_MAX_BYTES:
        size = {"max": settings.PICTURE_MAX_BYTES // 1024**2}
        raise ValidationError(gettext("The file is larger than %(max)d MB."), "too_big", size)
    picture = scaled(upload.read(), LARGE_SIDE)
    dimensions: Any = get_image_dimensions(picture)
    width, height = dimensions
    picture.name = f"{uuid4().hex[:16]}-{width}x{height}.webp"
    return picture


def keep_picture(picture: ContentFile, alt_lt: str, alt_en: str) -> Picture:
    """Store a resized picture, a large one with its small copy."""
    kept = Picture(file=picture, alt_lt=alt_lt, alt_en=alt_en)
    picture.seek(0)
    sides: Any = get_image_dimensions(picture)
    if max(sides) > SMALL_SIDE:
        picture.seek(0)
        kept.small = scaled(picture.read(), SMALL_SIDE)
        kept.small.name = small_copy(str(picture.name))
    picture.seek(0)
    kept.save()
    return kept


def scaled(content: bytes, side: int) -> ContentFile:
    """The picture as a WebP that fits a square. Raises ValidationError in words for the person."""
    return ContentFile(redrawn(content, settings.PICTURE_MAX_BYTES, side, QUALITY), name="picture.webp")


def put_into(text: str, picture: Picture, alt: str) -> str:
    """The text with a picture: its first one at the head, others at the end."""
    escaped = re.sub(r"[\[\]\\]", r"\\\g<0>", alt)  # A bracket would end the description.
    line = f"![{escaped}]({picture.file.url})"
    return f"{text}\n\n{line}" if pictures_in([text]) else f"{line}\n\n{text}"


def shown() -> set[str]:
    """The names of the pictures that posts show."""
    posts = Post.objects.filter(models.Q(body_lt__contains=".webp") | models.Q(body_en__contains=".webp"))
    return pictures_in(text for texts in posts.values_list("body_lt", "body_en") for text in texts)


def is_shown(name: str, posts: PostQuerySet) -> bool:
    """Whether one of these posts shows the picture of this name, or of which this is the small copy."""
    large = name.replace("-small.webp", ".webp")
    return posts.filter(models.Q(body_lt__contains=large) | models.Q(body_en__contains=large)).exists()


def remove_unshown(texts: Iterable[str]) -> None:
    """Delete the pictures of these former texts that no post shows, or is being saved with, any more."""
    former = Picture.objects.filter(file__in=pictures_in(texts))
    left = list(former.exclude(file__in=shown()).select_for_update(skip_locked=True))
    still_shown = shown() if left else set()  # by what was saved before they were locked
    for picture in left:
        if picture.name not in still_shown:
            picture.delete()


def refuse_missing(text: str) -> None:
    """Raises ValidationError where the text shows a picture that was removed; keeps the others until the commit."""
    names = pictures_in([text])
    kept = Picture.objects.select_for_update().filter(file__in=names).values_list("file", flat=True) if names else []
    if names.difference(kept):
        raise ValidationError(
            gettext("A picture in this text has been removed from the portal. Choose it again."), "missing"
        )
