"""Access to the uploaded files, on disk or in a bucket, for backups, restores and moves.

File names are generated and never reused, so a name always refers to the same content.
"""

from collections.abc import Iterator, Mapping

from django.apps import apps
from django.core.files.base import ContentFile
from django.core.files.storage import Storage, default_storage
from django.core.management import CommandError
from django.db import models

from cluster_portal.base.uploads.files import FileCleanupMixin

# These are the folders of the two storages, and the first segment of a file's path in a backup.
PUBLIC = "media"
PRIVATE = "private"


class Uploads:
    """The public and private storages as one, addressed by paths such as "media/logos/….png".

    Files are read whole, because every upload is small enough to fit in memory.
    """

    def __init__(self, storages: Mapping[str, Storage]) -> None:
        """Give access to the uploaded files of several storages through one object.

        `storages` maps a folder name, "media" or "private", to its storage. Each file's path starts with that name.
        """
        self.storages = storages

    def storage_and_name(self, path: str) -> tuple[Storage, str]:
        """Split a path such as "media/logos/a.png" into its storage and the name within it, "logos/a.png"."""
        folder, _slash, name = path.partition("/")
        return self.storages[folder], name

    def read(self, path: str) -> bytes | None:
        storage, name = self.storage_and_name(path)
        try:
            with storage.open(name) as file:
                return file.read()
        except FileNotFoundError:
            return None

    def exists(self, path: str) -> bool:
        """Return whether an uploaded file exists. `path` includes its storage's folder, as in "media/logos/a.png"."""
        storage, name = self.storage_and_name(path)
        return storage.exists(name)

    def put(self, path: str, content: bytes) -> None:
        """Write an uploaded file, replacing any at this path. Do nothing if it already has this content.

        Raise CommandError if the file cannot be read back unchanged.
        """
        if self.read(path) == content:
            return
        # A file that is there is damaged, or is left over from an interrupted run.
        self.delete(path)
        storage, name = self.storage_and_name(path)
        storage.save(name, ContentFile(content))
        if self.read(path) != content:
            raise CommandError(f"The file {path} was written and cannot be read back: look at the disk or the bucket.")

    def delete(self, path: str) -> None:
        """Delete an uploaded file. `path` starts with its storage's folder, as in "media/logos/a.png"."""
        storage, name = self.storage_and_name(path)
        storage.delete(name)

    def all(self) -> Iterator[str]:
        """Yield the path of every stored file, whether or not a database row refers to it."""
        folders = list(self.storages)
        while folders:
            folder = folders.pop()
            storage, name = self.storage_and_name(folder)
            try:
                subfolders, files = storage.listdir(name)
            except FileNotFoundError:
                # Nothing has ever been uploaded to this storage.
                continue
            folders += [f"{folder}/{subfolder}" for subfolder in subfolders]
            yield from (f"{folder}/{file}" for file in files)


def file_fields() -> Iterator[tuple[type[models.Model], models.FileField, str]]:
    """Yield (model, field, folder) for each model field that stores an uploaded file.

    `folder` is "media" for the public storage, or else "private". Only fields whose files are deleted with their rows
    count. History tables are therefore left out, since the files that they name may be gone.
    """
    for model in apps.get_models():
        for field in model._meta.concrete_fields:
            if isinstance(field, models.FileField) and isinstance(field, FileCleanupMixin):
                folder = PUBLIC if field.storage is default_storage else PRIVATE
                yield model, field, folder


def upload_storages() -> Uploads:
    """Return an object that reads, writes and lists the files in the portal's public and private storages."""
    return Uploads({folder: field.storage for _model, field, folder in file_fields()})


def referenced_file_paths() -> set[str]:
    """Return the paths of all uploaded files that database rows currently refer to."""
    paths: set[str] = set()
    for model, field, folder in file_fields():
        names = model._base_manager.exclude(**{field.attname: ""}).values_list(field.attname, flat=True)
        paths.update(f"{folder}/{name}" for name in names)
    return paths
