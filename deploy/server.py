"""The portal's paths on a server, and the helpers that the installer and the upgrade share."""

import fcntl
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

# The path is resolved because it may be a symbolic link to another disk.
HOME = Path("/srv/portal").resolve()
# This symbolic link points to the active release.
CURRENT = HOME / "current"
ENVIRONMENT_FILE = Path("/etc/cluster-portal.env")
DATA_DIR = Path("/var/lib/cluster-portal")
BACKUPS = Path("/var/backups/cluster-portal")
SITE = Path("/etc/nginx/sites-available/cluster-portal")
PORT = 8000  # nginx forwards requests to this port.


class Refusal(Exception):
    """An expected failure, whose message tells the administrator what is wrong and what to do.

    If anything was changed before the failure, the message says so.
    """


def run_and_exit_on_refusal(main: Callable[[], None]) -> None:
    """Call `main`. If it raises Refusal or OSError, print the message without a traceback and exit with status 2."""
    try:
        main()
    except Refusal as refusal:
        print(refusal, file=sys.stderr)
        sys.exit(2)
    except OSError as error:
        # The usual cause is a full disk.
        print(f"It failed: {error}. Run it again once that is solved.", file=sys.stderr)
        sys.exit(2)
    except KeyboardInterrupt:
        sys.exit(130)


def say(text: str) -> None:
    print(text, flush=True)


def run(*command: str | Path, **options: Any) -> str:
    """Run a program and return its output. If it fails, raise Refusal with the last lines of the output."""
    done = subprocess.run(
        [str(word) for word in command], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options
    )
    if done.returncode:
        end = "\n  ".join(done.stdout.strip().splitlines()[-15:])
        raise Refusal(f"“{' '.join(map(str, command[:4]))}” failed with status {done.returncode}:\n  {end}")
    return done.stdout


def symlink_atomically(place: Path, target: Path) -> None:
    """Atomically make `place` a symbolic link to `target`, replacing any file or link that is there."""
    temporary = place.with_name(f"{place.name}.new")
    temporary.unlink(missing_ok=True)
    temporary.symlink_to(target)
    temporary.rename(place)


def has_systemd() -> bool:
    return Path("/run/systemd/system").exists()


def must_be_root(what: str) -> None:
    if os.geteuid():
        raise Refusal(f"Only root may do this: sudo {what}")


@contextmanager
def installation_lock() -> Iterator[None]:
    """Take the lock that allows one installation or upgrade at a time. Raise Refusal if it is already taken."""
    HOME.mkdir(exist_ok=True)
    # Only root may open the file. Otherwise an attacker could take the lock and block a security upgrade.
    (HOME / ".lock").touch(mode=0o600)
    with open(HOME / ".lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("Another installation or upgrade is at work: wait until it has ended.") from None
        yield
