"""Tests of which cluster the installer loads. The drill runs the whole installer."""

import io
import os
import sys

import pytest

from deploy import installation
from deploy.server import Refusal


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


@pytest.fixture
def answer(monkeypatch, tmp_path):
    """Return a function that lets the installer ask on a real terminal, into which the given keys have been typed."""
    monkeypatch.setattr(installation, "CURRENT", tmp_path / "current")
    monkeypatch.setattr(installation, "STARTS_EMPTY", tmp_path / "starts-empty")

    def ask(keys, redirected=""):
        keyboard, terminal = os.openpty()
        with (
            open(keyboard, "wb", buffering=0) as typed,
            open(terminal) as stdin,
            open(terminal, "w", closefd=False) as stdout,
            monkeypatch.context() as patch,
        ):
            typed.write(keys)
            patch.setattr(sys, "stdin", stdin)
            patch.setattr(sys, "stdout", stdout)
            if redirected:
                patch.setattr(sys, redirected, io.StringIO())
            return installation.ask_whether_cluster_is_new()

    return ask


def test_a_person_at_a_terminal_must_choose_the_cluster(answer):
    assert answer(b"1\n")
    assert not answer(b"2\n")
    for keys in (b"\n", b"yes\n", b"\x04"):
        with pytest.raises(Refusal, match="answer 1 or 2"):
            answer(keys)


@pytest.mark.parametrize("redirected", ["stdin", "stdout"])
def test_a_script_is_not_asked(answer, redirected):
    assert not answer(b"1\n", redirected)


def test_a_server_whose_cluster_is_settled_is_not_asked_again(answer, monkeypatch):
    installation.remember_empty_start()
    assert not answer(b"1\n")
    installation.STARTS_EMPTY.unlink()
    monkeypatch.setattr(installation, "_has_cluster", lambda: True)
    assert not answer(b"1\n")
