"""Install, restart and pause the portal's systemd services."""

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from deploy.checks import program_listening_on
from deploy.server import CURRENT, HOME, PORT, Refusal, has_systemd, run, say

# An administrator's overrides go to /etc/systemd/system, which takes precedence over this folder.
UNITS = Path("/usr/local/lib/systemd/system")
SOCKET = "portal-web.socket"
WEB = "portal-web"
# This second web server answers requests while the main one restarts.
INTERIM = "portal-web-interim"
# These services act without a request: they send emails and close ballots.
WORK = "portal-worker", "portal-beat"
# While this file exists, none of the portal's units starts, even after a reboot.
PAUSED = HOME / "paused"


def manual_start_commands() -> str:
    """Return the commands that start the portal's processes without systemd, one per line."""
    return "\n".join(f"  portal run {process}" for process in ("web", "worker", "beat"))


def copy_atomically(source: str, target: str) -> None:
    """Copy a file under a temporary name and rename it, so that the target is never partly written."""
    temporary = shutil.copy(source, f"{target}.new")
    Path(temporary).rename(target)


def copy_units() -> None:
    shutil.copytree(CURRENT / "deploy/systemd", UNITS, dirs_exist_ok=True, copy_function=copy_atomically)
    copy_atomically(str(UNITS / "portal-web.service"), str(UNITS / f"{INTERIM}.service"))
    run("systemctl", "daemon-reload")


def install_units() -> None:
    copy_units()
    run("systemctl", "enable", "--now", SOCKET, WEB, *WORK, "portal-backup.timer")


def restart(check_web: Callable[[], None] = lambda: None) -> None:
    """Restart the portal's services with the current release and environment file, even after `stop_services`.

    No request is lost: systemd owns the listening socket, and an interim web server answers on it while the main one
    restarts. `check_web` is called once the main one is back, and may raise to abort. The worker and beat restart last,
    so a release that fails earlier has sent no email and closed no ballot.

    Without systemd, only print the commands that the administrator must run.
    """
    # This fails, and names the variable, if the environment file has an invalid value.
    run(CURRENT / "deploy/portal", "check")
    PAUSED.unlink(missing_ok=True)
    if not has_systemd():
        say(f"Start these processes again:\n{manual_start_commands()}")
        return
    copy_units()
    run("systemctl", "start", SOCKET)
    web_is_active = subprocess.run(["systemctl", "--quiet", "is-active", WEB]).returncode == 0
    if web_is_active:
        run("systemctl", "restart", INTERIM)
    run("systemctl", "restart", WEB)
    check_web()
    run("systemctl", "stop", INTERIM)
    run("nginx", "-t")
    run("systemctl", "reload", "nginx")
    run("systemctl", "restart", *WORK)


def stop_services() -> None:
    """Stop the services until the next `restart`. In the meantime nginx shows a maintenance page.

    Without systemd the administrator must stop them, so raise Refusal if the web server is still running.
    """
    if not has_systemd() and program_listening_on(PORT):
        raise Refusal("The portal must not run meanwhile: stop web, worker and beat, then run this again.")
    PAUSED.touch()
    if has_systemd():
        run("systemctl", "stop", SOCKET, INTERIM, WEB, *WORK)
