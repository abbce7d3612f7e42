"""Tests of how `make dev` restarts its worker and shows its errors."""

import os
import sys

from cluster_portal.local_services.folder import ROOT
from cluster_portal.local_services.processes import Child, stop
from tests.support.processes import eventually


def test_an_edit_restarts_the_program_also_after_a_mistake_whose_traceback_is_shown(tmp_path, capfd):
    program = tmp_path / "news" / "program.py"
    program.parent.mkdir()
    waiting = "import signal; print('{}', flush=True); signal.pause()"
    program.write_text(waiting.format("first"))
    command = [sys.executable, "-m", "cluster_portal.local_services.reloading", str(program)]
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    reloader = Child("worker", command, tmp_path, shows_errors=True, cwd=tmp_path, env=environment)
    try:
        eventually(lambda: "first" in reloader.log.read_text())
        program.write_text("import atexit; atexit.register(print, 'ended'); 1 / 0")
        eventually(lambda: "ended" in reloader.log.read_text())
        assert "ZeroDivisionError" in capfd.readouterr().err
        program.write_text(waiting.format("corrected"))
        eventually(lambda: "corrected" in reloader.log.read_text())
    finally:
        stop([reloader], seconds=5)
