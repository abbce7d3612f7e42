"""The local PostgreSQL server. It listens only on a Unix socket that other users cannot open."""

import fcntl
import hashlib
import os
import pwd
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import IO

from cluster_portal.local_services.folder import LocalServiceError, reset_command
from cluster_portal.local_services.processes import Child
from cluster_portal.local_services.programs import find_server_binary

# This is the name of both the database and the role that owns it.
DATABASE = "cluster_portal"
# After a portal was killed, its server may take this long to shut down.
STOPPING_SECONDS = 10
# The portal connects as this role, which `migrate` creates.
RUNTIME_ROLE = "portal"


def database_url(data_dir: Path, role: str = DATABASE) -> str:
    """Return the URL of the database in this data folder, whether or not its server is running."""
    return f"postgres://{role}@/{DATABASE}?host={socket_dir(data_dir)}"


def socket_dir(data_dir: Path) -> Path:
    """Return the folder for the Unix socket of the PostgreSQL server whose data is in `data_dir`.

    The folder is in /tmp, because a socket path is limited to 108 bytes.
    """
    name = hashlib.sha256(os.fsencode(data_dir.resolve())).hexdigest()[:12]
    return Path(f"/tmp/{DATABASE.replace('_', '-')}-{os.geteuid()}-{name}")


def start_postgres(data_dir: Path, logs: Path, *, durable: bool) -> Child:
    """Start a local PostgreSQL server and return its process. Its database is created first if necessary.

    Poll `is_ready` before connecting. `durable=False` turns off syncing to disk, which is faster but can lose data.
    """
    postgres = str(find_server_binary("postgres"))
    folder = data_dir / "postgres"
    sockets = socket_dir(data_dir)
    owner = None
    if os.geteuid() == 0:
        # PostgreSQL refuses to run as root. It runs as the owner of its existing data, or else as `nobody`.
        if folder.exists():
            owner = (folder.stat().st_uid, folder.stat().st_gid)
        else:
            nobody = pwd.getpwnam("nobody")
            owner = (nobody.pw_uid, nobody.pw_gid)
    env = {**os.environ, "LC_ALL": "C.UTF-8", "LANG": "C.UTF-8", "LANGUAGE": ""}
    run = partial(Child, logs=logs, env=env, cwd=data_dir, owner=owner)
    if folder.exists():
        _check_data_major_version(folder, postgres)
    else:
        make_database(folder, postgres, owner, run)
    shutil.rmtree(sockets, ignore_errors=True)
    try:
        sockets.mkdir(0o700)
    except FileExistsError:
        raise LocalServiceError(f"{sockets} belongs to another user: remove it, or set DATABASE_URL.") from None
    options = {
        "listen_addresses": "",
        "unix_socket_directories": sockets,
        "max_connections": 100,
        # Failed statements are not logged, because they can contain the secret links from emails.
        "log_min_error_statement": "panic",
    }
    if not durable:
        options |= {"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off"}
        # A table lock interrupts autovacuum only after this time, and the tests' rollbacks keep autovacuum busy.
        options["deadlock_timeout"] = "100ms"
    command = [postgres, "-D", str(folder), *(f"--{name}={value}" for name, value in options.items())]
    # All processes of the server inherit this lock. If an earlier portal was killed, its server may still be writing,
    # so wait until the lock is free.
    with (data_dir / "postgres.lock").open("w") as lock:
        wait_for_lock(lock, folder)
        # The PID in a stale file may have been reused, and PostgreSQL would mistake that process for a running server.
        (folder / "postmaster.pid").unlink(missing_ok=True)
        return run("postgres", command, stop_with=signal.SIGINT, orphan=signal.SIGINT, pass_fds=[lock.fileno()])


def wait_for_lock(lock: IO[str], folder: Path) -> None:
    """Lock the open file `lock`, waiting for an earlier PostgreSQL server on the data in `folder` to release it.

    Raise LocalServiceError if it is not free within `STOPPING_SECONDS`.
    """
    deadline = time.monotonic() + STOPPING_SECONDS
    while True:
        try:
            return fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() > deadline:
                raise LocalServiceError(f"A PostgreSQL server still runs on {folder}: stop it first.") from None
            time.sleep(0.05)


def make_database(folder: Path, postgres: str, owner: tuple[int, int] | None, run: Callable[..., Child]) -> None:
    """Run initdb and create the portal's database in `folder`.

    `postgres` is the path of the server program. `owner` is the user ID and group ID that get the folder, and `run`
    starts a child process. The work is done under a temporary name, so an interruption leaves no incomplete data
    folder.
    """
    temporary = folder.with_name("postgres.new")
    shutil.rmtree(temporary, ignore_errors=True)
    temporary.mkdir(0o700)
    if owner:
        os.chown(temporary, *owner)
    program = str(Path(postgres).with_name("initdb"))
    initdb = [program, "-D", str(temporary), "-U", DATABASE, "--auth=trust", "--no-sync"]
    run("initdb", [*initdb, "--locale=C.UTF-8", "--encoding=UTF8", "--no-instructions"]).wait_for_success(seconds=120)
    single = [postgres, "--single", "-D", str(temporary), "postgres"]
    run("createdb", single, stdin=f"CREATE DATABASE {DATABASE};\n").wait_for_success(seconds=120)
    temporary.rename(folder)


def _check_data_major_version(folder: Path, postgres: str) -> None:
    """Raise LocalServiceError if the data in `folder` is for another major version than the program `postgres`."""
    version = folder / "PG_VERSION"
    made_by = "another program"
    if version.exists():
        made_by = f"PostgreSQL {version.read_text().strip()}"
    installed = subprocess.check_output([postgres, "--version"], text=True).split()[-1].split(".")[0]
    if made_by != f"PostgreSQL {installed}":
        raise LocalServiceError(
            f"The data in {folder} is of {made_by}, and PostgreSQL {installed} is installed: "
            f"keep it and set DATA_DIR to another folder, or empty it with “{reset_command(folder.parent)}”."
        )


def is_ready(data_dir: Path) -> bool:
    """Return whether the server accepts connections. Like pg_ctl, this reads line 8 of the server's PID file."""
    try:
        return (data_dir / "postgres/postmaster.pid").read_text().split("\n")[7].strip() == "ready"
    except FileNotFoundError, IndexError:
        return False
