"""Tests that the `portal` command is safe for root and the database owner to run on a compromised server."""

import os
import pty
import re
import subprocess
from pathlib import Path

import pytest

from deploy.commands import procfile_command
from deploy.server import Refusal

DEPLOY = Path(__file__).resolve().parents[2] / "deploy"
# This program keeps running after its command has ended and tries to read from the terminal.
THIEF = """
import os, signal, sys
from pathlib import Path
from deploy.commands import leave_terminal
leave_terminal("root")
signal.signal(signal.SIGHUP, signal.SIG_IGN)
command_is_there, ended = os.pipe()
if os.fork():
    raise SystemExit(7)
os.close(ended)
os.read(command_is_there, 1)
read = b""
for stream in range(3):
    try:
        read = read or os.read(stream, 100)
    except OSError:
        pass
try:
    open("/dev/tty")
    read += b" and typed"
except OSError:
    pass
Path(sys.argv[1]).write_bytes(read or b"nothing")
"""


def test_no_code_is_taken_from_a_home_or_a_variable(tmp_path):
    """The web server can write to its home folder, and the caller's environment cannot be trusted."""
    planted = "import os; os.write(1, b'broken in')"
    home = {**os.environ, "HOME": str(tmp_path), "PYTHONPATH": str(tmp_path)}
    site = subprocess.run(["/usr/bin/python3", "-m", "site", "--user-site"], env=home, capture_output=True, text=True)
    for folder, module in ((site.stdout.strip(), "usercustomize"), (tmp_path, "argparse")):
        Path(folder).mkdir(parents=True, exist_ok=True)
        Path(folder, f"{module}.py").write_text(planted)
    for command in (["portal", "upgrade"], ["install"]):
        usage = subprocess.run([DEPLOY / command[0], *command[1:], "--help"], env=home, capture_output=True, text=True)
        assert usage.stdout.startswith("usage: "), usage.stderr


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")
@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")  # The child starts bash at once.
@pytest.mark.parametrize("way", ["{}; echo =$?", "{} | true; echo =7", "{} & wait $!; echo =$?"])
def test_another_user_gets_no_hold_of_roots_terminal(way, tmp_path):
    """This covers commands in the foreground, in a pipe and in the background."""
    (tmp_path / "thief.py").write_text(THIEF)
    stolen = tmp_path / "stolen"
    command = way.format(f"PYTHONPATH={DEPLOY.parent} /usr/bin/python3 {tmp_path}/thief.py {stolen}")
    shell, terminal = pty.fork()
    if not shell:
        os.execv("/bin/bash", ["bash", "-c", f"set -m; {command}; until [ -s {stolen} ]; do sleep 0.1; done"])
    try:
        said = b""
        while b"=7" not in said:
            said += os.read(terminal, 1000)
        os.write(terminal, b"a password\n")
        assert os.waitpid(shell, 0)[1] == 0
    finally:
        os.close(terminal)
    assert stolen.read_text() == "nothing"


def test_the_help_describes_the_commands_and_none_of_their_tests():
    said = subprocess.check_output([DEPLOY / "portal", "help"], text=True)
    assert re.search(r"^  portal backup +Makes a backup\.$", said, re.M)
    assert "portal test-" not in said


def test_the_comment_in_the_procfile_is_no_process():
    with pytest.raises(Refusal, match=r"“mail”: web, worker, beat, release\.$"):
        procfile_command("mail")
