"""Compile the given .po files, or else whatever is missing or stale: `python deploy/catalogues.py [FILE.po …]`.

The serving release's `portal upgrade` calls the new release's script, with the files, so its arguments must stay.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from cluster_portal.base.catalogues import compile_file, stale_sources

if __name__ == "__main__":
    for name in sys.argv[1:] or stale_sources():
        compile_file(Path(name))
