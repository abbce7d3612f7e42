#!/usr/bin/env python3
"""Django's command-line utility. While `make run` is running, it uses that portal's database automatically."""

import os
import sys
from importlib.util import find_spec
from pathlib import Path

VENV = Path(__file__).resolve().parent / ".venv"
# Django alone is no sign that the portal's packages are installed, because other projects use it too.
PACKAGES = ("django", "allauth", "celery", "pghistory", "typst")


def restart_in_virtualenv() -> None:
    """Run the same command with the Python that `make run` has set up, or say how to get it."""
    python = VENV / "bin" / "python"
    if not (VENV / "run.stamp").exists():
        sys.exit(
            "The portal's packages are not installed yet: run `pip install -r requirements.txt` in a virtualenv, "
            "or start the portal with `make run` and repeat this command in another terminal."
        )
    is_usable = python.exists() and (VENV / "pyvenv.cfg").exists()
    if not is_usable or Path(sys.prefix).resolve() == VENV.resolve():
        sys.exit(f"The packages in {VENV} are incomplete: delete that folder, and start the portal with `make run`.")
    os.execv(python, [str(python), *sys.argv])  # noqa: S606 (our own command)


if __name__ == "__main__":
    # Outside a virtualenv, any packages that Python finds may be those of another release.
    has_better_python = sys.prefix == sys.base_prefix and (VENV / "run.stamp").exists()
    if has_better_python or not all(find_spec(name) for name in PACKAGES):
        restart_in_virtualenv()
    # This import comes last, because the system's Python may be too old to read the portal's code.
    from cluster_portal.__main__ import manage

    manage()
