"""Makes a command read and write UTF-8, whatever the terminal's locale is. It uses only the standard library."""

import io
import os
import sys


def use_utf8() -> None:
    """Use UTF-8 for arguments, files and output, here and in child processes. Call this first: it may restart Python.

    In another encoding, Lithuanian letters would crash a command, or be misread in the SQL files of the migrations.
    """
    os.environ["PYTHONUTF8"] = "1"
    os.environ.pop("PYTHONIOENCODING", None)
    if sys.getfilesystemencoding() != "utf-8":
        # Python chooses the encoding of files only when it starts. An isolated Python ignores the variable above.
        os.execv(sys.executable, [sys.executable, "-X", "utf8", *sys.orig_argv[1:]])  # noqa: S606 (our own command)
    for stream in (sys.stdin, sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper) and stream.encoding != "utf-8":
            stream.reconfigure(encoding="utf-8", errors=stream.errors)
