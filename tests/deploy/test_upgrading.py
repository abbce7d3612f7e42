"""Tests of upgrades in which each command in turn fails, or the upgrade is killed just before it.

The commands are simulated by changing a model of the server. drill.py tests the real ones.
"""

import http.client
import json
import subprocess
from collections.abc import Callable
from io import BytesIO
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest

from deploy import debian, processes, releases, upgrading
from deploy.server import Refusal, symlink_atomically

OLD = "1.0-aaaaaaaaaa"
NEW = "1.1-bbbbbbbbbb"
OUTDATED = "for-an-earlier-python"
USUAL = processes.WEB, *processes.WORK


class Killed(BaseException):
    """An exception that simulates SIGKILL: nothing catches it or cleans up."""


class Server:
    """A simulated server that tracks the release of the database schema and of each process.

    Its assertions fail on any action that would drop a request or lose users' data.
    """

    def __init__(self, home: Path, old_code_works: bool) -> None:
        self.current = home / "current"
        self.old_code_works = old_code_works
        self.tables = OLD
        self.running = dict.fromkeys(USUAL, OLD)
        self.listens = True
        self.backup = ""  # This is the release whose schema is in the backup.
        # This command always fails: "backup", "environment", or "restart" of the new release's web server.
        self.fault = ""
        self.written = self.worked = False  # These say whether users and the worker have changed data since the backup.
        self.ran = 0  # This counts the commands run so far.
        self.trouble = 0, ""  # This is the number of a command and what goes wrong at it.
        (home / "environments").mkdir(parents=True)
        for release in (OLD, NEW):
            units = home / "releases" / release / "deploy/systemd"
            units.mkdir(parents=True)
            (units / "portal-web.service").touch()
            for name in ("requirements.lock", "environment"):
                (units.parent / name).write_text(release)
        symlink_atomically(self.current, home / "releases" / OLD)

    def run(self, command: list[str | Path], **options: object) -> SimpleNamespace:
        """Simulate `subprocess.run`."""
        words = [str(word) for word in command]
        if "is-active" in words:  # This only queries the state, and answers with its exit status.
            return SimpleNamespace(returncode=int(words[-1] not in self.running))
        self.ran += 1
        print(self.ran, *words)
        number, what = self.trouble
        if self.ran != number:
            status, said = self.do(words)
        elif what == "killed":
            raise Killed
        else:
            status = 1
            said = "No."
            if words[1:] == ["migrate", "--verbosity", "0"]:  # This migration runs while the portal is paused.
                self.tables = "half made"
        works = {OLD: {OLD, NEW} if self.old_code_works else {OLD}, NEW: {NEW}}
        assert all(self.tables in works[release] for release in self.running.values())
        assert self.answers() or not self.old_code_works
        return SimpleNamespace(returncode=status, stdout=said)

    def do(self, words: list[str]) -> tuple[int, str]:
        """Simulate a successful run of the command and return its exit status and output."""
        match words:
            case ["git", _repository, "rev-parse", *_]:
                return 0, 10 * "b"
            case ["git", _repository, "show", _file]:
                return 0, '__version__ = "1.1"'
            case ["git", _repository, "merge-base", *_]:
                return 1, ""  # The new release is not older than the current one.
            case [script, folder] if script.endswith("/environment"):
                if self.fault == "environment":
                    return 1, ""
                Path(folder, "bin").mkdir(parents=True)
                Path(folder, "bin/python").touch()
            case [python, "-Ic", "import django"]:
                return int(Path(python).resolve().parents[1].name == OUTDATED), ""
            case [portal, "migrate", *options]:
                if "--while-serving" in options and not self.old_code_works and self.tables != NEW:
                    return upgrading.MUST_PAUSE, ""
                if "--plan" not in options:
                    self.tables = Path(portal).parents[1].name
            case [_portal, "backup"]:
                if self.fault == "backup":
                    return 1, ""
                self.backup = self.tables
                self.written = False
                self.worked = False
                return 0, "/var/backups/cluster-portal/before: 1 MB"
            case [_portal, "restore", _backup, "--replace", *options]:
                assert not self.written
                assert not self.worked or "--stood-still" not in options
                self.tables = self.backup
            case ["systemctl", "start", processes.SOCKET]:
                self.listens = not processes.PAUSED.exists()
            case ["systemctl", "stop", *units]:
                self.listens &= processes.SOCKET not in units
                self.running = {unit: release for unit, release in self.running.items() if unit not in units}
            case ["systemctl", "restart", *units]:
                release = self.current.resolve().name
                self.running = {unit: release for unit, release in self.running.items() if unit not in units}
                if self.fault == "restart" and release == NEW and units != [*processes.WORK]:
                    return 1, ""
                if not processes.PAUSED.exists():
                    self.running |= dict.fromkeys(units, release)
                    self.worked |= units == [*processes.WORK]
        return 0, ""

    def answers(self) -> bool:
        return self.listens and not self.running.keys().isdisjoint((processes.WEB, processes.INTERIM))

    def serves(self, release: str) -> bool:
        """Return whether `release` is serving normally, with nothing left over from an upgrade."""
        usual = self.listens and self.running == dict.fromkeys(USUAL, release)
        return usual and self.current.resolve().name == release and not upgrading.UNFINISHED.exists()

    def connect(self, address: str, port: int, timeout: int) -> SimpleNamespace:
        """Simulate an HTTPConnection to the web server."""
        answer = BytesIO(json.dumps({"release": self.running[processes.WEB]}).encode())
        return SimpleNamespace(request=lambda method, path: None, getresponse=lambda: answer)


@pytest.fixture
def new_server(tmp_path, monkeypatch):
    """Return a function that creates a simulated server and directs all later commands to it."""
    homes = count()

    def make(old_code_works: bool) -> Server:
        home = tmp_path / str(next(homes))
        server = Server(home, old_code_works)
        for module in (upgrading, processes, releases):
            monkeypatch.setattr(module, "CURRENT", server.current)
        monkeypatch.setattr(releases, "RELEASES", home / "releases")
        monkeypatch.setattr(releases, "ENVIRONMENTS", home / "environments")
        monkeypatch.setattr(upgrading, "RELEASE", home / "releases" / NEW)
        monkeypatch.setattr(upgrading, "UNFINISHED", home / "unfinished.json")
        monkeypatch.setattr(processes, "PAUSED", home / "paused")
        monkeypatch.setattr(processes, "UNITS", home / "units")
        monkeypatch.setattr(processes, "has_systemd", lambda: True)
        monkeypatch.setattr(debian, "turn_on_security_updates", lambda: None)
        monkeypatch.setattr(subprocess, "run", server.run)
        monkeypatch.setattr(http.client, "HTTPConnection", server.connect)
        for release in (OLD, NEW):
            releases.link_virtualenv(home / "releases" / release)
        server.ran = 0
        return server

    return make


def goes_through(command: Callable[..., None], *options: object) -> bool:
    try:
        command(*options)
    except Refusal, Killed:
        return False
    return True


both = pytest.mark.parametrize("what", ["fails", "killed"])
WAYS = {"beside the old code": (True, False), "in a pause": (False, False), "in a pause --yes": (False, True)}
in_every_way = pytest.mark.parametrize(("old_code_works", "yes"), WAYS.values(), ids=WAYS)


@both
@in_every_way
@pytest.mark.parametrize(
    ("fault", "then"), [("", None), ("", ""), ("", "restart"), ("", "backup"), ("restart", "restart")]
)
def test_an_upgrade_in_trouble_loses_nothing_and_is_run_again_or_rolled_back(
    what, old_code_works, yes, fault, then, new_server
):
    for number in count(1):
        server = new_server(old_code_works)
        server.trouble = (number, what)
        server.fault = fault
        is_through = goes_through(upgrading.upgrade, "main", False, yes)
        assert is_through == server.serves(NEW)
        if server.ran < number:
            assert is_through == (not fault)
            break
        if not is_through and what == "fails" and not fault:  # The old release is serving or paused.
            assert {*server.running.values(), server.current.resolve().name} == {OLD}
        server.written = server.answers()
        if then is not None and not is_through:
            server.fault = then
            is_through = goes_through(upgrading.upgrade, "main", False, yes)
            assert is_through == server.serves(NEW)
            assert is_through or (then and (server.serves(OLD) or upgrading.UNFINISHED.exists()))
        server.written = False  # Confirming a rollback with --yes accepts the loss of data.
        goes_through(upgrading.rollback, True, "")  # This may be refused if there is no upgrade to roll back.
        assert server.serves(OLD)


@both
@in_every_way
def test_a_rollback_in_trouble_is_run_again(what, old_code_works, yes, new_server):
    for number in count(1):
        server = new_server(old_code_works)
        upgrading.upgrade("main", False, yes)
        server.trouble = server.ran + number, what
        if not goes_through(upgrading.rollback, True, ""):
            assert server.serves(NEW) or upgrading.UNFINISHED.exists()
            upgrading.rollback(True, "")
        assert server.serves(OLD)
        if server.ran < server.trouble[0]:
            break


@pytest.mark.parametrize("old_code_works", [True, False])
def test_after_a_debian_upgrade_a_rollback_builds_its_virtualenv_or_changes_nothing(old_code_works, new_server):
    server = new_server(old_code_works)
    upgrading.upgrade("main", False, False)
    link = releases.RELEASES / OLD / ".venv"
    outdated = link.resolve().rename(releases.ENVIRONMENTS / OUTDATED)
    symlink_atomically(link, outdated)

    server.fault = "environment"
    with pytest.raises(Refusal, match="Nothing was changed"):
        upgrading.rollback(True, "")
    assert server.serves(NEW)

    server.fault = ""
    upgrading.rollback(True, "")
    assert server.serves(OLD)
    assert (server.current / ".venv").resolve() != outdated
