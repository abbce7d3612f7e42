"""Hatchling hooks for building the portal as a Python package. They are enabled in pyproject.toml."""

import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface


class PinnedPackages(MetadataHookInterface):
    """Takes the package's dependencies from the requirements files, leaving out pip and setuptools."""

    def update(self, metadata: dict[str, Any]) -> None:
        files = (Path(self.root, name) for name in ("requirements.txt", "requirements-servers.txt"))
        lines = (line for file in files for line in file.read_text().splitlines())
        metadata["dependencies"] = [line for line in lines if re.match(r"(?!pip=|setuptools=)\w", line)]


class Catalogues(BuildHookInterface[Any]):
    """Compiles the translations before the package is built."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        catalogues = Path(self.root, "cluster_portal", "locale").glob("*/LC_MESSAGES/*.po")
        subprocess.run([sys.executable, Path(self.root, "deploy", "catalogues.py"), *catalogues], check=True)
