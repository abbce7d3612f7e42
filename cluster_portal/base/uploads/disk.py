"""Storage of uploads on the local disk."""

import os
import stat

from django.core.files import File
from django.core.files.storage import FileSystemStorage


class Disk(FileSystemStorage):
    """File system storage that refuses symbolic links and named pipes.

    An intruder on the web server could plant them among the uploads. Backups and restores run as another user, who must
    not be led to other files by a link or blocked by a pipe.
    """

    def path(self, name: str) -> str:
        """Return the file's absolute path. Raises OSError if it leads through a symbolic link inside the storage."""
        path = super().path(name)
        if os.path.realpath(path) != os.path.realpath(self.location) + path.removeprefix(str(self.location)):
            raise OSError(f"{path} is a link, or in one, and no upload")
        return path

    def _open(self, name: str, mode: str = "rb") -> File:
        """Open a stored file. Raises OSError if it is a symbolic link, a named pipe or otherwise not a regular file."""
        return File(open(self.path(name), mode, opener=open_regular_file))


def open_regular_file(path: str, flags: int) -> int:
    """Open a file without following a link or blocking, and return its descriptor.

    Raises OSError if it is not a regular file.
    """
    opened = os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK)
    if stat.S_ISREG(os.fstat(opened).st_mode):
        return opened
    os.close(opened)
    raise OSError(f"{path} is no file, and no upload")
