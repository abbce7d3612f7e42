"""Reading APT's configuration. The installer imports this module, so it may use only the standard library."""

import subprocess


def automatic_updates_interval() -> str:
    """Return APT's setting for the days between automatic updates. It is "0" for never, and "" if nobody has set it."""
    command = ["apt-config", "dump", "--format", "%v", "APT::Periodic::Unattended-Upgrade"]
    return subprocess.run(command, capture_output=True, text=True).stdout
