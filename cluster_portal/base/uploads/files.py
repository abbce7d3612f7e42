"""File fields that delete a stored file only when it is certain that no row names it.

A replaced file, or the file of a deleted row, is deleted after the commit. A new file stays if its transaction fails,
because PostgreSQL may have committed it and only the reply was lost.
"""

import logging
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

from cluster_portal.base.text.cleaning import PlainInMigrations
from cluster_portal.base.uploads.fields import set_outcome

logger = logging.getLogger(__name__)


class NoStorage(Exception):
    """The disk is full or read-only, or the bucket is unreachable. A failed write leaves no partial file."""


class FileCleanupMixin(PlainInMigrations):
    """A file field mixin that deletes the stored file once its replacement, or the row's deletion, is committed.

    This works for `save` and `delete`, including cascades. `QuerySet.update()` does not touch any file.
    """

    def contribute_to_class(self, cls: type[models.Model], name: str, *args: Any, **kwargs: Any) -> None:
        """Add the field to the model, and connect the signals that delete its files."""
        super().contribute_to_class(cls, name, *args, **kwargs)
        if not cls._meta.abstract:
            signals.post_save.connect(self.delete_replaced_file_on_commit, sender=cls)
            signals.post_delete.connect(self.delete_file_on_commit, sender=cls)

    def pre_save(self, model_instance: models.Model, add: bool) -> Any:
        """Store a new file, and note the name that the row had before."""
        old_name = None
        if not add:
            stored_row = type(model_instance)._base_manager.filter(pk=model_instance.pk)
            old_name = stored_row.values_list(self.attname, flat=True).first()
        vars(model_instance)[f"_old_{self.attname}"] = old_name
        return super().pre_save(model_instance, add)

    def delete_replaced_file_on_commit(self, instance: models.Model, **kwargs: object) -> None:
        """Run after the row is written, because `on_commit` does not wait outside a transaction."""
        old_name = vars(instance).pop(f"_old_{self.attname}", None)
        if old_name:
            file = getattr(instance, self.attname)
            if old_name != file.name:
                transaction.on_commit(partial(_delete_file_or_log, file.storage, old_name))

    def delete_file_on_commit(self, instance: models.Model, **kwargs: Any) -> None:
        if file := getattr(instance, self.attname):
            transaction.on_commit(partial(_delete_file_or_log, file.storage, file.name))


class Written(FieldFile):
    """A FieldFile that raises NoStorage if its file cannot be stored."""

    def save(self, name: str, content: File, save: bool = True) -> None:
        try:
            super().save(name, content, save=False)
        except Exception as error:  # Each storage backend raises its own exceptions.
            logger.exception("the file %s could not be stored", name)
            # This removes a partial file. Its name is random, so no row has it.
            _delete_file_or_log(self.storage, self.field.generate_filename(self.instance, name))
            raise NoStorage from error
        if save:
            self.instance.save()


class WrittenImage(Written, ImageFieldFile):
    """The image variant of `Written`."""


class RowFileField(FileCleanupMixin, models.FileField):
    """A FileField whose old file is deleted only if the row's transaction commits."""

    attr_class = Written


class RowImageField(FileCleanupMixin, models.ImageField):
    """An ImageField whose old file is deleted only if the row's transaction commits."""

    attr_class = WrittenImage


def _delete_file_or_log(storage: Storage, name: str) -> None:
    """Delete a file from the storage, and log any failure instead of raising it.

    The caller must be sure that no database row refers to the file.
    """
    try:
        storage.delete(name)
    except Exception:  # Each storage backend raises its own exceptions.
        logger.exception("the file %s is named by no row and could not be deleted", name)


class NoStorageMiddleware(MiddlewareMixin):
    """Show a form again, with the user's input and an error at the file field, if its upload could not be stored."""

    def process_exception(self, request: HttpRequest, exception: Exception) -> HttpResponseBase | None:
        """If an upload could not be stored, call the view again so that its form shows an error for the file.

        The request's uploads are changed to raise ValidationError when they are read.
        """
        match = request.resolver_match
        if not isinstance(exception, NoStorage) or not request.FILES or not match:
            return None
        for _field, uploads in request.FILES.lists():
            for upload in uploads:
                upload.file = UnstoredContent()
                # Without its earlier outcome, the upload is read again.
                set_outcome(upload, None)
        return match.func(request, *match.args, **match.kwargs)


class UnstoredContent(BytesIO):
    """The content of an upload that could not be stored. Reading it raises a ValidationError that says so."""

    def read(self, *size: Any) -> NoReturn:
        raise ValidationError(
            _(
                "The portal cannot store files at the moment. Everything else you entered is still here. Choose the"
                " file again later."
            ),
            "storage",
        )
