"""Tests of how `make dev` restarts its worker and shows its errors."""

import os
import sys

from cluster_portal.local_services.folder import ROOT
from cluster_portal.local_services.processes import Child, stop
from tests.support.processes import eventually


def test_an_edit_restarts_the_program_also_after_a_mistake(tmp_path):
    program = tmp_path / "news" / "program.py"
    program.parent.mkdir()
    waiting = "import signal; print('{}', flush=True); signal.pause()"
    program.write_text(waiting.format("first"))
    command = [sys.executable, "-m", "cluster_portal.local_services.reloading", str(program)]
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    reloader = Child("worker", command, tmp_path, cwd=tmp_path, env=environment)
    try:
        eventually(lambda: "first" in reloader.log.read_text())
        program.write_text("1 / 0")
        eventually(lambda: "ZeroDivisionError" in reloader.log.read_text())
        program.write_text(waiting.format("corrected"))
        eventually(lambda: "corrected" in reloader.log.read_text())
    finally:
        stop([reloader], seconds=5)


def test_what_a_process_prints_and_its_errors_can_go_to_the_terminal(tmp_path, capfd):
    command = ["sh", "-c", "echo printed; echo error >&2"]
    Child("web", command, tmp_path, uses_terminal=True).wait_for_success(seconds=60)
    assert capfd.readouterr() == ("printed\n", "error\n")
