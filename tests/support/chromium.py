"""Paths and options of Debian's Chromium, which the journeys and the benchmarks use.

The headless shell is preferred because the journeys open hundreds of windows, and it needs 0.2 s of CPU time for each
instead of 0.75 s. Only the full browser has a back/forward cache.
"""

import os
import shutil

WHOLE_CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
CHROMIUM = shutil.which("chromium-headless-shell") or WHOLE_CHROMIUM
OPTIONS = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    *(["--no-sandbox"] if os.geteuid() == 0 else []),
]
