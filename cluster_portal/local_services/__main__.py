"""The commands `check`, `run` and `reset`, which the Makefile and `cluster-portal` call."""

import os
import shutil
import sys
from argparse import ArgumentParser
from pathlib import Path

from cluster_portal.local_services.environment import DEFAULT_PORT, read_dotenv
from cluster_portal.local_services.folder import LocalServiceError, default_data_dir, lock
from cluster_portal.local_services.portal import check_data_dir_and_port, run
from cluster_portal.local_services.postgres import socket_dir
from cluster_portal.local_services.trial import confirm_deleting_trial, holds_trial, new_trial_command, remember_trial


def reset(data_dir: Path) -> None:
    """Delete the local portal's database, uploads and everything else in `data_dir`, except for the backups.

    Raise LocalServiceError if the data is in use, or if the folder does not look like the portal's data folder. A
    user at a terminal is asked before a trial is deleted. A script is not, because it expects no question.
    """
    if not data_dir.exists():
        print(f"There is no local data in {data_dir}.")
        return
    backups = data_dir / "backups"
    if not (data_dir / "lock").exists() and set(data_dir.iterdir()) - {backups}:
        raise LocalServiceError(f"{data_dir} does not hold the portal's local data: nothing was removed.")
    is_trial = holds_trial(data_dir)
    with lock(data_dir):
        if is_trial and sys.stdin.isatty():
            confirm_deleting_trial(data_dir)
        shutil.rmtree(socket_dir(data_dir), ignore_errors=True)
        for entry in set(data_dir.iterdir()) - {backups}:
            if entry.is_dir() and not entry.is_symlink():
                shutil.rmtree(entry)
            else:
                entry.unlink()
    message = f"The local data in {data_dir} is gone."
    if backups.exists():
        message += f" The backups in {backups} stay."
    if is_trial:
        message += f" To set a cluster up again: {new_trial_command(data_dir)}"
    print(message)


def main(arguments: list[str]) -> None:
    """Run the local portal's `check`, `run` or `reset` command, whichever the command-line arguments name.

    A failure exits with a short message and status 1.
    """
    parser = ArgumentParser(epilog="“%(prog)s help” lists all other commands.")
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    checking = commands.add_parser("check")  # Only the Makefile uses `check`, so it has no help text.
    variables = "The variables PORT and DATA_DIR choose another port than 8000 and another folder for its data."
    running = commands.add_parser("run", help="start the whole portal; Ctrl-C stops it", epilog=variables)
    for command in (checking, running):
        start = command.add_mutually_exclusive_group()
        start.add_argument("--new", action="store_true", help="start empty, and set up your own cluster in the browser")
        start.add_argument(
            "--cluster", type=Path, metavar="FILE.toml", help="the cluster that an empty portal begins with"
        )
    commands.add_parser("reset", help="empty the local data, but for the backups")
    options = parser.parse_args(arguments)

    cluster = getattr(options, "cluster", None)
    if cluster:
        if not cluster.exists():
            raise LocalServiceError(f"There is no file {cluster}.")
        cluster = cluster.absolute()
    read_dotenv()
    port = os.environ.get("PORT") or DEFAULT_PORT
    data_dir = default_data_dir()
    if not port.isdecimal() or not 0 < int(port) < 65536:
        raise LocalServiceError(f"PORT must be a number from 1 to 65535, not “{port}”.")
    if cluster and holds_trial(data_dir):
        raise LocalServiceError(
            f"{data_dir} holds a trial of your own cluster, so nothing was changed: set DATA_DIR to another folder."
        )
    try:
        # This comes first, so that a start which fails or is interrupted does not leave the folder to the demo.
        if getattr(options, "new", False):
            remember_trial(data_dir)
        match options.command:
            case "check":
                check_data_dir_and_port(data_dir, int(port))
            case "run":
                run(data_dir, int(port), cluster)
            case "reset":
                reset(data_dir)
    except OSError as error:
        raise LocalServiceError(f"{error.filename or data_dir}: {error.strerror}.") from None


if __name__ == "__main__":
    main(sys.argv[1:])
