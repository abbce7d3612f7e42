"""Files that change exactly when their rows do.

A database undoes what a failed transaction has written; a folder or a bucket does not. So a file that was written for
a row goes again when the row does not come to be, and a file that a row no longer names goes once that is committed.
"""

import logging
import weakref
from functools import partial
from io import BytesIO
from typing import Any, NoReturn

from django.core.exceptions import ValidationError
from django.core.files.base import File
from django.core.files.storage import Storage
from django.db import models, transaction
from django.db.models import signals
from django.db.models.fields.files import FieldFile, ImageFieldFile
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.deprecation import MiddlewareMixin
from django.utils.translation import gettext as _

from cluster_portal.base.required import required
from cluster_portal.base.text.cleaning import PlainInMigrations

logger = logging.getLogger(__name__)


class NoStorage(Exception):
    """The disk is full or read-only, or the bucket is away; of a file that was to be written nothing is left."""


class FollowsRow(PlainInMigrations):
    """Beside Django's fields of files: see above. It holds for `save` and `delete`, those of cascades included; an
    `update()` of the column moves no file.
    """

    def contribute_to_class(self, cls: type[models.Model], name: str, *args: Any, **kwargs: Any) -> None:
        super().contribute_to_class(cls, name, *args, **kwargs)
        if not cls._meta.abstract:
            signals.post_delete.connect(self.drop, sender=cls)

    def pre_save(self, model_instance: models.Model, add: bool) -> Any:
        """A new file is written; the one that it replaces goes with the commit."""
        of_pk = type(model_instance)._base_manager.filter(pk=model_instance.pk)
        before = None if add else of_pk.values_list(self.attname, flat=True).first()
        file = super().pre_save(model_instance, add)
        if before and before != file.name:
            transaction.on_commit(partial(drop_file, file.storage, before))
        return file

    def drop(self, instance: models.Model, **kwargs: Any) -> None:
        """The row is deleted: the file goes once that is committed."""
        if file := getattr(instance, self.attname):
            transaction.on_commit(partial(drop_file, file.storage, file.name))


class Written(FieldFile):
    """A file that stays only if the row does that it is written for."""

    def save(self, name: str, content: File, save: bool = True) -> None:
        """Raises NoStorage."""
        try:
            super().save(name, content, save=False)
        except Exception as error:  # each storage has failures of its own
            logger.exception("the file %s could not be stored", name)
            drop_file(self.storage, self.field.generate_filename(self.instance, name))  # no other file has this name
            raise NoStorage from error
        drop_unless_committed(self.storage, required(self.name))
        if save:
            self.instance.save()


class WrittenImage(Written, ImageFieldFile):
    """The same for a picture."""


class RowFileField(FollowsRow, models.FileField):
    """A file."""

    attr_class = Written


class RowImageField(FollowsRow, models.ImageField):
    """A picture."""

    attr_class = WrittenImage


def drop_unless_committed(storage: Storage, name: str) -> None:
    """Delete the file should the transaction, or the savepoint in it, be rolled back.

    Django calls nobody then: it only forgets what was to be done on commit. So the callback itself is watched:
    forgotten without having been called, it takes the file along. Without a transaction it is called at once.
    """

    def committed() -> None:
        undo.detach()

    undo = weakref.finalize(committed, drop_file, storage, name)
    transaction.on_commit(committed)


def drop_file(storage: Storage, name: str) -> None:
    """Delete a file that no row names. The change of the row stands already: a storage that is away is only logged."""
    try:
        storage.delete(name)
    except Exception:  # each storage has failures of its own
        logger.exception("the file %s is named by no row and could not be deleted", name)


class NoStorageMiddleware(MiddlewareMixin):
    """A form whose file could not be stored is shown again: it says so at the file, and keeps what was typed."""

    def process_exception(self, request: HttpRequest, exception: Exception) -> HttpResponseBase | None:
        """The page's answer to the same form with files that are refused when they are read."""
        match = request.resolver_match
        if not isinstance(exception, NoStorage) or not request.FILES or not match:
            return None
        for _field, uploads in request.FILES.lists():
            for upload in uploads:
                upload.file = UnstoredContent()
        return match.func(request, *match.args, **match.kwargs)


class UnstoredContent(BytesIO):
    """The content of an upload that could not be stored: the form that reads it gets the reason."""

    def read(self, *size: Any) -> NoReturn:
        raise ValidationError(
            _(
                "The portal cannot store files at the moment. Everything else you entered is still here. Choose the"
                " file again later."
            ),
            "storage",
        )
