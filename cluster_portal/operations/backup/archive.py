"""The archive of a backup: a plain tar, written and read as a stream, and by `age` if it is encrypted.

Its last part is the manifest, which says what the backup is of and has the size and checksum of every other part; its
own checksum is in its header. So an archive that was cut or changed is known as such, and by which part.
"""

import hashlib
import json
import os
import shutil
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from datetime import datetime
from io import BytesIO
from pathlib import Path
from subprocess import PIPE, Popen
from tempfile import TemporaryFile
from time import time
from typing import IO, Any

from django.core.management import CommandError

DUMP, MANIFEST = "database.dump", "manifest.json"
ENCRYPTED = b"age-encryption.org/"
CHECKSUM = "comment"  # in the header of the manifest, where other programs leave it alone
BLOCK = 64 * 1024


@dataclass(frozen=True)
class Manifest:
    """What a backup is of, and what belongs into its archive: `rows` by table, [size, SHA-256] by part."""

    version: str
    made_at: str
    cluster: str
    postgres: int
    migrations: list[str]
    rows: dict[str, int]
    parts: dict[str, list[Any]]

    @property
    def moment(self) -> datetime:
        """When the state was taken that the backup keeps."""
        return datetime.fromisoformat(self.made_at)


class ArchiveWriter:
    """Puts parts into an archive one after another; the manifest ends it."""

    def __init__(self, tar: tarfile.TarFile) -> None:
        self.tar = tar
        self.parts: dict[str, list[Any]] = {}

    def add(self, name: str, content: IO[bytes]) -> None:
        """The content is read twice: its size and checksum come before it."""
        content.seek(0)
        checksum: str = hashlib.file_digest(content, "sha256").hexdigest()  # type: ignore[arg-type]  # any file will do
        part = tarfile.TarInfo(name)
        part.size, part.mode, part.mtime = content.seek(0, os.SEEK_END), 0o600, int(time())
        if name == MANIFEST:
            part.pax_headers = {CHECKSUM: checksum}
        content.seek(0)
        self.tar.addfile(part, content)
        self.parts[name] = [part.size, checksum]

    def finish(self, **said: Any) -> None:
        """Add the manifest; all but its `parts` is said."""
        words = json.dumps(asdict(Manifest(parts=self.parts, **said)), ensure_ascii=False, indent=1)
        self.add(MANIFEST, BytesIO(words.encode()))


@contextmanager
def written_to(target: IO[bytes]) -> Iterator[ArchiveWriter]:
    """A new archive; its parts are added within the block."""
    with tarfile.open(fileobj=target, mode="w|", bufsize=BLOCK) as tar:
        yield ArchiveWriter(tar)


@contextmanager
def opened(path: Path, identity: str = "", key: IO[bytes] | None = None) -> Iterator[IO[bytes]]:
    """The archive as it was before `age` encrypted it, if it did: `identity` is then the file with the key, "-" for
    `key`.
    """
    with path.open("rb") as file:
        if file.read(len(ENCRYPTED)) != ENCRYPTED:
            file.seek(0)
            yield file
            return
    if not identity:
        raise CommandError(f"{path} is encrypted: name the file with its key by --identity.")
    with running(["age", "--decrypt", "--identity", identity, str(path)], stdin=key, stdout=PIPE) as age:
        decrypted: Any = age.stdout
        if decrypted.peek(1):  # else it has failed, and `running` says why
            yield decrypted
            decrypted.read()
            return
    raise damaged("its beginning")


def parts(archive: IO[bytes]) -> Iterator[tuple[tarfile.TarInfo, IO[bytes]]]:
    """The parts in their order, each to be read before the next is asked for."""
    with tarfile.open(fileobj=archive, mode="r|", bufsize=BLOCK) as tar:
        for part in tar:
            if content := tar.extractfile(part):
                yield part, content


def damaged(part: str) -> CommandError:
    return CommandError(
        f"The archive is cut short or was changed, at {part}: nothing was done with it, take another one."
    )


def checked(archive: IO[bytes]) -> Manifest:
    """The manifest, once the whole archive was read and is as it was written. Raises CommandError naming the first
    damaged part.
    """
    found: dict[str, list[Any]] = {}
    manifest, place = None, "its beginning"
    with suppress(tarfile.TarError, EOFError, ValueError):
        for part, content in parts(archive):
            place = part.name
            if place == MANIFEST:
                words = content.read()
                if hashlib.sha256(words).hexdigest() == part.pax_headers.get(CHECKSUM):
                    manifest = Manifest(**json.loads(words))
                break
            found[place] = [part.size, hashlib.file_digest(content, "sha256").hexdigest()]  # type: ignore[arg-type]
            place = f"what follows {place}"
    if manifest is None:
        raise damaged(place)
    for name, expected in manifest.parts.items():
        if found.get(name) != expected:
            raise damaged(name)
    return manifest


@contextmanager
def running(command: list[str], **options: Any) -> Iterator[Popen[bytes]]:
    """One of PostgreSQL's programs, or `age`, beside us while the block runs. Raises CommandError with its own words
    where it fails.
    """
    if not shutil.which(command[0]):
        raise CommandError(f"The program {command[0]} is missing: apt-get install age.")
    with TemporaryFile() as errors:
        # Not in the folder of whoever called us: it may be closed to the user that we are, and PostgreSQL's programs
        # complain.
        with Popen(command, cwd="/", stderr=errors, **options) as process:
            try:
                with suppress(BrokenPipeError):  # it has ended early, and its own words say why
                    yield process
            except BaseException:
                process.kill()
                raise
            finally:
                if process.stdin:
                    with suppress(BrokenPipeError):
                        process.stdin.close()
        errors.seek(0)
        said = errors.read().decode(errors="replace").splitlines()
    if process.returncode:
        reason = next(
            (line.rpartition("error: ")[2] for line in said if "error: " in line), f"status {process.returncode}"
        )
        raise CommandError(f"{os.path.basename(command[0])} failed: {reason}")
