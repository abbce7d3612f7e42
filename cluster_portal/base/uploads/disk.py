"""Uploads on this machine's disk."""

import os
import stat

from django.core.files import File
from django.core.files.storage import FileSystemStorage


class Disk(FileSystemStorage):
    """Whoever has broken into the web server may have laid links and pipes among the files. Who backs them up or
    restores them is another user: a link leads that one nowhere, and a pipe does not hold it up.
    """

    def path(self, name: str) -> str:
        """Raises OSError where a link is in the way."""
        path = super().path(name)
        if os.path.realpath(path) != os.path.realpath(self.location) + path.removeprefix(str(self.location)):
            raise OSError(f"{path} is a link, or in one, and no upload")
        return path

    def _open(self, name: str, mode: str = "rb") -> File:
        return File(open(self.path(name), mode, opener=open_at_once))


def open_at_once(path: str, flags: int) -> int:
    """Open a file, and nothing that only looks like one. Raises OSError."""
    opened = os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK)
    if stat.S_ISREG(os.fstat(opened).st_mode):
        return opened
    os.close(opened)
    raise OSError(f"{path} is no file, and no upload")
