"""Tests of which cluster the installer loads. The drill runs the whole installer."""

import os
import subprocess
import sys

import pytest

from deploy import installation

ASKING = """
from pathlib import Path
from deploy import installation, server
installation.CURRENT = installation.STARTS_EMPTY = Path("/nonexistent")
server.run_and_exit_on_refusal(lambda: print("New:", installation.ask_whether_cluster_is_new()))
"""


@pytest.mark.parametrize(
    ("was_new", "has_cluster", "seeds"), [(False, False, True), (False, True, False), (True, False, False)]
)
def test_the_default_cluster_goes_only_into_an_empty_server_that_never_had_the_option_new(
    monkeypatch, tmp_path, was_new, has_cluster, seeds
):
    commands = []
    monkeypatch.setattr(installation, "run", lambda *command: commands.append(command))
    monkeypatch.setattr(installation, "_has_cluster", lambda: has_cluster)
    monkeypatch.setattr(installation, "STARTS_EMPTY", tmp_path / "starts-empty")
    if was_new:
        installation.remember_empty_start()
    installation._migrate_and_load_cluster(None)
    assert (("portal", "seed-cluster") in commands) == seeds


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has the program setsid")
@pytest.mark.parametrize(
    ("line", "keys", "said"),
    [
        ("{}", b"1\n", "New: True"),
        ("{}", b"2\n", "New: False"),
        ("{}", b"\n", "answer 1 or 2"),
        ("{} 2>&1 | cat", b"1\n", "New: True"),
        ("{} </dev/null", b"1\n", "--new or --cluster"),
        ("sh -c '{}; true'", b"1\n", "--new or --cluster"),
    ],
)
def test_a_person_at_a_terminal_must_choose_the_cluster_and_a_script_must_name_it(line, keys, said):
    command = line.format('"$PYTHON" -c "$ASKING"')
    keyboard, terminal = os.openpty()
    try:
        os.write(keyboard, keys)
        # With -m, the shell runs each line as a job, as it does for a person.
        shell = subprocess.run(
            ["setsid", "--ctty", "bash", "-mc", f"{command} 2>&1; true"],
            cwd=installation.CLONE,
            env={**os.environ, "PYTHON": sys.executable, "ASKING": ASKING},
            stdin=terminal,
            stderr=terminal,
            stdout=subprocess.PIPE,
            text=True,
        )
    finally:
        os.close(terminal)
        os.close(keyboard)
    assert said in shell.stdout


@pytest.mark.parametrize("was_new", [True, False])
def test_a_server_whose_cluster_is_settled_is_not_asked_again(was_new, monkeypatch, tmp_path):
    monkeypatch.setattr(installation, "_was_typed_at_terminal", lambda: True)
    monkeypatch.setattr(installation, "_has_cluster", lambda: not was_new)
    monkeypatch.setattr(installation, "STARTS_EMPTY", tmp_path / "starts-empty")
    if was_new:
        installation.remember_empty_start()
    assert not installation.ask_whether_cluster_is_new()
