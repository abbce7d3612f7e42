"""A logo: a small new picture of what was uploaded."""

from typing import Any
from uuid import uuid4

from django import forms
from django.conf import settings
from django.core.files.base import ContentFile, File
from django.http import HttpRequest
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.uploads.pictures import KeepsPicture, redrawn

LOGO_SIDE = 480
LOGO_KINDS = ("image/svg+xml", "image/png", "image/jpeg", "image/webp")


class LogoInput(KeepsPicture, forms.ClearableFileInput):
    """Shows the logo that is there, and says so where it `waits` for the coordinator."""

    template_name = "members/logo_input.html"
    waits = False

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        context = super().get_context(name, value, attrs)
        context["widget"]["waits"] = self.waits
        return context


class LogoField(forms.FileField):
    """A picture of at most LOGO_MAX_BYTES; cleans to a new PNG no larger than 480 × 480."""

    widget: Any = LogoInput

    def widget_attrs(self, widget: forms.Widget) -> dict:
        return {**super().widget_attrs(widget), "accept": ",".join(LOGO_KINDS)}

    def to_python(self, data: Any) -> ContentFile | None:
        upload = super().to_python(data)
        if upload is None:
            return None
        outcome = getattr(upload, "outcome", None) or outcome_of(upload)
        if isinstance(outcome, forms.ValidationError):
            raise outcome
        self.widget.keep(upload.name, outcome)
        return outcome


def scale_logo(request: HttpRequest) -> None:
    """Have the chosen logo made small now, as it takes seconds: the form, which is checked under a lock,
    finds it done.
    """
    if upload := request.FILES.get("logo"):
        vars(upload)["outcome"] = outcome_of(upload)


def outcome_of(upload: File) -> ContentFile | forms.ValidationError:
    """The small picture made of an upload, or why there is none."""
    try:
        return small_png(upload)
    except forms.ValidationError as refusal:
        return refusal


def small_png(upload: File) -> ContentFile:
    """A PNG of at most LOGO_SIDE pixels a side. Raises ValidationError in words for the person."""
    if (upload.size or 0) > settings.LOGO_MAX_BYTES:
        size = {"max": settings.LOGO_MAX_BYTES // 1024**2}
        raise forms.ValidationError(_("The file is larger than %(max)d MB."), "too_big", size)
    small = redrawn(upload.read(), settings.LOGO_MAX_BYTES, LOGO_SIDE)
    return ContentFile(small, name=f"{uuid4().hex}.png")  # browsers keep it by its name
