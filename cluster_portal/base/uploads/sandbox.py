"""A restricted subprocess for parsing uploads and the text of posts.

Malicious input that attacks a parser can then neither exhaust the machine's memory and CPU nor read the secrets in the
portal's environment.
"""

import subprocess
import sys

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.concurrency import Busy, ConcurrencyLimit

# The limits are memory in KB (the largest accepted picture needs two thirds of it), CPU seconds, and the size of
# written files.
LIMITS = 'ulimit -v 786432; ulimit -t 20; ulimit -f 0; exec nice "$0" "$@"'
# The wall-clock timeout, which allows for a busy machine.
TIMEOUT_SECONDS = 60
READERS = ConcurrencyLimit(at_once=1, waiting=1)


def run_in_sandbox(program: str, content: bytes, *arguments: int | str) -> subprocess.CompletedProcess[bytes]:
    """Run the Python file `program` in a restricted subprocess with `content` as its input, and return the result.

    The subprocess has no environment variables. Raises ValidationError if too many files are being parsed already, or
    if this one takes too long.
    """
    # -E and -P stop Python from loading code through environment variables or from the script's directory. -I is not
    # used, because packages may be installed with `pip install --user`.
    command = ["/bin/sh", "-c", LIMITS, sys.executable, "-EP", program, *map(str, arguments)]
    try:
        with READERS.occupy_slot():
            return subprocess.run(  # noqa: S603 (the program is our own; the upload is only its input)
                command, input=content, capture_output=True, env={}, timeout=TIMEOUT_SECONDS
            )
    except (Busy, subprocess.TimeoutExpired) as busy:
        raise ValidationError(
            _("The portal is busy reading files just now. Choose the file again in a minute."), "busy"
        ) from busy
