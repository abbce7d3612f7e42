"""The locations of the portal's files, and the commands that reach the portal in a local data folder.

In a checkout, everything is inside the repository. When the portal is installed as a package, its data and
configuration are in the user's home directory.
"""

import fcntl
import os
import shlex
import sys
from pathlib import Path

from cluster_portal.base.environment import UNDER_TEST

# The directory from which the packages are imported.
ROOT = Path(__file__).resolve().parents[2]
# pyproject.toml puts the templates inside the package when it is built.
IS_INSTALLED = (ROOT / "cluster_portal" / "templates").is_dir()
if IS_INSTALLED:
    BASE_DIR = ROOT / "cluster_portal"
    DATA_DIR = Path.home() / ".local" / "share" / "cluster-portal"
    # This is outside DATA_DIR, because `reset` empties that directory.
    ENV_FILE = Path.home() / ".config" / "cluster-portal.env"
else:
    BASE_DIR = ROOT
    DATA_DIR = ROOT / ".local"
    ENV_FILE = ROOT / ".env"
if UNDER_TEST in os.environ:
    ENV_FILE = Path(os.devnull)
# The program that the user calls with `run` and `reset`.
COMMAND = "cluster-portal" if IS_INSTALLED else "make"


def is_running(data_dir: Path) -> bool:
    """Return whether a running process has locked this data folder."""
    try:
        with (data_dir / "lock").open() as file:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def command_for_folder(data_dir: Path, command: str) -> str:
    """Return the shell command, preceded by the DATA_DIR that makes it use this folder unless that is the default."""
    if data_dir == DATA_DIR:
        return command
    return f"DATA_DIR={shlex.quote(str(data_dir))} {command}"


def local_command(data_dir: Path, arguments: str) -> str:
    """Return the shell command that runs a management command on the local portal in this folder."""
    manage = COMMAND
    if not IS_INSTALLED:
        manage = shlex.join([sys.executable, str(ROOT / "manage.py")])
    return command_for_folder(data_dir, f"{manage} {arguments}")
