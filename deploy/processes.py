"""The portal's processes under systemd: bringing their units, replacing them without losing a request, pausing them."""

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from deploy.checks import listener
from deploy.server import CURRENT, HOME, PORT, Refusal, has_systemd, run, say

UNITS = Path("/usr/local/lib/systemd/system")  # an administrator's changes go to /etc/systemd/system, which wins
SOCKET, WEB, INTERIM = "portal-web.socket", "portal-web", "portal-web-interim"
WORK = "portal-worker", "portal-beat"  # what acts by itself
PAUSED = HOME / "paused"  # while it is there no unit starts, not even with the machine


def start_lines() -> str:
    """How to start the processes without systemd."""
    return "\n".join(f"  portal run {process}" for process in ("web", "worker", "beat"))


def copy_whole(source: str, target: str) -> None:
    """Copies a file so that there is never half of it."""
    aside = shutil.copy(source, f"{target}.new")
    Path(aside).rename(target)


def copy_units() -> None:
    """Lets systemd know the units of the current release."""
    shutil.copytree(CURRENT / "deploy/systemd", UNITS, dirs_exist_ok=True, copy_function=copy_whole)
    copy_whole(str(UNITS / "portal-web.service"), str(UNITS / f"{INTERIM}.service"))
    run("systemctl", "daemon-reload")


def install_units() -> None:
    """Starts the processes, now and with the machine."""
    copy_units()
    run("systemctl", "enable", "--now", SOCKET, WEB, *WORK, "portal-backup.timer")


def restart(check_web: Callable[[], None] = lambda: None) -> None:
    """Starts the processes again, with the current release and environment file, after a pause too.

    Requests come by a socket that systemd holds. A second web server on it answers them while the first one is
    replaced. The worker and beat follow last: what fails before has sent no email and closed no ballot.
    """
    run(CURRENT / "deploy/portal", "check")  # it names a wrong variable
    PAUSED.unlink(missing_ok=True)
    if not has_systemd():
        say(f"Start these processes again:\n{start_lines()}")
        return
    copy_units()
    run("systemctl", "start", SOCKET)
    if not subprocess.run(["systemctl", "--quiet", "is-active", WEB]).returncode:
        run("systemctl", "restart", INTERIM)
    run("systemctl", "restart", WEB)
    check_web()
    run("systemctl", "stop", INTERIM)
    run("nginx", "-t")
    run("systemctl", "reload", "nginx")
    run("systemctl", "restart", *WORK)


def pause() -> None:
    """Stops the processes; nginx says meanwhile that the portal comes back. Raises Refusal where nobody can
    stop them.
    """
    if not has_systemd() and listener(PORT):
        raise Refusal("The portal must not run meanwhile: stop web, worker and beat, then run this again.")
    PAUSED.touch()
    if has_systemd():
        run("systemctl", "stop", SOCKET, INTERIM, WEB, *WORK)
