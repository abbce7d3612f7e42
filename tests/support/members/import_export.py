"""Importing and exporting members, at the desk and with the command."""

from io import StringIO
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.urls import reverse

from tests.support.forms import filled_in

PAGE = "/admin/members/transfer/import/"


def choose(desk, content: bytes | str, name: str = "nariai.csv") -> Any:
    """Upload a file for import and return the page that follows."""
    file = SimpleUploadedFile(name, content.encode() if isinstance(content, str) else content)
    return desk.post(PAGE, {"file": file, "choose": ""}, follow=True)


def preview(desk, content):
    """Upload the list, and accept the proposed columns if the desk asks."""
    page = choose(desk, content)
    if not page.context["is_matching"]:
        return page
    return desk.post(PAGE, filled_in(page) | {"match": ""}, follow=True)


def press(desk, page, button: str = "import", typed: dict[str, str] | None = None, tick: str = "all") -> Any:
    """Send the form of the preview `page`.

    `typed` has new values for its cells, by names such as "2-joined_on". `tick` names the ticked boxes.
    """
    cells = {cell["field_name"]: cell["value"] for cell in page.context["upload"].outcome.get("cells", [])}
    cells |= {f"cell-{name}": value for name, value in (typed or {}).items()}
    cells |= {f"take-{box}": "on" for box in tick.split()}
    return desk.post(PAGE, {button: page.context["seen"], **cells}, follow=True)


def differences(page) -> dict[str, list[list[str]]]:
    """Return, by box, the member's name and the old and new value of each difference that the preview `page` shows."""
    groups = page.context["outcome"].differences
    return {group["box"]: [[name, old, new] for name, _label, old, new in group["rows"]] for group in groups}


def cells_to_check(page, *keys: str) -> list[tuple]:
    """Return these details of each cell that the preview `page` asks to check."""
    return [tuple(cell[key] for key in keys) for cell in page.context["upload"].outcome["cells"]]


def download(desk, question: str = "", **chosen) -> bytes:
    chosen = {"what": "members", "words": "people", "ending": "xlsx", **chosen}
    return b"".join(desk.post(f"{reverse('admin:members_member_export')}{question}", chosen))


def load(tmp_path, content: str | bytes, **options) -> tuple[str, str]:
    """Run the command, with `--replace` unless `options` say otherwise. Return its output and its errors."""
    options.setdefault("replace", True)
    file = tmp_path / "members.csv"
    file.write_bytes(content if isinstance(content, bytes) else content.encode())
    out = StringIO()
    err = StringIO()
    try:
        flags = [f"--{name.replace('_', '-')}" for name, is_set in options.items() if is_set]
        call_command("import_members", file, *flags, stdout=out, stderr=err)
    except CommandError as error:
        err.write(str(error))
    return out.getvalue(), err.getvalue()
