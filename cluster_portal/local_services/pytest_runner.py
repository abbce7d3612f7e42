"""The runner of `manage.py test`. Django's own would find none of the tests, and report success."""

import os
import sys
from collections.abc import Sequence
from importlib.util import find_spec
from typing import NoReturn

from django.core.management import CommandError
from django.test.runner import DiscoverRunner

from cluster_portal.base.folders import BASE_DIR


class PytestRunner(DiscoverRunner):
    """Runs the quick tier, or the tests that labels or -k choose. It ignores most other options of Django's runner."""

    def run_tests(self, test_labels: Sequence[str], **_options: object) -> NoReturn:
        if not (BASE_DIR / "tests").is_dir() or not find_spec("pytest_django"):
            raise CommandError("The tests need a clone of the repository, and “pip install -r requirements-dev.txt”.")
        options = ["--tier=quick", "--numprocesses=auto", "--maxprocesses=4", "--dist=worksteal"]
        if self.failfast:
            options.append("--exitfirst")
        if self.test_name_patterns:
            options += ["-k", " or ".join(pattern.strip("*") for pattern in self.test_name_patterns)]
        os.chdir(BASE_DIR)
        # This process has loaded the settings already, and the tests need their own.
        os.execv(sys.executable, [sys.executable, "-m", "pytest", *options, *map(_path_of_label, test_labels)])


def _path_of_label(label: str) -> str:
    """Return the path of the tests that a dotted label names, such as `members.fees` or `tests.test_layers`."""
    stem = "tests/" + label.removeprefix("tests.").replace(".", "/")
    for path in (stem, f"{stem}.py"):
        if (BASE_DIR / path).exists():
            return path
    return label
