"""Rendering a long PDF with stored pictures in a process of its own.

Typst keeps what it has laid out in memory, about 160 MB for a catalogue of 300 members, and only the end of a process
gives that back. The sandbox is not used: the pictures are the portal's own copies, and uploads would have to wait.
"""

import json
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from django.core.files.storage import default_storage
from django.utils import timezone

from cluster_portal.base.concurrency import Busy
from cluster_portal.reports import typesetting
from cluster_portal.reports.documents import LAYOUTS, layout_data
from cluster_portal.reports.glyphs import FONTS
from cluster_portal.reports.typesetting import Frame, Job

TIMEOUT_SECONDS = 50


def render_illustrated_pdf(
    layout: str, words: dict[str, object], pictures: dict[str, Frame], **others: object
) -> bytes:
    """Render a PDF like `render_branded_pdf`, or raise Busy if the machine has no time for it.

    `pictures` has the names of stored pictures. Under these names, the layout's input `pictures` has the files to show.
    """
    job = Job(
        layout=str(LAYOUTS / layout),
        data=layout_data(words, **others),
        timestamp=int(timezone.now().timestamp()),
        font_folder=str(FONTS),
        pictures=pictures,
    )
    with TemporaryDirectory() as folder:
        for name in pictures:
            _copy_stored_file(name, Path(folder, name))
        command = [sys.executable, "-EP", typesetting.__file__]
        try:
            return subprocess.check_output(  # noqa: S603 (the program is our own, and the texts are only its input)
                command, input=json.dumps(job).encode(), cwd=folder, env={}, timeout=TIMEOUT_SECONDS
            )
        except subprocess.TimeoutExpired as timeout:
            raise Busy from timeout


def _copy_stored_file(name: str, copy: Path) -> None:
    with suppress(FileNotFoundError), default_storage.open(name) as file:
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(file.read())
