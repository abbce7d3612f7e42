"""Tests of the supervisor behind `make run`: what it refuses, what it starts, and that it cleans up."""

import errno
import os
import signal
import socket
from pathlib import Path

import pytest

from cluster_portal.local_services.__main__ import reset
from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.environment import use_local_environment
from cluster_portal.local_services.folder import LocalServiceError, update_state
from cluster_portal.local_services.portal import check_data_dir_and_port
from tests.support.processes import free_port
from tests.support.supervisor import (
    TIMEOUT,
    children_of,
    environment,
    left_after,
    read_until_ready,
    refusal,
    supervisor,
)

as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")


def test_a_second_run_on_the_same_data_is_refused(data_dir: Path) -> None:
    with BackingServices(data_dir, database_url="postgres://given", redis_url="redis://given"):
        said = refusal("run", **environment(data_dir, PORT=str(free_port())))
        reset = refusal("reset", **environment(data_dir))
    sentence = f"The portal already runs on the data in {data_dir} (process {os.getpid()}): "
    assert said == reset == sentence + "stop that one first, or set DATA_DIR to another folder.\n"


def test_a_taken_port_is_refused_before_anything_is_made(data_dir: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        said = refusal("run", **environment(data_dir, PORT=str(port)))
    assert said.startswith(f"Port {port} is in use by another program")
    assert [entry.name for entry in data_dir.iterdir()] == ["lock"]


@pytest.mark.parametrize("port", ["http", "0", "70000"])
def test_a_port_that_is_no_port_is_refused(data_dir: Path, port: str) -> None:
    said = refusal("run", **environment(data_dir, PORT=port))
    assert said == f"PORT must be a number from 1 to 65535, not “{port}”.\n"


@pytest.mark.parametrize(
    ("addresses", "sentence"),
    [
        ({"DATABASE_URL": "postgres://nobody@127.0.0.1:1/nothing"}, "The database cannot be used: connection"),
        ({"REDIS_URL": "redis://127.0.0.1:1/0"}, "The broker does not answer: start it, or correct REDIS_URL."),
        ({"REDIS_URL": "redis://127.0.0.1:99999/0"}, "The broker cannot be used: Port out of range"),
        (
            {"DATABASE_URL": "nothing", "REDIS_URL": "nothing"},
            "The portal does not start: DATABASE_URL must be postgres://",
        ),
    ],
)
def test_a_given_service_that_does_not_answer_is_named_in_one_sentence(
    data_dir: Path, addresses: dict[str, str], sentence: str
) -> None:
    """The other service is the test suite's, so only one of the two fails."""
    given = {name: os.environ[name] for name in ("DATABASE_URL", "REDIS_URL")}
    output = refusal("run", **environment(data_dir, PORT=str(free_port()), **{**given, **addresses}))
    assert output.splitlines()[-1].startswith(sentence)
    assert "Traceback" not in output
    assert left_after(data_dir) == []


def test_a_port_that_only_root_may_use_is_named_as_such(data_dir: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refused(*_address: object) -> None:
        raise PermissionError(errno.EACCES, "Permission denied")

    monkeypatch.setattr(socket, "create_server", refused)
    with pytest.raises(LocalServiceError, match=r"^Only root may use the port 80 here: .*“PORT=8000 make run”"):
        check_data_dir_and_port(data_dir, 80)


def test_a_folder_that_cannot_be_made_is_refused(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    said = refusal("run", **environment(tmp_path / "file" / "data", PORT=str(free_port())))
    assert said.startswith(f"The folder {tmp_path}/file/data cannot be written (Not a directory)")


@as_root
def test_a_folder_of_another_user_is_refused(data_dir: Path) -> None:
    data_dir.mkdir(0o755)
    code = "import os; from cluster_portal.local_services.folder import *; os.setuid(65534); lock(default_data_dir())"
    process = supervisor("-c", code, **environment(data_dir))
    assert process.communicate(timeout=TIMEOUT)[0].startswith(f"The folder {data_dir} cannot be written")
    assert process.returncode == 1


def test_manage_py_says_what_to_do_when_nothing_runs(data_dir: Path) -> None:
    process = supervisor("manage.py", "migrate", **environment(data_dir))
    said = process.communicate(timeout=TIMEOUT)[0]
    what_to_do = "start it with “make run” in another terminal, or set DATABASE_URL."
    assert said.startswith(f"The local database is not running: {what_to_do} If you started it with DATA_DIR")
    assert process.returncode == 1


def test_check_and_reset_need_no_package(data_dir: Path) -> None:
    # The Makefile runs these on a fresh machine. The -S flag hides the installed packages.
    for command, said in (("check", ""), ("reset", f"The local data in {data_dir} is gone.\n")):
        variables = environment(data_dir, PORT=str(free_port()))
        process = supervisor("-S", "-m", "cluster_portal.local_services", command, **variables)
        assert (process.communicate(timeout=TIMEOUT)[0], process.returncode) == (said, 0)


def test_a_reset_leaves_the_backups(data_dir: Path) -> None:
    backup = data_dir / "backups" / "portal.tar"
    backup.parent.mkdir(parents=True)
    for name in ("lock", "state.json", "backups/portal.tar"):
        (data_dir / name).touch()
    reset(data_dir)
    reset(data_dir)
    assert [entry for entry in data_dir.rglob("*") if entry.is_file()] == [backup]


def test_manage_py_takes_what_is_missing_from_the_portal_that_runs(
    data_dir: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    kept = {"DATABASE_URL": "postgres://ours", "REDIS_URL": "redis://ours", "SECRET_KEY": "secret", "DEMO": "1"}

    def added(**configuration: str) -> dict[str, str | None]:
        for name in kept | {"DEBUG": ""}:
            monkeypatch.delenv(name, raising=False)
        for name, value in configuration.items():
            monkeypatch.setenv(name, value)
        use_local_environment()
        return {name: os.environ.get(name) for name in kept}

    nothing = dict.fromkeys(kept)
    monkeypatch.setenv("DATA_DIR", str(data_dir))
    with BackingServices(data_dir, database_url="postgres://ours", redis_url="redis://ours"):
        with pytest.raises(LocalServiceError, match="database is not running"):
            added()  # The database is still being prepared.
        update_state(data_dir, environment=kept)
        assert added() == added(DEBUG="1") == added(DATABASE_URL="", DEMO="") == kept
        assert added(DATABASE_URL="postgres://other", DEBUG="1") == nothing | {
            "DATABASE_URL": "postgres://other",
            "REDIS_URL": "redis://ours",
        }
        assert added(DEBUG="0") == nothing
        assert added(SECRET_KEY="of production") == nothing | {"SECRET_KEY": "of production"}
    with pytest.raises(LocalServiceError, match=r"The local broker is not running: .* or set REDIS_URL"):
        added(DATABASE_URL="postgres://other", DEBUG="1")


def test_where_a_part_dies_the_others_are_stopped(data_dir: Path) -> None:
    """Quick stand-in programs replace the web server and the worker."""
    code = """
from cluster_portal.local_services import portal
from cluster_portal.local_services.__main__ import main
from cluster_portal.local_services.folder import default_data_dir, log_ins_file
from cluster_portal.local_services.processes import Child

def start(services, port, env, children, cluster):
    log_ins_file(services.data_dir).write_text("")
    children += [Child(name, ["tail", "-f", "/dev/null"], services.logs, env=env) for name in ("web", "worker")]

portal.start = start
main(["run"])
"""
    given = {"DATABASE_URL": "postgres://given", "REDIS_URL": "redis://given", "PORT": str(free_port())}
    portal = supervisor("-c", code, **environment(data_dir, **given))
    read_until_ready(portal)
    web, worker = children_of(portal.pid)
    os.kill(worker, signal.SIGKILL)
    assert "worker stopped with status -9" in portal.communicate(timeout=TIMEOUT)[0]
    assert portal.returncode == 1
    assert not Path(f"/proc/{web}").exists()
