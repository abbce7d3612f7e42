"""The browser of the journeys and of the benchmarks: Chromium, from Debian.

Its headless shell opens a window with a quarter of the work of the whole browser (0.2 s instead of 0.75 s of processor
time), and the journeys open hundreds. Only the whole browser keeps pages for Back.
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
