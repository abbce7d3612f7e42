"""Reading APT's configuration. The installer imports this module, so it may use only the standard library."""

import subprocess


def periodic_setting(name: str) -> str:
    """Return a setting of APT's daily job. It is "0" for never, and "" if nobody has set it."""
    command = ["apt-config", "dump", "--format", "%v", f"APT::Periodic::{name}"]
    return subprocess.run(command, capture_output=True, text=True).stdout
