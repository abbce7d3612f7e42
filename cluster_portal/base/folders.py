"""Where the portal's files are: all in its repository, or, where it was installed as a package, in that and in the
person's home.
"""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]  # the packages are imported from here
IS_INSTALLED = (ROOT / "cluster_portal" / "templates").is_dir()  # where pyproject.toml puts them
if IS_INSTALLED:
    BASE_DIR = ROOT / "cluster_portal"
    DATA_DIR = Path.home() / ".local" / "share" / "cluster-portal"
    ENV_FILE = Path.home() / ".config" / "cluster-portal.env"  # `reset` empties the folder above
else:
    BASE_DIR, DATA_DIR, ENV_FILE = ROOT, ROOT / ".local", ROOT / ".env"
COMMAND = "cluster-portal" if IS_INSTALLED else "make"  # what a person calls with `run` and `reset`
