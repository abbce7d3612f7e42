"""Helpers that run the supervisor as a subprocess and find the processes that it leaves behind."""

import os
import subprocess
import sys
import time
from pathlib import Path

from cluster_portal.local_services.folder import ROOT
from tests import is_configuration

TIMEOUT = 120  # This is the time-out in seconds for anything without a limit of its own. It allows for a busy machine.


def environment(data_dir: Path, **more: str) -> dict[str, str]:
    """Return an environment as on a fresh machine, with only the data folder and `more` configured."""
    kept = {name: value for name, value in os.environ.items() if not is_configuration(name)}
    return {**kept, "DATA_DIR": str(data_dir), **more}


def processes(data_dir: Path) -> list[str]:
    """Return the commands of processes that use `data_dir`, as their working folder or as DATA_DIR."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            folder = os.readlink(process / "cwd")
            variables = (process / "environ").read_bytes().split(b"\0")
            if folder.startswith(str(data_dir)) or os.fsencode(f"DATA_DIR={data_dir}") in variables:
                found.append((process / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace"))
        except OSError:
            continue  # The process has ended or belongs to another user.
    return [command for command in found if command]


def children_of(pid: int) -> list[int]:
    """Return the process IDs of the process's children, oldest first."""
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def left_after(data_dir: Path) -> list[str]:
    """Wait for the processes of `data_dir` to end, and return those that remain."""
    deadline = time.monotonic() + TIMEOUT
    while (left := processes(data_dir)) and time.monotonic() < deadline:
        time.sleep(0.1)
    return left


def supervisor(*arguments: str, **env: str) -> subprocess.Popen[str]:
    """Start Python with `arguments` to run the supervisor as a subprocess."""
    return subprocess.Popen(
        [sys.executable, *arguments],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        process_group=0,
        env=env,
    )


def read_until_ready(process: subprocess.Popen[str]) -> list[str]:
    """Return the lines that the supervisor prints until everything is running."""
    said: list[str] = []
    assert process.stdout is not None
    for line in process.stdout:
        said.append(line.rstrip())
        if line.startswith("Ctrl-C"):
            break
    return said


def refusal(*arguments: str, **env: str) -> str:
    """Run the supervisor, assert that it exits with status 1, and return its output."""
    process = supervisor("-m", "cluster_portal.local_services", *arguments, **env)
    said = process.communicate(timeout=TIMEOUT)[0]
    assert process.returncode == 1
    return said
