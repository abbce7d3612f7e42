"""The locations of the portal's files.

In a checkout, everything is inside the repository. When the portal is installed as a package, its data and
configuration are in the user's home directory.
"""

from pathlib import Path

# The directory from which the packages are imported.
ROOT = Path(__file__).resolve().parents[2]
# pyproject.toml puts the templates inside the package when it is built.
IS_INSTALLED = (ROOT / "cluster_portal" / "templates").is_dir()
if IS_INSTALLED:
    BASE_DIR = ROOT / "cluster_portal"
    DATA_DIR = Path.home() / ".local" / "share" / "cluster-portal"
    # This is outside DATA_DIR, because `reset` empties that directory.
    ENV_FILE = Path.home() / ".config" / "cluster-portal.env"
else:
    BASE_DIR = ROOT
    DATA_DIR = ROOT / ".local"
    ENV_FILE = ROOT / ".env"
# The program that the user calls with `run` and `reset`.
COMMAND = "cluster-portal" if IS_INSTALLED else "make"
