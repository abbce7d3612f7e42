"""Copies off the server: encrypted archives in an S3-compatible bucket, which also contain the secret keys."""

import json
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from subprocess import PIPE
from tempfile import TemporaryFile
from typing import IO

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from django.conf import settings
from django.core.management import CommandError
from django.utils import timezone

from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.bucket import Bucket
from cluster_portal.base.uploads.storages import storage_settings
from cluster_portal.operations.backup.archive import (
    KEYS,
    iter_archive_files,
    open_archive_for_reading,
    running_subprocess,
    verify_archive,
)
from cluster_portal.operations.backup.making import (
    NAME,
    NAME_PATTERN,
    expired_backups,
    time_in_name,
    write_encrypted_archive,
)

# The privacy notice promises six weeks, and the next pruning is a night away.
LONGEST_KEPT = timedelta(days=40)
# A file without a name in this file system never reaches a disk, and ends with its process.
MEMORY = "/dev/shm"  # noqa: S108
PATIENT = Config(connect_timeout=20, read_timeout=120, retries={"total_max_attempts": 4})


@dataclass(frozen=True)
class SecretKeys:
    """A portal's keys. In each list, the first one signs or encrypts, and the others are only accepted."""

    signing: list[str]
    encrypting: list[str]

    @classmethod
    def of_this_portal(cls) -> SecretKeys:
        return cls([settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS], settings.ENCRYPTION_KEYS)

    def are_of_this_portal(self) -> bool:
        # A portal never gives up an encryption key.
        return not set(self.encrypting).isdisjoint(settings.ENCRYPTION_KEYS)

    def as_variables(self) -> dict[str, str]:
        return {
            "SECRET_KEY": self.signing[0],
            "SECRET_KEY_FALLBACKS": ",".join(self.signing[1:]),
            "ENCRYPTION_KEYS": ",".join(dict.fromkeys(self.encrypting)),
        }


class Copies:
    """The copies in the bucket at `url`, which has the format of STORAGE_URL. Other objects are never touched."""

    def __init__(self, url: str) -> None:
        options = storage_settings(url, Path())["OPTIONS"]
        self.bucket = Bucket(**options, client_config=Bucket.client_config.merge(PATIENT)).bucket

    def list_sizes(self) -> dict[str, int]:
        """Return the size of each copy by its name, the newest first."""
        sizes = {}
        for found in self.bucket.objects.filter(Prefix="portal-"):
            if NAME_PATTERN.fullmatch(found.key) and found.key.endswith(".age"):
                sizes[found.key] = found.size
        return dict(sorted(sizes.items(), reverse=True))

    @contextmanager
    def adding(self, recipient: str) -> Iterator[str]:
        """Make, verify and upload a copy, and yield its name. Delete it again if that or the `with` block fails."""
        taken = self.list_sizes()
        now = timezone.localtime()
        while (name := f"{now:{NAME}}.age") in taken:
            now += timedelta(seconds=1)
        keys = json.dumps(SecretKeys.of_this_portal().as_variables())
        try:
            with TemporaryFile(dir=settings.DATA_DIR) as file, TemporaryFile(dir=MEMORY) as key:
                write_encrypted_archive(file, recipient, key, secret_keys=keys)
                with open_archive_for_reading(_path_of(file), str(_path_of(key))) as written:
                    verify_archive(written)
                file.seek(0)
                self.bucket.upload_fileobj(file, name)
            yield name
        except BaseException:
            # The first error is the one that tells the cause.
            with suppress(BotoCoreError, ClientError):
                self.bucket.Object(name).delete()
            raise

    def prune(self) -> None:
        """Delete the old copies. Call this only after a new one has been added."""
        now = timezone.localtime()
        names = self.list_sizes()
        too_old = [name for name in names if now - time_in_name(name) > LONGEST_KEPT]
        for name in {*expired_backups(names, now), *too_old}:
            # Deleting several at once needs a checksum that not every vendor accepts.
            self.bucket.Object(name).delete()

    @contextmanager
    def downloading(self, name: str, age_key: str) -> Iterator[tuple[Path, Path]]:
        """Yield the paths of the copy, which is still encrypted, and of its key. Neither is in any folder."""
        with TemporaryFile(dir=settings.DATA_DIR) as file, TemporaryFile("w", dir=MEMORY) as key:
            shutil.copyfileobj(self.bucket.Object(name).get()["Body"], file)
            file.flush()
            key.write(age_key)
            key.flush()
            yield _path_of(file), _path_of(key)

    def fetch_keys(self, name: str, age_key: str) -> SecretKeys:
        """Download and verify a copy, and return the keys that its portal had."""
        with self.downloading(name, age_key) as (file, identity):
            with open_archive_for_reading(file, str(identity)) as archive:
                verify_archive(archive)
            with open_archive_for_reading(file, str(identity)) as archive:
                found = [json.load(content) for part, content in iter_archive_files(archive) if part.name == KEYS]
        if not found:
            raise CommandError("This is a backup without the secret keys: download it, and use “portal restore”.")
        [variables] = found
        fallbacks = filter(None, variables["SECRET_KEY_FALLBACKS"].split(","))
        return SecretKeys([variables["SECRET_KEY"], *fallbacks], variables["ENCRYPTION_KEYS"].split(","))

    def fetch_newest_keys(self, age_key: str) -> SecretKeys:
        """Return the keys of the newest copy that is whole, because an older one may have a key that has leaked."""
        *newer, oldest = self.list_sizes()
        for name in newer:
            with suppress(CommandError):
                return self.fetch_keys(name, age_key)
        return self.fetch_keys(oldest, age_key)


def _path_of(file: IO[bytes] | IO[str]) -> Path:
    """Return a path by which this user's programs can open a file that has no name."""
    return Path(f"/proc/{os.getpid()}/fd/{file.fileno()}")


def make_age_key() -> str:
    with running_subprocess(["age-keygen"], stdout=PIPE) as keygen:
        output = require_not_none(keygen.stdout).read()
    return output.decode().split()[-1]


def derive_recipient(age_key: str) -> str:
    """Return the public half of the key. Raise CommandError if the key is malformed."""
    with running_subprocess(["age-keygen", "-y"], stdin=PIPE, stdout=PIPE) as keygen:
        output, _errors = keygen.communicate(age_key.encode())
        if keygen.returncode:
            raise CommandError("The key is mistyped or incomplete. A key has 74 characters: AGE-SECRET-KEY-1…")
    return output.decode().strip()
