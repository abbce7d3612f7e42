"""Writes and reads a trial's file: a ZIP archive with the rows from Django's serializer, and their uploads.

It has no SQL, so PostgreSQL's version does not matter. A field that an older file lacks gets its default.
"""

import json
import re
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import PurePath
from tempfile import TemporaryFile
from typing import IO
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile

from django.conf import settings
from django.core import serializers
from django.core.exceptions import ValidationError
from django.core.serializers.base import DeserializationError
from django.db.models import FileField, Model
from django.db.models.fields.files import FieldFile
from django.utils.translation import gettext_lazy as _

from cluster_portal import __version__
from cluster_portal.identity.models import Identity
from cluster_portal.operations.backup.archive import is_backup
from cluster_portal.pages.moving.tables import MOVING, moving_fields

# Safari would unpack a download whose name ends in ".zip".
FILE_NAME = "klasteris-{:%Y-%m-%d-%H%M}.portal"
CONTENTS = "contents.json"
# 300 members with six photographs each take less than a quarter of this.
BYTES_MAX = 2000 * 1024**2
PART_BYTES_MAX = 50 * 1024**2
# Loading has to count each table's sequence up to its highest primary key.
KEY_MAX = 10_000_000

DAMAGED = _("This is not a trial’s file, or it is damaged. Download it again in the trial, under “Move to a server”.")
BACKUP = _("This is a backup. Download the right file in the trial, under “Move to a server”.")
NEWER = _("The file comes from a newer version of the portal. Ask the server administrator to upgrade this one first.")
TOO_LARGE = _("The file is too large to be loaded. Leave some posts behind, and add them later.")


def uploads_of(record: Model) -> list[FieldFile]:
    files = [getattr(record, field.name) for field in record._meta.fields if isinstance(field, FileField)]
    return [file for file in files if file]


def moving_uploads(records: list[Model]) -> list[FieldFile]:
    """Return the uploads that are in the file. The small copies of photographs are made again."""
    files = [file for record in records for file in uploads_of(record)]
    return [file for file in files if file.field.name in moving_fields(file.field.model)]


def open_temporary_file() -> IO[bytes]:
    # On many systems, /tmp is in memory.
    settings.DATA_DIR.mkdir(parents=True, exist_ok=True)
    return TemporaryFile(dir=settings.DATA_DIR)


def write_file(records: list[Model], target: IO[bytes]) -> None:
    rows = []
    for record in records:
        rows += serializers.serialize("python", [record], fields=moving_fields(type(record)))
    contents = {"version": __version__, "site_url": settings.SITE_URL, "rows": rows}
    with ZipFile(target, "w", ZIP_DEFLATED) as archive:
        archive.writestr(CONTENTS, json.dumps(contents, default=str, ensure_ascii=False))
        for upload in moving_uploads(records):
            with upload.open():
                archive.writestr(str(upload), upload.read())


class TrialFile:
    """An opened file with its unsaved `records`, whose values are not checked yet. Any fault raises ValidationError."""

    def __init__(self, file: IO[bytes]) -> None:
        if is_backup(file):
            raise ValidationError(BACKUP)
        self.name = PurePath(getattr(file, "name", "")).name
        with _refusing_damage():
            self.archive = ZipFile(file)
            self.records = _parse_records(self.read(CONTENTS).decode())
            sizes = [self.archive.getinfo(str(upload)).file_size for upload in moving_uploads(self.records)]
        self.upload_bytes = sum(sizes)
        if self.upload_bytes > BYTES_MAX:
            raise ValidationError(TOO_LARGE)

    def read(self, name: str) -> bytes:
        with _refusing_damage():
            part = self.archive.getinfo(name)
            if part.file_size > PART_BYTES_MAX:
                raise ValidationError(TOO_LARGE)
            # Python unpacks the other methods without a limit.
            if part.compress_type != ZIP_DEFLATED:
                raise ValidationError(DAMAGED)
            with self.archive.open(part) as content:
                return content.read(PART_BYTES_MAX)


@contextmanager
def _refusing_damage() -> Iterator[None]:
    errors_of_archive = (BadZipFile, zlib.error, EOFError, OSError, RuntimeError)
    errors_of_rows = (DeserializationError, AttributeError, LookupError, TypeError, ValueError)
    try:
        yield
    except errors_of_archive + errors_of_rows as error:
        raise ValidationError(DAMAGED) from error


def _parse_records(text: str) -> list[Model]:
    contents = json.loads(text)
    if _parse_version(contents["version"]) > _parse_version(__version__):
        raise ValidationError(NEWER)
    if "://" not in contents["site_url"]:
        raise ValidationError(DAMAGED)
    # Links to the trial's own pages must lead to the server's.
    trial_url = re.escape(contents["site_url"]) + r"\b"
    rows = json.loads(re.sub(trial_url, settings.SITE_URL, text))["rows"]
    known_fields = {model._meta.label_lower: moving_fields(model) for model in MOVING}
    for row in rows:
        # Between two releases, newer code has the same version number.
        if row["model"] not in known_fields or not known_fields[row["model"]].issuperset(row["fields"]):
            raise ValidationError(NEWER)
    records = [row.object for row in serializers.deserialize("python", rows)]
    has_identity = any(isinstance(record, Identity) for record in records)
    if not has_identity or not all(0 < record.pk <= KEY_MAX for record in records if record._meta.auto_field):
        raise ValidationError(DAMAGED)
    return records


def _parse_version(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]
