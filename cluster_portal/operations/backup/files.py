"""The uploaded files: those that the database's rows name, wherever they are kept.

A file's name is made up for it and never used a second time, so whoever finds a file by its name finds the same
content.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from django.apps import apps
from django.core.files.base import ContentFile
from django.core.files.storage import Storage, default_storage
from django.core.management import CommandError
from django.db import models

from cluster_portal.base.uploads.files import FollowsRow

PUBLIC, PRIVATE = "media", "private"  # the folders of the two storages


class Uploads:
    """Public and private files together, by names such as "media/logos/….png". Each is small enough to be held in
    memory.
    """

    def __init__(self, storages: Mapping[str, Storage]) -> None:
        self.storages = storages

    def place(self, path: str) -> tuple[Storage, str]:
        folder, _slash, name = path.partition("/")
        return self.storages[folder], name

    def read(self, path: str) -> bytes | None:
        """The content; None where there is no such file."""
        storage, name = self.place(path)
        try:
            with storage.open(name) as file:
                return file.read()
        except FileNotFoundError:
            return None

    def exists(self, path: str) -> bool:
        storage, name = self.place(path)
        return storage.exists(name)

    def put(self, path: str, content: bytes) -> None:
        """Have the file there with this content, read back; one that is whole already stays as it is."""
        if self.read(path) == content:
            return
        self.delete(path)  # what is left of a run that was interrupted, or was damaged
        storage, name = self.place(path)
        storage.save(name, ContentFile(content))
        if self.read(path) != content:
            raise CommandError(f"The file {path} was written and cannot be read back: look at the disk or the bucket.")

    def delete(self, path: str) -> None:
        storage, name = self.place(path)
        storage.delete(name)

    def all(self) -> Iterator[str]:
        """Every file that is there, named by a row or not."""
        folders = list(self.storages)
        while folders:
            storage, name = self.place(folder := folders.pop())
            try:
                inner, files = storage.listdir(name)
            except FileNotFoundError:  # nothing was ever uploaded
                continue
            folders += [f"{folder}/{each}" for each in inner]
            yield from (f"{folder}/{each}" for each in files)


def fields() -> Iterator[tuple[type[models.Model], Any, str]]:
    """The fields whose files go with their rows, and their folders. Histories name files as well, but those may be
    gone.
    """
    for model in apps.get_models():
        for field in model._meta.concrete_fields:
            if isinstance(field, FollowsRow):
                kept: Any = field
                yield model, kept, PUBLIC if kept.storage is default_storage else PRIVATE


def uploads() -> Uploads:
    """This portal's own."""
    return Uploads({folder: field.storage for _model, field, folder in fields()})


def named_files() -> set[str]:
    """The files that the database's rows name now."""
    return {
        f"{folder}/{name}"
        for model, field, folder in fields()
        for name in model._base_manager.exclude(**{field.attname: ""}).values_list(field.attname, flat=True)
    }
