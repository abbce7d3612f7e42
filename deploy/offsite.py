"""Root's part of `portal offsite setup` and `portal offsite restore`."""

import json
import os
import pwd
import shlex
import subprocess
import sys
from pathlib import Path

from deploy import debian, processes
from deploy.server import ENVIRONMENT_FILE, Refusal, installation_lock, say

# The management command `offsite` uses the same file and variable, and sends these names.
SETTINGS_FILE = Path("/etc/cluster-portal.offsite")
KEYS_PIPE = "PORTAL_KEYS_PIPE"
KEY_NAMES = ("SECRET_KEY", "SECRET_KEY_FALLBACKS", "ENCRYPTION_KEYS")


def supervise_command() -> None:
    """Prepare the server and run this command again as a child, which becomes `portal-owner`. Then exit as it did.

    Once the child has restored a copy, it sends the keys that this server must take through a pipe.
    """
    os.umask(0o022)
    with installation_lock():
        if processes.PAUSED.exists():
            raise Refusal("The portal pauses in an upgrade: repeat that, or “portal rollback”.")
        debian.install_missing_packages("age")
        SETTINGS_FILE.touch(0o600)
        os.chown(SETTINGS_FILE, pwd.getpwnam("portal-owner").pw_uid, 0)
        reading, writing = os.pipe()
        with subprocess.Popen(sys.orig_argv, pass_fds=[writing], env={**os.environ, KEYS_PIPE: str(writing)}) as child:
            os.close(writing)
            with open(reading) as pipe:
                message = pipe.read()
        if message:
            write_keys(ENVIRONMENT_FILE.resolve(), json.loads(message))
            say(f"The secret keys are in {ENVIRONMENT_FILE}. Restarting the portal …")
            processes.restart()
    sys.exit(child.returncode)


def write_keys(file: Path, keys: dict[str, str]) -> None:
    """Atomically set the variables of KEY_NAMES in an environment file. Its owner, mode and other lines stay."""
    # A line break would let an archive set any variable.
    if not all(keys[name].isprintable() for name in KEY_NAMES):
        raise Refusal(f"The copy’s secret keys have a character that cannot be written to {file}.")
    lines = [line for line in file.read_text().splitlines() if line.strip().partition("=")[0] not in KEY_NAMES]
    lines += [f"{name}={shlex.quote(keys[name])}" for name in KEY_NAMES]
    old = file.stat()
    temporary = file.with_suffix(".new")
    try:
        temporary.touch(0o600)
        with temporary.open("w") as new:
            new.writelines(f"{line}\n" for line in lines)
            new.flush()
            os.fsync(new.fileno())
        os.chown(temporary, old.st_uid, old.st_gid)
        temporary.chmod(old.st_mode)
        temporary.rename(file)
    finally:
        temporary.unlink(missing_ok=True)
