"""Runs Python with the given arguments, and again after each edit. `make dev` runs its worker in this way."""

import subprocess
import sys
import time
from contextlib import suppress
from functools import partial
from pathlib import Path
from signal import SIGKILL

from cluster_portal.local_services.processes import die_with_parent

WATCHED = ("applications", "cluster_portal", "members", "news", "templates")


def read_modification_times() -> dict[Path, float]:
    times = {}
    for folder in WATCHED:
        # An editor may replace a file just now.
        with suppress(FileNotFoundError):
            for path in Path(folder).rglob("[!.]*"):
                if path.suffix in (".py", ".html", ".txt", ".mo"):
                    times[path] = path.stat().st_mtime
    return times


if __name__ == "__main__":
    while True:
        times_at_start = read_modification_times()
        # If a mistake in the code ends the program, the edit that corrects it starts it again.
        with subprocess.Popen([sys.executable, *sys.argv[1:]], preexec_fn=partial(die_with_parent, SIGKILL)) as program:
            while read_modification_times() == times_at_start:
                time.sleep(1)
            program.terminate()
