"""What `portal` does: management commands and processes of one release, each as the right user; upgrades."""

import ast
import fcntl
import os
import pwd
import sys
import termios
from contextlib import suppress
from pathlib import Path

from deploy import upgrading
from deploy.environment_file import read_environment
from deploy.server import ENVIRONMENT_FILE, Refusal, end_with_refusal

RELEASE = Path(__file__).resolve().parents[1]
# These work on the tables themselves; all else is done by the user that the portal runs as.
COMMANDS_OF_THE_OWNER = ("migrate", "backup", "restore")


def main() -> None:
    """Does what the command line says."""
    end_with_refusal(lambda: do(sys.argv[1:]))


def do(words: list[str]) -> None:
    """Raises Refusal where it cannot be done."""
    match words:
        case [] | ["help" | "-h" | "--help"]:
            print(overview())
        case ["run", process]:
            become("portal")
            os.chdir(RELEASE)
            os.execvp("sh", ["sh", "-c", f"exec {process_line(process)}"])
        case ["upgrade" | "rollback" | "reload" as command, *options]:
            upgrading.main(command, options)
        case [command, *options]:
            become("portal-owner" if command in COMMANDS_OF_THE_OWNER else "portal")
            # The folder stays: files are named from there.
            os.execvp("python", ["python", f"{RELEASE}/manage.py", command.replace("-", "_"), *options])


def process_line(process: str) -> str:
    """How Procfile starts the process."""
    lines = dict(line.split(": ", 1) for line in (RELEASE / "Procfile").read_text().splitlines())
    if process not in lines:
        raise Refusal(f"There is no process “{process}”: {', '.join(lines)}.")
    return lines[process]


def become(user: str) -> None:
    """Makes this process one of the user's, with the portal's environment."""
    account = pwd.getpwnam(user)
    try:
        os.environ |= read_environment(ENVIRONMENT_FILE)
    except PermissionError:
        raise Refusal("Only root may do this: sudo portal …") from None
    if os.geteuid() != account.pw_uid:
        if os.geteuid():
            raise Refusal(f"Only root and {user} may do this: sudo portal …")
        leave_terminal(user)
        os.initgroups(user, account.pw_gid)
        os.setgid(account.pw_gid)
        os.setuid(account.pw_uid)
    os.environ |= {"HOME": account.pw_dir, "USER": user, "LOGNAME": user}
    os.environ["PATH"] = f"{RELEASE}/.venv/bin:{os.environ['PATH']}"
    os.umask(0o007)  # the group `portal` reads uploads for the backup


def leave_terminal(user: str) -> None:
    """Leaves root's terminal. By it whoever has broken into the portal could type what root's shell runs next
    (TIOCSTI), and read what root types, also when this command has ended.

    Whoever sits before it gets another terminal in between, where `runuser` begins all again as the user; else nothing
    is read from it. A process that leads its session has no such shell around it.
    """
    if os.getsid(0) == os.getpid():
        return
    terminals = [stream for stream in range(3) if os.isatty(stream)]
    if len(terminals) == 3 and is_in_foreground():
        # By its whole path: a plain `su` leaves /usr/sbin out of PATH.
        os.execv("/usr/sbin/runuser", ["runuser", "--pty", "-u", user, "--", *sys.orig_argv])
    for stream in terminals:
        way = (f"/proc/self/fd/{stream}", os.O_WRONLY | os.O_NOCTTY) if stream else (os.devnull, os.O_RDONLY)
        os.dup2(os.open(*way), stream)
    with suppress(OSError), open("/dev/tty", "rb") as terminal:  # there may be none
        fcntl.ioctl(terminal, termios.TIOCNOTTY)


def is_in_foreground() -> bool:
    """Whether what is typed in the terminal is for us."""
    try:
        return os.tcgetpgrp(0) == os.getpgrp()
    except OSError:  # it is that of another session
        return False


def overview() -> str:
    """All commands, each with the first line of its module."""
    commands = {
        "run web|worker|beat": "Starts one of the portal's processes, as Procfile says.",
        "upgrade VERSION": "Brings another version: a tag, a branch or a commit.",
        "rollback": "Goes back to the release before.",
        "reload": "Starts the processes again, with a changed environment file; no request is lost.",
    }
    for file in sorted(RELEASE.glob("**/management/commands/[!_]*.py")):
        commands[file.stem.replace("_", "-")] = (ast.get_docstring(ast.parse(file.read_text())) or "").split("\n")[0]
    width = max(map(len, commands))
    lines = [f"  portal {command:{width}}  {does}".rstrip() for command, does in commands.items()]
    return "\n".join(["The cluster portal's commands:", *lines, "“portal COMMAND --help” tells more."])
