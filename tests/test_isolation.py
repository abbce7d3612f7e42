"""Tests that a developer's configuration reaches neither the tests nor the processes that they start."""

import os
import subprocess
import sys

from cluster_portal.base.environment import WANTED
from tests.support.checkout import copy_checkout, developers_shell

INNER_TEST = """
import subprocess, sys

def test_nothing_has_leaked():
    program = "import os, cluster_portal.settings; print(dict(os.environ))"
    assert "developers-own" not in subprocess.check_output([sys.executable, "-c", program], text=True)
"""


def test_neither_the_shell_nor_dotenv_reaches_a_test_and_the_exported_broker_keeps_its_keys(tmp_path, broker_client):
    checkout = copy_checkout(tmp_path)
    (checkout / "tests/test_inner.py").write_text(INNER_TEST)
    variables = dict.fromkeys([*WANTED, "CELERY_BROKER_URL", "PGPORT", "DJANGO_SETTINGS_MODULE"], "developers-own")
    (checkout / ".env").write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
    shell = developers_shell() | variables | {"REDIS_URL": os.environ["REDIS_URL"]}
    broker_client.set("of another project", "kept")

    command = [sys.executable, "-m", "pytest", "tests/test_inner.py"]
    result = subprocess.run(command, cwd=checkout, env=shell, capture_output=True, text=True)

    assert "1 passed" in result.stdout, result.stdout + result.stderr
    assert broker_client.get("of another project") == b"kept"
