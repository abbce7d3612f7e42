"""The health check of Debian's automatic updates."""

import time
from datetime import timedelta
from pathlib import Path

from cluster_portal.base.apt import periodic_setting
from cluster_portal.operations.checks.finding import Finding, ok_finding, warning_finding

INSTALLERS_FILE = Path("/etc/cluster-portal.env")
UPDATER = Path("/usr/bin/unattended-upgrade")
LAST_SUCCESS = Path("/var/lib/apt/periodic/upgrade-stamp")
RESTART_DUE = Path("/run/reboot-required")
LONGEST_GAP = timedelta(days=14)
NEEDS_RESTART = warning_finding("an update takes effect only after a restart", "run “reboot” in a quiet hour")


def security_updates() -> Finding:
    """Check that a server that the installer has set up gets Debian's updates, and needs no restart for them."""
    if not INSTALLERS_FILE.exists():
        return ok_finding("not checked, because the installer has not set this machine up")
    if not UPDATER.exists() or periodic_setting("Unattended-Upgrade") in ("", "0"):
        remedy = "run “apt-get install unattended-upgrades” and “dpkg-reconfigure unattended-upgrades”"
        return warning_finding("Debian’s automatic updates are off", remedy)
    if periodic_setting("Enable") == "0" or periodic_setting("Update-Package-Lists") in ("", "0"):
        remedy = "set APT::Periodic::Enable and APT::Periodic::Update-Package-Lists to 1 in /etc/apt/apt.conf.d"
        return warning_finding("Debian’s automatic updates are off, because APT does not look for any", remedy)
    # Until the first success, the gap counts from the installation of the package.
    latest = max(file.stat().st_ctime for file in (UPDATER, LAST_SUCCESS) if file.exists())
    gap = timedelta(seconds=time.time() - latest)
    if gap > LONGEST_GAP:
        remedy = "look for the cause with “unattended-upgrade --verbose” and “systemctl status apt-daily-upgrade.timer”"
        return warning_finding(f"Debian’s automatic updates have not succeeded for {gap.days} days", remedy)
    if RESTART_DUE.exists():
        return NEEDS_RESTART
    return ok_finding("Debian installs them automatically")
