"""Resizes and stores the pictures of posts, and deletes those that no post or proposal shows."""

import re
from collections.abc import Iterable
from datetime import timedelta

from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.db import models, transaction
from django.utils import timezone
from django.utils.translation import gettext

from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.photos import large_file_name, resize_photo
from cluster_portal.base.uploads.pictures import PICTURE_TYPES, KeepsPicture
from news.models import Picture, Post, PostQuerySet
from news.text import picture_names_in

# A form may stay open this long between the upload of a picture and the saving of its post.
UPLOAD_ABANDONED_AFTER = timedelta(days=7)


def resize_upload(upload: UploadedFile) -> Picture:
    """Return the upload as an unsaved `Picture`. Raises ValidationError as `resize_photo` does."""
    files = resize_photo(upload)
    return Picture(file=files.large, small=files.small)


class PostPictureField(UploadField[Picture]):
    widget = KeepsPicture(attrs={"accept": PICTURE_TYPES})

    def check(self, upload: UploadedFile) -> Picture:
        return resize_upload(upload)

    def keep(self, name: str, checked: Picture) -> None:
        self.widget.keep(name, checked.file)


def insert_picture(text: str, picture: Picture, alt: str) -> str:
    """Return the Markdown text with the picture added: at the top if it is the first one, otherwise at the end."""
    # An unescaped bracket would end the description.
    escaped_alt = re.sub(r"[\[\]\\]", r"\\\g<0>", alt)
    line = f"![{escaped_alt}]({picture.file.url})"
    if picture_names_in([text]):
        return f"{text}\n\n{line}"
    return f"{line}\n\n{text}"


def pictures_in_use() -> set[str]:
    """Return the file names of the pictures that the text of any post refers to, or that belong to a proposal."""
    posts = Post.objects.filter(models.Q(body_lt__contains=".webp") | models.Q(body_en__contains=".webp"))
    names = set(Picture.objects.filter(proposal__isnull=False).values_list("file", flat=True))
    for texts in posts.values_list("body_lt", "body_en"):
        names |= picture_names_in(texts)
    return names


def is_shown_in_posts(name: str, posts: PostQuerySet) -> bool:
    """Return whether one of `posts` shows the picture with this file name, which may be that of its small copy."""
    large = large_file_name(name)
    return posts.filter(models.Q(body_lt__contains=large) | models.Q(body_en__contains=large)).exists()


def delete_pictures_no_longer_used(texts: Iterable[str]) -> None:
    """Delete the pictures in these former texts of a post, unless a post or a proposal still shows them.

    A picture that another transaction has locked is skipped, because a post is being saved with it.
    """
    candidates = Picture.objects.filter(file__in=picture_names_in(texts))
    unused = list(candidates.exclude(file__in=pictures_in_use()).select_for_update(skip_locked=True))
    if not unused:
        return
    # A post may have been saved with one of them just before the rows were locked, so the check is repeated.
    in_use = pictures_in_use()
    for picture in unused:
        if picture.name not in in_use:
            picture.delete()


@transaction.atomic
def delete_abandoned_uploads() -> None:
    """Delete the pictures that were uploaded in the editor long ago, and that no saved post or proposal shows."""
    old = Picture.objects.filter(created_at__lt=timezone.now() - UPLOAD_ABANDONED_AFTER)
    delete_pictures_no_longer_used(old.values_list("file", flat=True))


def validate_and_lock_pictures(text: str) -> None:
    """Raise ValidationError if the text refers to a deleted picture, and lock its other pictures until the commit."""
    names = picture_names_in([text])
    if not names:
        return
    stored = Picture.objects.select_for_update().filter(file__in=names).values_list("file", flat=True)
    if names.difference(stored):
        raise ValidationError(
            gettext("A picture in this text has been removed from the portal. Choose it again."), code="missing"
        )
