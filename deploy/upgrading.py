"""The commands `portal upgrade`, `portal rollback` and `portal reload`.

Each can be interrupted at any point and run again. Until then, the portal either runs code that works with the current
database schema, or is paused.
"""

import http.client
import json
import os
import subprocess
from argparse import ArgumentParser
from functools import partial
from pathlib import Path
from typing import NamedTuple

from deploy import debian, processes, releases
from deploy.server import CURRENT, HOME, PORT, Refusal, installation_lock, must_be_root, run, say

RELEASE = Path(__file__).resolve().parents[1]
# A rollback plan is a JSON file that names the release to return to. It also names a backup if that release cannot run
# on the migrated database. UNFINISHED is the plan of an upgrade or rollback that is running, was interrupted or has
# failed. After a successful upgrade, the plan moves into the new release's folder under the name BEFORE.
UNFINISHED = HOME / "unfinished.json"
BEFORE = "before.json"
# `migrate --while-serving` exits with this status if the old code cannot run on the migrated database.
MUST_PAUSE = 3


class RollbackPlan(NamedTuple):
    """The release to return to, and the path of the backup that it needs, or "" if it needs none."""

    release: Path
    backup: str


def main(command: str, words: list[str]) -> None:
    """Parse the options of `upgrade`, `rollback` or `reload`, and run that command under the installation lock."""
    parser = ArgumentParser(f"portal {command}")
    if command == "upgrade":
        parser.add_argument("version", help="“main” for the newest version, or another git branch or commit")
        parser.add_argument("--anyway", action="store_true", help="although “portal doctor” finds a fault")
    if command != "reload":
        parser.add_argument("--yes", action="store_true", help="restore the backup where it takes that to go back")
    if command == "rollback":
        parser.add_argument(
            "--identity", default="", metavar="FILE", help="the key of a backup that `age` has encrypted"
        )
    options = parser.parse_args(words)
    must_be_root(f"portal {command}")
    os.umask(0o022)
    with installation_lock():
        match command:
            case "upgrade":
                upgrade(**vars(options))
            case "rollback":
                rollback(**vars(options))
            case "reload" if processes.PAUSED.exists():
                raise Refusal("The portal pauses in an upgrade: repeat that, or “portal rollback”.")
            case "reload":
                processes.restart()


def upgrade(version: str, anyway: bool, yes: bool) -> None:
    """Back up the portal, migrate it and switch it to the release of a git tag, branch or commit.

    On failure, go back to the old release if possible, and raise Refusal saying what state the portal is in. `anyway`
    skips the health check. `yes` allows a failed upgrade to restore its backup without asking.
    """
    is_repeated = UNFINISHED.exists()
    if is_repeated:
        old = _read_rollback_plan(UNFINISHED).release
    else:
        old = CURRENT.resolve()
    commit = releases.fetch_and_resolve_commit(version)
    if releases.is_older(commit, old):
        raise Refusal(f"{version} is older than {old.name}, which serves: “portal rollback” goes back.")
    if not anyway and not is_repeated:
        check_health()
    new = releases.make_release(commit)
    if new == old:
        if is_repeated:
            raise Refusal(f"An upgrade from {old.name} has not ended: “portal rollback” goes back to it.")
        say(f"{old.name} serves already.")
        return
    if new != RELEASE:
        # The new release's own code continues the upgrade, because it may need steps that this code does not know.
        arguments = ["portal", "upgrade", "--anyway"]
        if yes:
            arguments.append("--yes")
        os.execv(new / "deploy/portal", [*arguments, commit])
    debian.turn_on_security_updates()
    # The new static files are added next to those of the old release, which is still serving.
    run(new / "deploy/portal", "collectstatic", "--no-input", "--verbosity", "0")
    if not is_repeated:
        _write_rollback_plan(old)
    elif not processes.PAUSED.exists():
        # The interrupted upgrade may have served requests already. Restoring the backup would lose that data.
        yes = False
    backup = make_backup(old, new)
    try:
        _migrate_and_activate_release(new)
    except (Refusal, OSError) as failure:
        say(str(failure))
        needed = _read_rollback_plan(UNFINISHED).backup
        if needed and (not yes or is_encrypted(needed)):
            processes.stop_services()
            releases.make_current(old)
            raise Refusal(
                f"{new.name} does not serve, and its tables may be half made: the portal pauses. To restore {backup}"
                f" and let {old.name} serve again: {rollback_command(backup)}"
            ) from None
        restore_options = []
        if not is_repeated:
            # No worker has run since the backup, so the restored portal does not have to wait for `portal resume`.
            restore_options.append("--stood-still")
        _revert_to_release(old, needed, *restore_options)
        raise Refusal(f"{new.name} does not serve; {old.name} does. The backup from before is {backup}.") from None
    releases.delete_other_releases(new, old)
    UNFINISHED.rename(new / BEFORE)
    say(f"{new.name} serves.")


def check_health() -> None:
    """Raise Refusal if `portal doctor` reports a fault. Warnings are ignored."""
    doctor = subprocess.run([CURRENT / "deploy/portal", "doctor"], stdout=subprocess.PIPE, text=True)
    if doctor.returncode not in (0, 1):
        faults = "\n".join(line for line in doctor.stdout.splitlines() if line.startswith("fault"))
        raise Refusal(f"{faults}\nThe portal has a fault: fix it first, or add --anyway. Nothing was changed.")


def make_backup(old: Path, new: Path) -> str:
    """Make the backup that precedes an upgrade from the `old` release folder to the `new` one, and return its path.

    If the old code cannot run on the migrated database, the portal is stopped first, so that the backup misses nothing.
    It then stays stopped, and a repeated upgrade reuses that backup.
    """
    backup = _read_rollback_plan(UNFINISHED).backup
    if backup:
        # An interrupted upgrade made this backup before it changed anything.
        return backup
    dry_run = subprocess.run([new / "deploy/portal", "migrate", "--while-serving", "--plan"], capture_output=True)
    must_pause = dry_run.returncode == MUST_PAUSE or processes.PAUSED.exists()
    if must_pause:
        say("This version changes tables that the present one works with: the portal pauses.")
        processes.stop_services()
    say("Making a backup …")
    try:
        last_line = run(old / "deploy/portal", "backup").splitlines()[-1]
        backup = last_line.partition(": ")[0]
    except Refusal:
        if must_pause:
            processes.restart()
        # The plan is still needed if an interrupted upgrade has already switched to the new release.
        if CURRENT.resolve() == old:
            UNFINISHED.unlink()
        raise
    if must_pause:
        _write_rollback_plan(old, backup)
    return backup


def _migrate_and_activate_release(release: Path) -> None:
    """Migrate the database, activate the release and restart the services. Raise Refusal if a step fails."""
    say("Preparing the database …")
    # A migration that waits for a table lock blocks all other queries on that table, so it must give up quickly.
    environment = {**os.environ, "PGOPTIONS": "-c lock_timeout=5s"}
    options = []
    if not processes.PAUSED.exists():
        options.append("--while-serving")
    run(release / "deploy/portal", "migrate", *options, "--verbosity", "0", env=environment)
    say("Changing over …")
    releases.make_current(release)
    processes.restart(partial(smoke_test, release))


def smoke_test(release: Path) -> None:
    """Raise Refusal unless the web server answers and reports that it runs this release."""
    connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=30)
    try:
        connection.request("GET", "/healthz/full")
        answer = json.loads(connection.getresponse().read())
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Refusal(f"The portal does not answer: {error}.") from None
    if answer["release"] != release.name:
        raise Refusal(f"The portal answers as {answer['release']}.")


def rollback(yes: bool, identity: str) -> None:
    """Return to the release that was active before the last upgrade, even if that upgrade did not finish.

    If that release cannot run on the migrated database, the backup from before the upgrade is restored and newer data
    is lost. Raise Refusal in that case unless `yes` is true. `identity` is the path of the private key for an encrypted
    backup, or "".
    """
    current = CURRENT.resolve()
    is_repeated = UNFINISHED.exists()
    plan_file = UNFINISHED if is_repeated else current / BEFORE
    if not plan_file.exists() or not _read_rollback_plan(plan_file).release.exists():
        raise Refusal(f"There is no release to go back to from {current.name}.")
    release, backup = _read_rollback_plan(plan_file)
    if backup and (not yes or (is_encrypted(backup) and not identity)):
        raise Refusal(
            f"{release.name} does not work on the tables as they are now. “{rollback_command(backup)}” restores"
            f" {backup}: what has come to the portal since then is lost."
        )
    # Releases up to 2.0.0 use a Python that may have been replaced since. A failure must come before anything stops.
    try:
        if not releases.has_working_virtualenv(release):
            releases.link_virtualenv(release)
    except Refusal as failure:
        raise Refusal(f"{failure}\nThe packages of {release.name} cannot be installed. Nothing was changed.") from None
    restore_options = []
    if identity:
        restore_options = ["--identity", identity]
    try:
        _revert_to_release(release, backup, *restore_options)
    except Refusal:
        if CURRENT.resolve() == current and not is_repeated:
            # The backup could not be restored, so nothing has changed and the current release can continue.
            if processes.PAUSED.exists():
                processes.restart()
            UNFINISHED.unlink()
        raise
    message = f"{release.name} serves."
    if backup:
        message += " It emails nobody and closes no ballot until “portal resume”."
    say(message)


def _revert_to_release(release: Path, backup: str, *options: str) -> None:
    """Make an earlier release the current one, and restart the services.

    If `backup` is a path, first stop the portal and restore that backup, passing `options` to `portal restore`.
    """
    _write_rollback_plan(release, backup)
    if backup:
        processes.stop_services()
        say(f"Restoring {backup} …")
        say(run(release / "deploy/portal", "restore", backup, "--replace", *options))
    releases.make_current(release)
    processes.restart()
    UNFINISHED.unlink()


def _write_rollback_plan(release: Path, backup: str = "") -> None:
    """Save which release to return to, and which backup it needs, in case the upgrade or rollback is cut short."""
    temporary = UNFINISHED.with_suffix(".new")
    temporary.write_text(json.dumps({"release": release.name, "backup": backup}))
    temporary.rename(UNFINISHED)


def _read_rollback_plan(file: Path) -> RollbackPlan:
    """Read from a JSON file which release a rollback returns to, and which backup it must restore, if any."""
    plan = json.loads(file.read_text())
    return RollbackPlan(release=releases.RELEASES / plan["release"], backup=plan["backup"])


def is_encrypted(backup: str) -> bool:
    return backup.endswith(".age")


def rollback_command(backup: str) -> str:
    """Return the `portal rollback` command line that restores this backup, for use in messages."""
    if is_encrypted(backup):
        return "portal rollback --yes --identity FILE"
    return "portal rollback --yes"
