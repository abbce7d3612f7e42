"""The files of a post at the desk: choosing several at once."""

from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads import inspection
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, checked
from cluster_portal.base.uploads.chosen import KeepsFiles
from news.models import Document


class DocumentsInput(KeepsFiles):
    allow_multiple_selected = True


class DocumentsField(forms.FileField):
    """Cleans to what `checked` makes of each file."""

    widget = DocumentsInput(
        attrs={"accept": ",".join([ACCEPT["accept"], *(f".{ending}" for ending in inspection.OFFICE_KINDS)])}
    )

    def clean(self, data: Any, initial: Any = None) -> list[CheckedFile]:
        files, faults = [], []
        for upload in data or []:
            try:
                files.append(checked(upload, takes_office=True))
            except ValidationError as refusal:  # of several files, the person must know which
                name = clean_line(upload.name)
                faults += [why if name in why else f"{name}: {why}" for why in refusal.messages]
        for file in files:
            self.widget.keep(file.name, file.content)
        if faults:
            raise ValidationError(faults)
        return files

    def has_changed(self, initial: Any, data: Any) -> bool:
        return bool(data)


def as_choice(file: Document) -> SafeString:
    """With its time, which tells a corrected file from the old one of that name."""
    moment = short_date(file.uploaded_at)
    return format_html('<span><a href="{}">{}</a> <small>{}</small></span>', file.get_absolute_url(), file.name, moment)


def refuse_too_many(count: int) -> None:
    if count > settings.ATTACHMENTS_MAX:
        raise ValidationError(_("A post can have at most %(count)d files.") % {"count": settings.ATTACHMENTS_MAX})
