"""Importing and exporting members, at the desk and with the command."""

from io import StringIO
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.urls import reverse

PAGE = "/admin/members/transfer/import/"


def choose(desk, content: bytes | str, name: str = "nariai.csv") -> Any:
    """Upload a file for import and return the page that follows."""
    file = SimpleUploadedFile(name, content.encode() if isinstance(content, str) else content)
    return desk.post(PAGE, {"file": file, "choose": ""}, follow=True)


def press(desk, page) -> Any:
    """Confirm the import that `page` previews."""
    return desk.post(PAGE, {"import": page.context["seen"]}, follow=True)


def download(desk, question: str = "", **chosen) -> bytes:
    chosen = {"what": "members", "words": "people", "ending": "xlsx", **chosen}
    return b"".join(desk.post(f"{reverse('admin:members_member_export')}{question}", chosen))


def load(tmp_path, content: str | bytes, **options) -> tuple[str, str]:
    file = tmp_path / "members.csv"
    file.write_bytes(content if isinstance(content, bytes) else content.encode())
    out = StringIO()
    err = StringIO()
    try:
        call_command("import_members", file, stdout=out, stderr=err, **options)
    except CommandError as error:
        err.write(str(error))
    return out.getvalue(), err.getvalue()
