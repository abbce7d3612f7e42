"""The programs of PostgreSQL and Valkey, which are downloaded from conda-forge into the user's cache folder."""

import fcntl
import os
import shutil
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

from cluster_portal.local_services.folder import ROOT, LocalServiceError

SPECS = ("postgresql=18.6", "valkey-server=9.1")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute()
SERVERS = CACHE / "cluster-portal" / "-".join(SPECS).replace("=", "-")
PROGRAMS = SERVERS / "bin"
# This link is made last. The programs contain their folder's path, and the link breaks if that folder is moved.
COMPLETE = SERVERS / "complete"
OTHER_WAY = "The portal, but not its tests, can also use the servers that DATABASE_URL and REDIS_URL name."


def find_server_binary(name: str) -> Path:
    """Return the path of a program, after downloading the servers if they are missing."""
    if not COMPLETE.exists():
        try:
            _download_servers()
        except OSError as error:
            reason = f"The folder {SERVERS.parent} cannot be written ({error.strerror})"
            raise LocalServiceError(f"{reason}: set XDG_CACHE_HOME to another folder. {OTHER_WAY}") from None
    return PROGRAMS / name


def _download_servers() -> None:
    if not find_spec("rattler"):
        raise LocalServiceError(f"Run “pip install -r requirements-servers.txt” first. {OTHER_WAY}")
    print(f"Downloading PostgreSQL and Valkey into {SERVERS.parent} (once) …", flush=True)
    SERVERS.parent.mkdir(parents=True, exist_ok=True)
    with (SERVERS.parent / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if COMPLETE.exists():
            return
        shutil.rmtree(SERVERS, ignore_errors=True)
        # rattler starts threads, and the supervisor forks. The subprocess keeps the lock if this process is killed.
        command = [sys.executable, "-P", str(ROOT / "cluster_portal/base/conda.py"), str(SERVERS), *SPECS]
        if subprocess.run(command, pass_fds=[lock.fileno()]).returncode:
            raise LocalServiceError(f"Check the network, and try again. {OTHER_WAY}")
        COMPLETE.symlink_to(PROGRAMS)
