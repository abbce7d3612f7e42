"""A disposable server to install the portal on: a systemd container on an in-memory overlay of this machine.

It has a private network, so that PostgreSQL, Redis and nginx find their ports free and nothing reaches the outside.
"""

import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# These folders are empty in the container, so that the host's services are neither started nor found there.
EMPTY = (
    "/etc/systemd/system",
    "/etc/postgresql",
    "/var/lib/postgresql",
    "/var/lib/redis:mode=0777",
    "/etc/nginx/sites-enabled",
)


def lacking() -> str:
    """Return the reason why no container can be started on this machine, or "" if one can."""
    if os.geteuid():
        return "only root can start a server in a container"
    programs = ("systemd-nspawn", "nsenter", "nginx", "redis-server", "pg_createcluster", "unattended-upgrade")
    missing = [name for name in programs if not shutil.which(name, path=PATH)]
    if missing:
        return f"not installed: {', '.join(missing)} (CI=1 make packages)"
    if not (python := shutil.which("python3.15", path=PATH)) or Path(python).resolve().is_relative_to("/root"):
        return "version 2.0.0 needs /usr/local/bin/python3.15, installed outside the home folders"
    return ""


class Machine:
    """A running container. `init` is the process id of its init process."""

    def __init__(self, init: int) -> None:
        self.init = init

    def start(self, *command: str) -> subprocess.Popen[str]:
        """Start a command in the container as root."""
        inside = [
            "nsenter",
            f"--target={self.init}",
            "--all",
            "env",
            "-i",
            f"PATH={PATH}",
            "HOME=/root",
            "LANG=C.UTF-8",
        ]
        return subprocess.Popen(
            [*inside, *command], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )

    def call_in_network[T](self, function: Callable[[], T]) -> T:
        """Call a function of this process in the container's network. The threads that it starts stay there."""
        with open(f"/proc/{self.init}/ns/net") as network, ThreadPoolExecutor(1) as thread:
            thread.submit(os.setns, network, os.CLONE_NEWNET).result()
            return thread.submit(function).result()

    def log(self) -> str:
        """Return the last lines that the portal's services logged."""
        return self.start("journalctl", "--no-pager", "--lines=60", "--unit=portal-*").communicate()[0]

    def run(self, *command: str, status: int = 0, typed: str = "") -> str:
        """Run a command, assert that it exits with `status`, and return its output."""
        process = self.start(*command)
        said, _nothing = process.communicate(typed)
        assert process.returncode == status, said + self.log()
        return said


@contextmanager
def machine(folders: dict[Path, str]) -> Iterator[Machine]:
    """Boot a container with `folders` (host path: container path) mounted read-only, and yield it."""
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notices:
        notices.settimeout(120)
        notices.bind(f"{folder}/notices")
        command = [
            # systemd-nspawn refuses to use / itself, so it gets a bind mount. A private mount namespace keeps other
            # processes from seeing the mount or deleting through it.
            "unshare",
            "--mount",
            "sh",
            "-c",
            'mount --bind / /mnt && exec "$@"',
            "sh",
            "setpriv",
            "--pdeathsig",
            "KILL",  # The container dies with the test process.
            "systemd-nspawn",
            "--directory=/mnt",
            "--volatile=overlay",
            "--boot",
            "--notify-ready=yes",
            "--private-network",
            "--register=no",
            "--keep-unit",
            "--resolv-conf=off",
            "--link-journal=no",
            "--machine=portal-server",
            *(f"--tmpfs={place}" for place in EMPTY),
            *(f"--bind-ro={seen}:{place}" for seen, place in folders.items()),
        ]
        with Path(folder, "log").open("w+") as log:
            container = subprocess.Popen(
                command,
                env={**os.environ, "NOTIFY_SOCKET": f"{folder}/notices"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
            init = 0
            notice = ""
            try:
                while not init or "READY=1" not in notice.splitlines():
                    notice = notices.recv(4096).decode()
                    if leader := re.search(r"X_NSPAWN_LEADER_PID=(\d+)", notice):
                        init = int(leader[1])
                notices.close()  # systemd-nspawn keeps sending notifications and would block if nobody read them.
                yield Machine(init)
            finally:
                if init:
                    os.kill(init, signal.SIGKILL)
                else:
                    container.kill()
                container.wait()
