"""The files of a post at the desk: choosing several at once."""

from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, checked, size_limit


class DocumentsInput(forms.FileInput):
    allow_multiple_selected = True


class DocumentsField(forms.FileField):
    """Cleans to what `checked` makes of each file."""

    widget = DocumentsInput(
        attrs={"accept": ",".join([ACCEPT["accept"], *(f".{ending}" for ending in inspection.OFFICE_KINDS)])}
    )

    def clean(self, data: Any, initial: Any = None) -> list[CheckedFile]:
        uploads = data or []
        refuse_too_many(len(uploads))  # before any is read
        for upload in uploads:  # of several, the person must know which
            if not 0 < upload.size <= settings.ATTACHMENT_MAX_BYTES:
                words = _("“%(name)s” is empty, or larger than %(size)s.")
                raise ValidationError(words % {"name": upload.name, "size": size_limit()})
        return [checked(upload, takes_office=True) for upload in uploads]

    def has_changed(self, initial: Any, data: Any) -> bool:
        return bool(data)


def refuse_too_many(count: int) -> None:
    if count > settings.ATTACHMENTS_MAX:
        raise ValidationError(_("A post can have at most %(count)d files.") % {"count": settings.ATTACHMENTS_MAX})
