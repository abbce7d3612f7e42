"""Tests of starting PostgreSQL and Valkey as real processes, and of leaving none of them behind."""

import contextlib
import fcntl
import os
import signal
import socket
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path

import psycopg2
import pytest

from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.folder import LocalServiceError
from cluster_portal.local_services.postgres import socket_dir
from cluster_portal.local_services.processes import Child
from tests.support.processes import eventually
from tests.support.supervisor import TIMEOUT, children_of, environment, left_after, processes, supervisor

HOLD = (
    "import signal; from cluster_portal.local_services.backing import BackingServices\n"
    "from cluster_portal.local_services.folder import default_data_dir\n"
    "with BackingServices(default_data_dir()): print('up', flush=True); signal.pause()"
)
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")


def one(url: str, query: str) -> object:
    """Run a query and return its single value."""
    with contextlib.closing(psycopg2.connect(url)) as connection, connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchone()[0]


def test_data_outlives_a_restart_and_lithuanian_letters_have_both_cases(data_dir: Path) -> None:
    with BackingServices(data_dir) as services:
        assert one(services.database_url, "SELECT lower('ĄČĘĖĮŠŲŪŽ')") == "ąčęėįšųūž"
        connection = psycopg2.connect(services.database_url)
        connection.cursor().execute("CREATE TABLE kept AS SELECT 7 AS n")
        connection.commit()
        connection.close()
        first_broker = services.redis_url
    assert left_after(data_dir) == []
    with BackingServices(data_dir) as services:
        assert one(services.database_url, "SELECT n FROM kept") == 7
        assert services.redis_url == first_broker


@pytest.mark.parametrize("locale", ["lt_LT.UTF-8", "nonsense"])
def test_the_database_is_utf8_whatever_the_locale(data_dir: Path, locale: str, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("LANG", "LC_ALL", "LANGUAGE"):
        monkeypatch.setenv(name, locale)
    with BackingServices(data_dir, redis_url="redis://given", durable=False) as services:
        query = "SELECT {} FROM pg_database WHERE datname = current_database()"
        assert one(services.database_url, query.format("datctype")) == "C.UTF-8"
        assert one(services.database_url, query.format("pg_encoding_to_char(encoding)")) == "UTF8"


def test_works_in_a_folder_that_is_deep_and_only_ours(tmp_path: Path) -> None:
    private = tmp_path / "private"
    private.mkdir(0o700)
    folder = private / ("deep" * 40) / "su tarpais ir „kabutėmis“" / "it's"
    with BackingServices(folder, durable=False) as services:
        assert one(services.database_url, "SELECT 1") == 1
        assert socket_dir(folder).stat().st_mode & 0o777 == 0o700
        assert len(str(socket_dir(folder))) < 60
    assert not socket_dir(folder).exists()


@as_root
def test_as_root_the_server_is_nobody_and_other_users_cannot_reach_it(data_dir: Path) -> None:
    with BackingServices(data_dir, redis_url="redis://given", durable=False) as services:
        assert (data_dir / "postgres").stat().st_uid == 65534
        server = services.children[0].process.pid
        status = Path(f"/proc/{server}/status").read_text()
        assert "Uid:\t65534\t65534\t65534\t65534" in status
        assert "CapEff:\t0000000000000002" in status
        attempt = subprocess.run(
            [sys.executable, "-c", f"import os; os.setuid(65534); os.listdir({str(socket_dir(data_dir))!r})"],
            capture_output=True,
            text=True,
        )
        assert attempt.stderr.splitlines()[-1].startswith("PermissionError")


@as_root
def test_the_server_of_root_finds_its_programs_in_a_folder_of_root_alone(tmp_path: Path) -> None:
    # This mimics a clone under /root. PostgreSQL checks with access() whether it may execute its own programs.
    private = tmp_path / "private"
    private.mkdir(0o700)
    (private / "program").touch(0o755)
    code = "import os, sys; print(os.getuid(), os.access(sys.argv[1], os.X_OK))"
    command = [sys.executable, "-c", code, str(private / "program")]
    Child("access", command, tmp_path, owner=(65534, 65534)).wait_for_success(TIMEOUT)
    assert (tmp_path / "access.log").read_text() == "65534 True\n"


def test_given_services_are_not_started(data_dir: Path) -> None:
    with BackingServices(data_dir, database_url="postgres://given", redis_url="redis://given") as services:
        assert services.children == []
        assert (services.database_url, services.redis_url) == ("postgres://given", "redis://given")


def test_the_broker_asks_for_its_password(data_dir: Path) -> None:
    with BackingServices(data_dir, database_url="postgres://given") as services:
        port = int(services.redis_url.rpartition(":")[2].removesuffix("/0"))
        with socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT) as stranger:
            stranger.sendall(b"PING\r\n")
            assert stranger.recv(100).startswith(b"-NOAUTH")
        assert (data_dir / "state.json").stat().st_mode & 0o777 == 0o600


def test_data_of_another_major_version_is_refused(data_dir: Path) -> None:
    (data_dir / "postgres").mkdir(parents=True)
    (data_dir / "postgres" / "PG_VERSION").write_text("15\n")
    with pytest.raises(LocalServiceError, match=r"is of PostgreSQL 15, and PostgreSQL 18 is installed"):
        BackingServices(data_dir).start()
    (data_dir / "postgres" / "PG_VERSION").unlink()
    with pytest.raises(LocalServiceError, match=r"is of another program, .* set DATA_DIR to another folder"):
        BackingServices(data_dir).start()
    assert left_after(data_dir) == []


def test_a_socket_folder_of_somebody_else_is_refused(data_dir: Path, tmp_path: Path) -> None:
    socket_dir(data_dir).symlink_to(tmp_path)
    try:
        with pytest.raises(LocalServiceError, match="belongs to another user"):
            BackingServices(data_dir, redis_url="redis://given").start()
    finally:
        socket_dir(data_dir).unlink()
    assert left_after(data_dir) == []


def test_a_pid_file_left_by_a_power_cut_does_not_stop_the_next_start(data_dir: Path) -> None:
    with BackingServices(data_dir, redis_url="redis://given") as services:
        stale = (data_dir / "postgres" / "postmaster.pid").read_text()
    # The process id now belongs to an unrelated running process.
    lines = [str(os.getppid()), *stale.splitlines()[1:]]
    (data_dir / "postgres" / "postmaster.pid").write_text("\n".join(lines) + "\n")
    socket_dir(data_dir).mkdir(0o700)
    (socket_dir(data_dir) / ".s.PGSQL.5432.lock").write_text("\n".join(lines) + "\n")
    with BackingServices(data_dir, redis_url="redis://given") as services:
        assert one(services.database_url, "SELECT 1") == 1


def test_a_first_start_that_was_cut_short_is_repeated(data_dir: Path) -> None:
    (data_dir / "postgres.new").mkdir(parents=True)
    (data_dir / "postgres.new" / "PG_VERSION").write_text("18\n")
    with BackingServices(data_dir, redis_url="redis://given", durable=False) as services:
        assert one(services.database_url, "SELECT current_database()") == "cluster_portal"


def test_a_killed_holder_leaves_no_process_and_the_next_start_works(data_dir: Path) -> None:
    holder = supervisor("-c", HOLD, **environment(data_dir))
    assert holder.stdout is not None
    assert holder.stdout.readline() == "up\n"
    assert len(processes(data_dir)) > 3
    holder.kill()
    holder.communicate()
    # Start again immediately, while the orphaned processes may still be stopping.
    with BackingServices(data_dir) as services:
        assert one(services.database_url, "SELECT 1") == 1
    assert left_after(data_dir) == []


def test_a_server_that_does_not_end_is_named(data_dir: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cluster_portal.local_services.postgres.STOPPING_SECONDS", 0)
    data_dir.mkdir(exist_ok=True)
    with (data_dir / "postgres.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with pytest.raises(LocalServiceError, match="still runs"):
            BackingServices(data_dir, redis_url="redis://given").start()


def checkpointers(server_pid: int) -> list[int]:
    found = []
    for pid in children_of(server_pid):
        with suppress(OSError):  # The process that starts the server up may have ended meanwhile.
            if b"checkpointer" in Path(f"/proc/{pid}/cmdline").read_bytes():
                found.append(pid)
    return found


def test_a_start_waits_for_what_a_killed_server_still_writes(data_dir: Path) -> None:
    with BackingServices(data_dir, redis_url="redis://given") as services:
        server = services.children[0].process
        [writer] = eventually(lambda: checkpointers(server.pid))
        os.kill(writer, signal.SIGSTOP)
        server.kill()
        server.wait()
    again = BackingServices(data_dir, redis_url="redis://given")
    has_waited = []

    def end_writing() -> None:
        has_waited.append(not again.children)  # The next server must not have been started yet.
        os.kill(writer, signal.SIGCONT)

    threading.Timer(2, end_writing).start()
    with again:
        assert one(again.database_url, "SELECT 1") == 1
    assert has_waited == [True]
