"""Resizes and stores the pictures of posts, and deletes those that no post or proposal shows."""

import re
from collections.abc import Iterable
from datetime import timedelta
from uuid import uuid4

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.images import get_image_dimensions
from django.core.files.uploadedfile import UploadedFile
from django.db import models, transaction
from django.utils import timezone
from django.utils.translation import gettext

from cluster_portal.base.required import required
from cluster_portal.base.uploads.pictures import redrawn
from news.models import Picture, Post, PostQuerySet
from news.text import SMALL_SIDE, pictures_in, small_copy

# The longer side of a stored picture in pixels. It is twice the small copy's, for high-density screens.
LARGE_SIDE = 2 * SMALL_SIDE
# At this WebP quality the compression is not visible.
QUALITY = 82
# A form may stay open this long between the upload of a picture and the saving of its post.
UNSAVED_FOR = timedelta(days=7)


def resize_upload(upload: UploadedFile) -> Picture:
    """Return the upload as an unsaved `Picture` of at most `LARGE_SIDE` pixels. A large one also gets a small copy.

    Raises ValidationError with a message for the user if the file is too large or is not a valid picture, or if the
    portal is too busy to read it.
    """
    if required(upload.size) > settings.PICTURE_MAX_BYTES:
        raise ValidationError(
            gettext("The file is larger than %(max)d MB."),
            code="too_big",
            params={"max": settings.PICTURE_MAX_BYTES // 1024**2},
        )
    file = scale_to_webp(upload.read(), LARGE_SIDE)
    width, height = get_image_dimensions(file)
    file.name = f"{uuid4().hex[:16]}-{width}x{height}.webp"
    picture = Picture(file=file)
    if max(required(width), required(height)) > SMALL_SIDE:
        file.seek(0)
        picture.small = scale_to_webp(file.read(), SMALL_SIDE)
        picture.small.name = small_copy(file.name)
    file.seek(0)
    return picture


def scale_to_webp(content: bytes, side: int) -> ContentFile:
    """Convert a picture to a WebP that fits a square of `side` pixels. Raises ValidationError if it is invalid."""
    return ContentFile(redrawn(content, settings.PICTURE_MAX_BYTES, side, QUALITY), name="picture.webp")


def insert_picture(text: str, picture: Picture, alt: str) -> str:
    """Return the Markdown text with the picture added: at the top if it is the first one, otherwise at the end."""
    # An unescaped bracket would end the description.
    escaped_alt = re.sub(r"[\[\]\\]", r"\\\g<0>", alt)
    line = f"![{escaped_alt}]({picture.file.url})"
    if pictures_in([text]):
        return f"{text}\n\n{line}"
    return f"{line}\n\n{text}"


def pictures_in_use() -> set[str]:
    """Return the file names of the pictures that the text of any post refers to, or that belong to a proposal."""
    posts = Post.objects.filter(models.Q(body_lt__contains=".webp") | models.Q(body_en__contains=".webp"))
    names = set(Picture.objects.filter(proposal__isnull=False).values_list("file", flat=True))
    for texts in posts.values_list("body_lt", "body_en"):
        names |= pictures_in(texts)
    return names


def is_shown(name: str, posts: PostQuerySet) -> bool:
    """Return whether one of `posts` shows the picture with this file name, which may be that of its small copy."""
    large = name.replace("-small.webp", ".webp")
    return posts.filter(models.Q(body_lt__contains=large) | models.Q(body_en__contains=large)).exists()


def remove_unshown(texts: Iterable[str]) -> None:
    """Delete the pictures in these former texts of a post, unless a post or a proposal still shows them.

    A picture that another transaction has locked is skipped, because a post is being saved with it.
    """
    candidates = Picture.objects.filter(file__in=pictures_in(texts))
    unused = list(candidates.exclude(file__in=pictures_in_use()).select_for_update(skip_locked=True))
    if not unused:
        return
    # A post may have been saved with one of them just before the rows were locked, so the check is repeated.
    in_use = pictures_in_use()
    for picture in unused:
        if picture.name not in in_use:
            picture.delete()


@transaction.atomic
def remove_abandoned() -> None:
    """Delete the pictures that were uploaded in the editor long ago, and that no saved post or proposal shows."""
    old = Picture.objects.filter(created_at__lt=timezone.now() - UNSAVED_FOR)
    remove_unshown(old.values_list("file", flat=True))


def refuse_missing(text: str) -> None:
    """Raise ValidationError if the text refers to a deleted picture, and lock its other pictures until the commit."""
    names = pictures_in([text])
    if not names:
        return
    stored = Picture.objects.select_for_update().filter(file__in=names).values_list("file", flat=True)
    if names.difference(stored):
        raise ValidationError(
            gettext("A picture in this text has been removed from the portal. Choose it again."), code="missing"
        )
