"""Filling in and saving the desk's pages of the cluster's identity."""

import re
from io import BytesIO
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from PIL import Image

from cluster_portal.identity.models import Identity
from tests.support.markup import markup

ADDRESS = "/admin/identity/identity/1/change/"


def filled_in(response: Any) -> dict[str, Any]:
    """Return the POST data for the page's unchanged form, including any upload that the form has retained."""
    form = response.context["adminform"].form
    values = {name: form[name].value() for name in form.fields if name != "mark"}
    if "mark" in form.fields:
        values["mark-kept"] = "".join(re.findall('name="mark-kept" value="([^"]+)"', markup(response)))
    return {name: "" if value is None else str(value) for name, value in values.items()}


def page(part: str) -> str:
    return f"{ADDRESS}?part={part}"


def save(desk: Client, part: str, **changed: Any) -> Any:
    """Open the page `part`, submit its form with the `changed` fields, and return the response."""
    return desk.post(page(part), {**filled_in(desk.get(page(part))), **changed})


def upload(picture: str | bytes) -> SimpleUploadedFile:
    return SimpleUploadedFile("logotipas", picture.encode() if isinstance(picture, str) else picture)


def faults(response: Any) -> dict[str, list[str]]:
    return dict(response.context["adminform"].form.errors)


def stored(*names: str) -> tuple:
    return Identity.objects.values_list(*names).get()


def png(width: int, height: int) -> bytes:
    file = BytesIO()
    Image.new("RGB", (width, height), "#7a1f5c").save(file, "PNG")
    return file.getvalue()
