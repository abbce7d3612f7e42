"""A demo that runs only while the pictures are taken."""

import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_portal.base.folders import ENV_FILE, ROOT
from tests.support.processes import free_port
from tests.support.supervisor import TIMEOUT, environment, read_until_ready, supervisor

# Today's event starts at the hour in which the demo is created, and that may be at night.
MOVE_TODAYS_EVENT = """
from django.utils.timezone import localtime
ten = localtime().replace(hour=10, minute=0, second=0, microsecond=0)
Post.objects.filter(slug="suvirinimas-robotu").update(starts_at=ten, ends_at=ten.replace(hour=13))
"""


@contextmanager
def running_demo(data_dir: Path) -> Iterator[str]:
    """Run the demo on a free port during the block, with its data in `data_dir`, and yield its URL."""
    if ENV_FILE.exists():
        sys.exit(f"Move {ENV_FILE} away first. The demo would use its settings, such as another database.")
    port = free_port()
    variables = environment(data_dir, PORT=str(port))
    demo = supervisor("-m", "cluster_portal.local_services", "run", **variables)
    try:
        output = read_until_ready(demo)
        url = f"http://127.0.0.1:{port}/"
        if f"Portal ready at {url}" not in output:
            sys.exit("\n".join(output))
        shell = [sys.executable, "manage.py", "shell", "--verbosity", "0", "--command", MOVE_TODAYS_EVENT]
        subprocess.run(shell, cwd=ROOT, env=variables, check=True)
        yield url
    finally:
        demo.send_signal(signal.SIGINT)
        demo.communicate(timeout=TIMEOUT)
