"""Reading uploaded files, and the texts of posts, in a process of its own, which can take neither the machine's memory
and time nor the portal's secrets, whatever they do to their readers.
"""

import subprocess
import sys

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.concurrency import Busy, ConcurrencyLimit

# KB of memory (the largest picture that is taken needs two thirds of it), seconds of the processor, blocks of written
# files.
LIMITS = 'ulimit -v 786432; ulimit -t 20; ulimit -f 0; exec nice "$0" "$@"'
SECONDS = 60  # by the clock, on a busy machine
READERS = ConcurrencyLimit(at_once=1, waiting=1)


def read_by(program: str, content: bytes, *arguments: int) -> subprocess.CompletedProcess[bytes]:
    """How the Python file `program` ended, given `content` as its input, and what it said; it has no environment.

    Raises ValidationError where too many files are being read already, or this one takes too long.
    """
    # Neither variables nor its folder tell Python what to load; packages may be a person's own (`pip install --user`).
    command = ["/bin/sh", "-c", LIMITS, sys.executable, "-EP", program, *map(str, arguments)]
    try:
        with READERS.slot():
            return subprocess.run(  # noqa: S603 (the program is our own; the upload is only its input)
                command, input=content, capture_output=True, env={}, timeout=SECONDS
            )
    except (Busy, subprocess.TimeoutExpired) as busy:
        raise ValidationError(
            _("The portal is busy reading files just now. Choose the file again in a minute."), "busy"
        ) from busy
