"""Install Debian's packages, and have Debian keep them up to date."""

import os
import subprocess
from pathlib import Path

from cluster_portal.base.apt import periodic_setting
from deploy.server import HOME, Refusal, run, say

APT_FILE = Path("/etc/apt/apt.conf.d/20auto-upgrades")
DAILY_UPDATES = 'APT::Periodic::Update-Package-Lists "1";\nAPT::Periodic::Unattended-Upgrade "1";\n'
# Purging the package leaves no trace in APT, so this file keeps an upgrade from bringing the updates back.
UPDATES_DECIDED = HOME / "updates-decided"


def install_missing_packages(*names: str) -> None:
    states = subprocess.run(
        ["dpkg-query", "--show", "--showformat=${db:Status-Status}\n", *names], capture_output=True, text=True
    )
    if states.stdout.split().count("installed") < len(names):
        say("Installing Debian’s packages …")
        quietly = {"env": {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}, "stdin": subprocess.DEVNULL}
        run("apt-get", "update", "--quiet", **quietly)
        # An automatic update may be holding the lock.
        options = ["--quiet", "--yes", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300"]
        run("apt-get", "install", *options, *names, **quietly)


def turn_on_security_updates() -> None:
    """Turn on Debian's automatic updates, once for each server, unless somebody has already turned them on or off.

    A failure is only reported, because it must not hold back an upgrade of the portal.
    """
    if not UPDATES_DECIDED.exists() and not periodic_setting("Unattended-Upgrade"):
        say("Turning on Debian’s automatic security updates …")
        try:
            install_missing_packages("unattended-upgrades")
        except Refusal as failure:
            say(f"{failure}\nThe automatic updates are still off. “portal doctor” says how to turn them on.")
            return
        # The package turns itself on, unless the host's image has answered its question with “no”.
        if not periodic_setting("Unattended-Upgrade"):
            with APT_FILE.open("a") as file:
                file.write(DAILY_UPDATES)
    UPDATES_DECIDED.touch()
