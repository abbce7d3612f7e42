"""A copy of the project and a shell as a newcomer has them."""

import os
import shutil
from pathlib import Path

from cluster_portal.base.environment import UNDER_TEST
from tests import is_configuration
from tests.support.paths import ROOT

FOLDERS = ("applications", "cluster_portal", "docs", "members", "news", "static", "templates", "tests", "deploy")


def copy_checkout(folder: Path) -> Path:
    """Copy the project into `folder`, without compiled catalogues, `.env` or local data, and return the copy."""
    checkout = folder / "checkout"
    for name in FOLDERS:
        shutil.copytree(ROOT / name, checkout / name, ignore=shutil.ignore_patterns("*.mo"))
    for name in ("manage.py", "pyproject.toml"):
        shutil.copy(ROOT / name, checkout)
    return checkout


def developers_shell() -> dict[str, str]:
    """Return an environment outside the tests. It lets the portal read `.env`, so use it only in a copy."""
    of_tests = ("PYTEST_", UNDER_TEST)
    return {
        name: value for name, value in os.environ.items() if not (is_configuration(name) or name.startswith(of_tests))
    }
