"""The local PostgreSQL: a server on a folder of its own, reached by a socket that only its user can open."""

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

from cluster_portal.base.folders import COMMAND
from cluster_portal.local_services.folder import LocalServiceError
from cluster_portal.local_services.processes import Child, server_program

DATABASE = "cluster_portal"  # and the role that owns it
STOPPING_SECONDS = 10  # that the server of a portal which was killed may take to end
RUNTIME_ROLE = "portal"  # as which the portal itself runs; `migrate` makes it


def database_url(data_dir: Path, role: str = DATABASE) -> str:
    """The URL of the database in this folder, whether its server runs or not."""
    return f"postgres://{role}@/{DATABASE}?host={socket_dir(data_dir)}"


def socket_dir(data_dir: Path) -> Path:
    """PostgreSQL's socket folder for this data, short because a socket's path is limited to 108 bytes."""
    name = hashlib.sha256(os.fsencode(data_dir.resolve())).hexdigest()[:12]
    return Path(f"/tmp/{DATABASE.replace('_', '-')}-{os.geteuid()}-{name}")


def start_postgres(data_dir: Path, logs: Path, *, durable: bool) -> Child:
    """Starts the server, which takes connections once it `is_ready`."""
    postgres, folder, sockets = str(server_program("postgres")), data_dir / "postgres", socket_dir(data_dir)
    owner = None
    if not os.geteuid():  # the server refuses root: it is whoever owns the data
        nobody = pwd.getpwnam("nobody")
        owner = (folder.stat().st_uid, folder.stat().st_gid) if folder.exists() else (nobody.pw_uid, nobody.pw_gid)
    env = {**os.environ, "LC_ALL": "C.UTF-8", "LANG": "C.UTF-8", "LANGUAGE": ""}
    run = partial(Child, logs=logs, env=env, cwd=data_dir, owner=owner)
    if folder.exists():
        refuse_other_major(folder, postgres)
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
        "log_min_error_statement": "panic",  # a statement may hold the links in an email
    }
    if not durable:
        options |= {"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off"}
    command = [postgres, "-D", str(folder), *(f"--{name}={value}" for name, value in options.items())]
    # All processes of the server hold this lock. Those of one whose portal was killed may still be writing: wait for
    # them.
    with (data_dir / "postgres.lock").open("w") as lock:
        wait_for_lock(lock, folder)
        # Its number may by now belong to any process, which PostgreSQL would take for a server.
        (folder / "postmaster.pid").unlink(missing_ok=True)
        return run("postgres", command, stop_with=signal.SIGINT, orphan=signal.SIGINT, pass_fds=[lock.fileno()])


def wait_for_lock(lock: IO[str], folder: Path) -> None:
    """Raises LocalServiceError where another server still has it after `STOPPING_SECONDS`."""
    deadline = time.monotonic() + STOPPING_SECONDS
    while True:
        try:
            return fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() > deadline:
                raise LocalServiceError(f"A PostgreSQL server still runs on {folder}: stop it first.") from None
            time.sleep(0.05)


def make_database(folder: Path, postgres: str, owner: tuple[int, int] | None, run: Callable[..., Child]) -> None:
    """Makes the data in a folder aside, so that a run that is cut short leaves no half of them."""
    aside = folder.with_name("postgres.new")
    shutil.rmtree(aside, ignore_errors=True)
    aside.mkdir(0o700)
    if owner:
        os.chown(aside, *owner)
    initdb = [str(Path(postgres).with_name("initdb")), "-D", str(aside), "-U", DATABASE, "--auth=trust", "--no-sync"]
    run("initdb", [*initdb, "--locale=C.UTF-8", "--encoding=UTF8", "--no-instructions"]).finish(120)
    single = [postgres, "--single", "-D", str(aside), "postgres"]
    run("createdb", single, stdin=f"CREATE DATABASE {DATABASE};\n").finish(120)
    aside.rename(folder)


def refuse_other_major(folder: Path, postgres: str) -> None:
    """Raises LocalServiceError where the data was made by another major version of PostgreSQL."""
    version = folder / "PG_VERSION"
    made_by = f"PostgreSQL {version.read_text().strip()}" if version.exists() else "another program"
    installed = subprocess.check_output([postgres, "--version"], text=True).split()[-1].split(".")[0]
    if made_by != f"PostgreSQL {installed}":
        raise LocalServiceError(
            f"The data in {folder} is of {made_by}, and PostgreSQL {installed} is installed: "
            f"keep it and set DATA_DIR to another folder, or empty it with “{COMMAND} reset”."
        )


def is_ready(data_dir: Path) -> bool:
    """PostgreSQL writes "ready" into line 8 of its pid file once it takes connections (pg_ctl reads it)."""
    try:
        return (data_dir / "postgres/postmaster.pid").read_text().split("\n")[7].strip() == "ready"
    except (FileNotFoundError, IndexError):
        return False
