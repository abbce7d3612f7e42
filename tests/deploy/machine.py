"""A server of our own to install the portal on: systemd in a container, on this machine's files with all changes in
memory.

Its network is its own as well, so that PostgreSQL, Redis and nginx find their ports free, and nothing reaches the
outside.
"""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# What this machine runs itself is neither started there nor found by the installation.
EMPTY = (
    "/etc/systemd/system",
    "/etc/postgresql",
    "/var/lib/postgresql",
    "/var/lib/redis:mode=0777",
    "/etc/nginx/sites-enabled",
)


def lacking() -> str:
    """Why there can be no such server here; empty where there can."""
    if os.geteuid():
        return "only root can start a server in a container"
    programs = ("systemd-nspawn", "nsenter", "nginx", "redis-server", "pg_createcluster")
    missing = [name for name in programs if not shutil.which(name, path=PATH)]
    if missing:
        return f"not installed: {', '.join(missing)} (CI=1 make packages)"
    debians = subprocess.run(
        ["/usr/bin/python3", "-c", "import sys; print(*sys.version_info[:2])"], capture_output=True
    )
    same = debians.stdout.decode().split() == [str(part) for part in sys.version_info[:2]]
    return "" if same else "the tests’ packages are for another Python than Debian’s"


class Machine:
    """The server while it runs; `init` is its first process."""

    def __init__(self, init: int) -> None:
        self.init = init

    def start(self, *command: str) -> subprocess.Popen[str]:
        """Begins a command on the server, as root."""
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

    def log(self) -> str:
        """The last that the portal's processes have logged."""
        return self.start("journalctl", "--no-pager", "--lines=60", "--unit=portal-*").communicate()[0]

    def run(self, *command: str, status: int = 0) -> str:
        """What a command says that ends with this status."""
        process = self.start(*command)
        said, _nothing = process.communicate()
        assert process.returncode == status, said + self.log()
        return said


@contextmanager
def machine(folders: dict[Path, str]) -> Iterator[Machine]:
    """A booted server that sees the folders at the given places."""
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notices:
        notices.settimeout(120)
        notices.bind(f"{folder}/notices")
        command = [
            # It refuses / itself; what is mounted in a namespace of its own nobody else sees, nor deletes.
            "unshare",
            "--mount",
            "sh",
            "-c",
            'mount --bind / /mnt && exec "$@"',
            "sh",
            "setpriv",
            "--pdeathsig",
            "KILL",  # not left behind by tests that are killed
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
            init, notice = 0, ""
            try:
                while not init or "READY=1" not in notice.splitlines():
                    notice = notices.recv(4096).decode()
                    if leader := re.search(r"X_NSPAWN_LEADER_PID=(\d+)", notice):
                        init = int(leader[1])
                notices.close()  # it goes on telling, and would wait for us to listen
                yield Machine(init)
            finally:
                if init:
                    os.kill(init, signal.SIGKILL)
                else:
                    container.kill()
                container.wait()
