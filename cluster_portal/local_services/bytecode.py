"""Compiles any missing bytecode on a second core while the portal starts, because uv installs packages without it."""

import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib.util import find_spec
from pathlib import Path

from cluster_portal.local_services.processes import Child, stop

# The start imports most of each of these, in roughly this order. It needs Django first, and compiles that itself.
PACKAGES = ("celery", "cluster_portal", "members", "applications", "news", "pydantic", "openpyxl", "gunicorn")


@contextmanager
def compiling_in_background(logs: Path) -> Iterator[None]:
    """Compile the packages until the `with` block ends. A failure does no harm, as Python compiles what is missing."""
    folders = [str(Path(spec.origin).parent) for spec in map(find_spec, PACKAGES) if spec and spec.origin]
    compiler = Child("bytecode", [sys.executable, "-m", "compileall", "-q", *folders], logs, orphan=signal.SIGKILL)
    try:
        yield
    finally:
        stop([compiler], seconds=0)
