"""A demo and a trial that run only while the pictures are taken."""

import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_portal.base.folders import ROOT
from tests.support.processes import free_port
from tests.support.supervisor import TIMEOUT, environment, read_until_ready, supervisor

# Today's event depends on the hour in which the demo is created, and the pictures must not.
MOVE_TODAYS_EVENT = """
from django.utils.timezone import localtime
ten = localtime().replace(hour=10, minute=0, second=0, microsecond=0)
Post.objects.filter(slug="suvirinimas-robotu").update(starts_at=ten, ends_at=ten.replace(hour=13))
first_six = Registration.objects.filter(post__slug="suvirinimas-robotu").order_by("pk")[:6]
Registration.objects.filter(pk__in=first_six).update(attended=True)
"""


@contextmanager
def running_portal(data_dir: Path, *options: str) -> Iterator[tuple[str, str]]:
    """Run a portal on a free port during the block, and yield its URL and what its start printed."""
    port = free_port()
    portal = supervisor("-m", "cluster_portal.local_services", "run", *options, **environment(data_dir, PORT=str(port)))
    try:
        output = "\n".join(read_until_ready(portal))
        url = f"http://127.0.0.1:{port}/"
        if f"Portal ready at {url}" not in output:
            sys.exit(output)
        yield url, output
    finally:
        portal.send_signal(signal.SIGINT)
        portal.communicate(timeout=TIMEOUT)


@contextmanager
def running_demo(data_dir: Path) -> Iterator[str]:
    """Run the demo during the block, with its data in `data_dir`, and yield its URL."""
    with running_portal(data_dir) as (url, _output):
        shell = [sys.executable, "manage.py", "shell", "--verbosity", "0", "--command", MOVE_TODAYS_EVENT]
        subprocess.run(shell, cwd=ROOT, env=environment(data_dir), check=True)
        yield url


@contextmanager
def running_trial(data_dir: Path) -> Iterator[str]:
    """Run an empty portal during the block, and yield the link that sets it up."""
    with running_portal(data_dir, "--new") as (_url, output):
        yield output.partition("Set up your cluster: ")[2].split()[0]
