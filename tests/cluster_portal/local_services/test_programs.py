"""Tests of getting PostgreSQL and Valkey once for each computer. None of them uses the network."""

import os
import signal
import socket
import subprocess
from pathlib import Path

import pytest

from tests.support.processes import eventually, free_port
from tests.support.supervisor import TIMEOUT, environment, refusal, supervisor

FIND = """
import sys
from pathlib import Path
from cluster_portal.local_services import programs

programs.ROOT = Path(sys.argv[1])
print(programs.find_server_binary("postgres").read_text())
"""
# This stands in for conda.py. It counts its runs, and does not finish until the test opens the gate.
DOWNLOAD = """
import sys, time
from pathlib import Path

root = Path(__file__).parents[2]
program = Path(sys.argv[1], "bin/postgres")
program.parent.mkdir(parents=True)
program.write_text("half")
with (root / "downloads").open("a") as downloads:
    downloads.write("x")
while not (root / "gate").exists():
    time.sleep(0.01)
program.write_text("whole")
"""


@pytest.fixture
def root(tmp_path: Path) -> Path:
    script = tmp_path / "cluster_portal/base/conda.py"
    script.parent.mkdir(parents=True)
    script.write_text(DOWNLOAD)
    (tmp_path / "downloads").touch()
    return tmp_path


def start(root: Path, home: str = "home") -> subprocess.Popen[str]:
    return supervisor("-c", FIND, str(root), **environment(root, HOME=str(root / home), XDG_CACHE_HOME=""))


def output_of(process: subprocess.Popen[str]) -> str:
    return process.communicate(timeout=TIMEOUT)[0]


def test_two_starts_at_once_share_one_download_and_a_later_one_needs_none(root):
    starts = [start(root), start(root)]
    announcements = [process.stdout.readline() for process in starts]
    (root / "gate").touch()
    assert announcements == [f"Downloading PostgreSQL and Valkey into {root}/home/.cache/cluster-portal (once) …\n"] * 2
    assert [output_of(process) for process in starts] == ["whole\n"] * 2
    assert output_of(start(root)) == "whole\n"
    assert (root / "downloads").read_text() == "x"


def test_an_interrupted_download_is_repeated_in_an_empty_folder(root):
    interrupted = start(root)
    eventually((root / "downloads").read_text)
    os.killpg(interrupted.pid, signal.SIGKILL)
    output_of(interrupted)
    (root / "gate").touch()
    assert output_of(start(root)).endswith("whole\n")


def test_the_servers_are_downloaded_again_in_a_home_that_has_moved(root):
    (root / "gate").touch()
    output_of(start(root))
    (root / "home").rename(root / "moved")
    assert output_of(start(root, "moved")).endswith("whole\n")
    assert (root / "downloads").read_text() == "xx"


def test_a_failed_download_says_why_and_names_the_other_way(data_dir, tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        proxy = f"http://127.0.0.1:{closed.getsockname()[1]}"
        variables = environment(data_dir, PORT=str(free_port()), XDG_CACHE_HOME=str(tmp_path))
        said = refusal("run", **variables | {"HTTPS_PROXY": proxy, "NO_PROXY": "", "no_proxy": ""})
    _starting, _downloading, cause, advice = said.splitlines()
    assert cause.startswith("The download from conda-forge failed: Connection refused")
    assert "DATABASE_URL and REDIS_URL" in advice


def test_a_cache_that_cannot_be_written_is_named(data_dir, tmp_path):
    (tmp_path / "file").touch()
    said = refusal("run", **environment(data_dir, PORT=str(free_port()), XDG_CACHE_HOME=str(tmp_path / "file")))
    assert f"{tmp_path}/file/cluster-portal cannot be written (Not a directory): set XDG_CACHE_HOME" in said


def test_neither_given_servers_nor_manage_py_download_anything(data_dir, tmp_path):
    code = """
from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.environment import use_local_environment
from cluster_portal.local_services.folder import default_data_dir, update_state

with BackingServices(default_data_dir(), database_url="postgres://given", redis_url="redis://given"):
    update_state(default_data_dir(), environment={"DATABASE_URL": "postgres://given"})
    use_local_environment()
"""
    assert output_of(supervisor("-c", code, **environment(data_dir, XDG_CACHE_HOME=str(tmp_path / "cache")))) == ""
    assert not (tmp_path / "cache/cluster-portal").exists()
