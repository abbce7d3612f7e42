"""`portal upgrade`, `rollback` and `reload`: another release in the place of the one that serves, without losing a
request.

Each can be cut short anywhere and run again. Until then the portal serves with code that works on the tables as they
are, or it pauses.
"""

import http.client
import json
import os
import subprocess
from argparse import ArgumentParser
from functools import partial
from pathlib import Path

from deploy import processes, releases
from deploy.server import CURRENT, HOME, PORT, Refusal, alone, must_be_root, run, say

RELEASE = Path(__file__).resolve().parents[1]
# What it takes to go back: the release and, where its code does not work on the tables as they are now, the backup. An
# upgrade or rollback that is under way, was cut short or has failed has its note here; that of an upgrade which has
# ended well is in the folder of its release.
UNFINISHED = HOME / "unfinished.json"
BEFORE = "before.json"
MUST_PAUSE = 3  # the exit status of `migrate --while-serving`


def main(command: str, words: list[str]) -> None:
    """Does what the command line says. Raises Refusal."""
    parser = ArgumentParser(f"portal {command}")
    if command == "upgrade":
        parser.add_argument("version", help="a tag, a branch or a commit")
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
    with alone():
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
    """Brings the version; raises Refusal where it does not serve in the end, and says what does."""
    is_repeated = UNFINISHED.exists()
    old = noted(UNFINISHED)[0] if is_repeated else CURRENT.resolve()
    commit = releases.commit_of(version)
    if releases.is_older(commit, old):
        raise Refusal(f"{version} is older than {old.name}, which serves: “portal rollback” goes back.")
    if not anyway and not is_repeated:
        diagnose()
    new = releases.make_release(commit)
    if new == old:
        if is_repeated:
            raise Refusal(f"An upgrade from {old.name} has not ended: “portal rollback” goes back to it.")
        say(f"{old.name} serves already.")
        return
    if new != RELEASE:  # a version knows best how it is brought
        os.execv(new / "deploy/portal", ["portal", "upgrade", "--anyway", *["--yes"] * yes, commit])
    run(new / "deploy/portal", "collectstatic", "--no-input", "--verbosity", "0")  # beside those of the old one
    if not is_repeated:
        note(old)
    elif not processes.PAUSED.exists():
        yes = False  # it was cut short as it started to serve: what people have done since then is not in the backup
    backup = make_backup(old, new)
    try:
        change_over(new)
    except (Refusal, OSError) as failure:
        say(str(failure))
        needed = noted(UNFINISHED)[1]
        if needed and (not yes or is_encrypted(needed)):
            processes.pause()
            releases.make_current(old)
            raise Refusal(
                f"{new.name} does not serve, and its tables may be half made: the portal pauses. To restore {backup}"
                f" and let {old.name} serve again: {way_back(backup)}"
            ) from None
        go_back(old, needed, *["--stood-still"] * (not is_repeated))
        raise Refusal(f"{new.name} does not serve; {old.name} does. The backup from before is {backup}.") from None
    releases.remove_others(new, old)
    UNFINISHED.rename(new / BEFORE)
    say(f"{new.name} serves.")


def diagnose() -> None:
    """Raises Refusal where the portal has a fault already."""
    doctor = subprocess.run([CURRENT / "deploy/portal", "doctor"], stdout=subprocess.PIPE, text=True)
    if doctor.returncode not in (0, 1):
        faults = "\n".join(line for line in doctor.stdout.splitlines() if line.startswith("fault"))
        raise Refusal(f"{faults}\nThe portal has a fault: fix it first, or add --anyway. Nothing was changed.")


def make_backup(old: Path, new: Path) -> str:
    """The backup from before the upgrade. Where the old code does not work on the new tables, the portal pauses from
    before it on.
    """
    if backup := noted(UNFINISHED)[1]:  # of an upgrade that was cut short, from before all changes
        return backup
    plan = subprocess.run([new / "deploy/portal", "migrate", "--while-serving", "--plan"], capture_output=True)
    if must_pause := plan.returncode == MUST_PAUSE or processes.PAUSED.exists():
        say("This version changes tables that the present one works with: the portal pauses.")
        processes.pause()
    say("Making a backup …")
    try:
        backup = run(old / "deploy/portal", "backup").splitlines()[-1].partition(": ")[0]
    except Refusal:
        if must_pause:
            processes.restart()
        if CURRENT.resolve() == old:  # else one that was cut short has changed over already
            UNFINISHED.unlink()
        raise
    if must_pause:
        note(old, backup)
    return backup


def change_over(release: Path) -> None:
    """From the tables to the processes; raises Refusal where one step fails."""
    say("Preparing the database …")
    # Whoever waits for a table's lock holds up all others.
    impatient = {**os.environ, "PGOPTIONS": "-c lock_timeout=5s"}
    beside = ["--while-serving"] * (not processes.PAUSED.exists())
    run(release / "deploy/portal", "migrate", *beside, "--verbosity", "0", env=impatient)
    say("Changing over …")
    releases.make_current(release)
    processes.restart(partial(smoke_test, release))


def smoke_test(release: Path) -> None:
    """Raises Refusal unless the release answers at the portal's port."""
    connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=30)
    try:
        connection.request("GET", "/healthz/full")
        answer = json.loads(connection.getresponse().read())
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Refusal(f"The portal does not answer: {error}.") from None
    if answer["release"] != release.name:
        raise Refusal(f"The portal answers as {answer['release']}.")


def rollback(yes: bool, identity: str) -> None:
    """Lets the release before serve again; after an upgrade that has failed or was cut short, the one that served."""
    current, is_repeated = CURRENT.resolve(), UNFINISHED.exists()
    way = UNFINISHED if is_repeated else current / BEFORE
    if not way.exists() or not noted(way)[0].exists():
        raise Refusal(f"There is no release to go back to from {current.name}.")
    release, backup = noted(way)
    if backup and (not yes or (is_encrypted(backup) and not identity)):
        raise Refusal(
            f"{release.name} does not work on the tables as they are now. “{way_back(backup)}” restores {backup}: what"
            " has come to the portal since then is lost."
        )
    try:
        go_back(release, backup, *["--identity", identity] * bool(identity))
    except Refusal:
        if CURRENT.resolve() == current and not is_repeated:  # the backup could not be restored, so nothing was changed
            if processes.PAUSED.exists():
                processes.restart()
            UNFINISHED.unlink()
        raise
    say(f"{release.name} serves." + " It emails nobody and closes no ballot until “portal resume”." * bool(backup))


def go_back(release: Path, backup: str, *options: str) -> None:
    """Lets an earlier release serve, on the tables as they are or on those of the backup; the options are those of
    `restore`.
    """
    note(release, backup)
    if backup:
        processes.pause()
        say(f"Restoring {backup} …")
        say(run(release / "deploy/portal", "restore", backup, "--replace", *options))
    releases.make_current(release)
    processes.restart()
    UNFINISHED.unlink()


def note(release: Path, backup: str = "") -> None:
    """Notes what it takes to go back, until the upgrade or rollback has ended."""
    aside = UNFINISHED.with_suffix(".new")
    aside.write_text(json.dumps({"release": release.name, "backup": backup}))
    aside.rename(UNFINISHED)


def noted(file: Path) -> tuple[Path, str]:
    """The release and the backup of such a note."""
    before = json.loads(file.read_text())
    return releases.RELEASES / before["release"], before["backup"]


def is_encrypted(backup: str) -> bool:
    """Whether only whoever has its key can restore it."""
    return backup.endswith(".age")


def way_back(backup: str) -> str:
    """The command that restores the backup."""
    return "portal rollback --yes" + " --identity FILE" * is_encrypted(backup)
