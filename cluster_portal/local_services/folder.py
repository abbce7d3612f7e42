"""The local data folder: its location, its lock, and the state that is saved between runs."""

import fcntl
import json
import os
from pathlib import Path
from typing import Any, TextIO

from cluster_portal.base.folders import COMMAND, DATA_DIR, command_for_folder
from cluster_portal.base.folders import ROOT as ROOT


class LocalServiceError(SystemExit):
    """A failure with a short message for the user.

    It subclasses SystemExit, so that any caller, including manage.py, exits without a traceback.
    """


def default_data_dir() -> Path:
    return Path(os.environ.get("DATA_DIR") or DATA_DIR).absolute()


def reset_command(data_dir: Path) -> str:
    """Return the shell command that empties this folder, and no other."""
    return command_for_folder(data_dir, f"{COMMAND} reset")


def read_state(data_dir: Path) -> dict[str, Any]:
    """Return the state saved by earlier runs, or an empty dict if it cannot be read.

    The state contains the broker's port and password, the secret key, the environment variables, and whether the
    folder holds a trial.
    """
    try:
        return json.loads((data_dir / "state.json").read_text())
    except FileNotFoundError, PermissionError, ValueError:
        return {}


def update_state(data_dir: Path, **changes: Any) -> None:
    """Update the given keys in `state.json`, where the local portal saves its secrets and settings between runs.

    The file is replaced atomically, and only its owner can read it.
    """
    new = data_dir / "state.json.new"
    new.touch(0o600)
    new.write_text(json.dumps(read_state(data_dir) | changes))
    new.replace(data_dir / "state.json")


def lock(data_dir: Path) -> TextIO:
    """Lock the data folder and return the lock file. Closing the file releases the lock.

    Raise LocalServiceError if the folder is already locked or is not writable.
    """
    try:
        data_dir.mkdir(0o700, parents=True, exist_ok=True)
        file = (data_dir / "lock").open("a+")
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise LocalServiceError(
            f"The portal already runs on the data in {data_dir} (process {(data_dir / 'lock').read_text()}): "
            "stop that one first, or set DATA_DIR to another folder."
        ) from None
    except OSError as error:
        raise LocalServiceError(
            f"The folder {data_dir} cannot be written ({error.strerror}): set DATA_DIR to another folder."
        ) from None
    file.truncate(0)
    file.write(str(os.getpid()))
    file.flush()
    return file


def log_ins_file(data_dir: Path) -> Path:
    """Return the path of the file that says how to log in, which every start writes and prints."""
    return data_dir / "log-ins.txt"
