"""Whether a data folder holds a trial: a portal that starts empty, and whose coordinator sets up her own cluster."""

from pathlib import Path

from cluster_portal.base.folders import COMMAND, IS_INSTALLED, command_for_folder
from cluster_portal.local_services.folder import (
    LocalServiceError,
    lock,
    log_ins_file,
    read_state,
    update_state,
)

NEW_OPTION = "--new" if IS_INSTALLED else "NEW=1"


def holds_trial(data_dir: Path) -> bool:
    """Return whether the folder was first started with `--new`."""
    return bool(read_state(data_dir).get("is_trial"))


def has_started_before(data_dir: Path) -> bool:
    """Return whether an earlier start has prepared a database for this folder."""
    return log_ins_file(data_dir).exists()


def remember_trial(data_dir: Path) -> None:
    """Make this and every later start of the folder a trial. Raise LocalServiceError if it holds another cluster."""
    if holds_trial(data_dir):
        return
    if has_started_before(data_dir):
        raise other_cluster_error(data_dir)
    with lock(data_dir):
        update_state(data_dir, is_trial=True)


def forget_trial(data_dir: Path) -> None:
    """Undo `remember_trial`, for a folder whose database turns out to hold a cluster."""
    update_state(data_dir, is_trial=False)


def confirm_deleting_trial(data_dir: Path) -> None:
    """Ask whether to delete the trial, and raise LocalServiceError unless the user agrees."""
    print(f"{data_dir} holds the trial of your own cluster. Everything that you entered there will be lost.")
    try:
        answer = input("To delete it, type “delete”: ")
    except EOFError, KeyboardInterrupt:
        answer = ""
    if answer.strip().lower() != "delete":
        raise LocalServiceError("Nothing was removed.")


def new_trial_command(data_dir: Path) -> str:
    """Return the shell command that starts a new trial in this folder."""
    return command_for_folder(data_dir, f"{COMMAND} run {NEW_OPTION}")


def other_cluster_error(data_dir: Path) -> LocalServiceError:
    """Return the refusal to start a trial in a folder that holds a cluster, with the command to use instead."""
    command = new_trial_command(data_dir.with_name(f"{data_dir.name}-own"))
    return LocalServiceError(
        f"{data_dir} already holds a cluster, so nothing was changed. Start your own in another folder: {command}"
    )
