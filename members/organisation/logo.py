"""The form field for a member's logo. An upload is never stored as it is, but re-encoded as a small PNG."""

from typing import Any, cast
from uuid import uuid4

from django import forms
from django.conf import settings
from django.core.files.base import ContentFile, File
from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.pictures import LOGO_TYPES, KeepsPicture, reencode_in_sandbox

LOGO_SIDE = 480
LOGO_HINT = _(
    "Use a logo for a white background, where white letters would vanish. SVG, PNG, JPEG, WebP or AVIF, up to 5 MB."
)


class LogoInput(KeepsPicture, forms.ClearableFileInput):
    """A file input that shows the current logo, with a note if it `waits` for the coordinator's approval."""

    template_name = "members/logo_input.html"
    waits = False

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Add `widget.waits` to the context, which is true if the shown logo still needs the coordinator's approval."""
        context = super().get_context(name, value, attrs)
        context["widget"]["waits"] = self.waits
        return context


class LogoField(UploadField[ContentFile]):
    """An image upload of at most LOGO_MAX_BYTES. It cleans to a new PNG no larger than 480 × 480 pixels."""

    widget = LogoInput

    def widget_attrs(self, widget: forms.Widget) -> dict:
        return {**super().widget_attrs(widget), "accept": LOGO_TYPES}

    def check(self, upload: UploadedFile) -> ContentFile:
        return resize_to_png(upload)

    def keep(self, name: str, checked: ContentFile) -> None:
        cast(LogoInput, self.widget).keep(name, checked)


def resize_to_png(upload: File) -> ContentFile:
    """Return the uploaded image as a PNG with a random name, at most LOGO_SIDE pixels wide and high.

    Raises ValidationError if the file is too large or is not a usable image.
    """
    if (upload.size or 0) > settings.LOGO_MAX_BYTES:
        params = {"max": settings.LOGO_MAX_BYTES // 1024**2}
        raise forms.ValidationError(_("The file is larger than %(max)d MB."), code="too_big", params=params)
    return as_logo_file(reencode_in_sandbox(upload.read(), settings.LOGO_MAX_BYTES, LOGO_SIDE))


def as_logo_file(png: bytes) -> ContentFile:
    # Browsers cache a logo by its file name, so each one gets a new name.
    return ContentFile(png, name=f"{uuid4().hex}.png")
