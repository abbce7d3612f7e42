"""The labels and the limit of a post's files in its form."""

from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from news.models import Document


def file_checkbox_label(file: Document) -> SafeString:
    """Return the HTML label of the checkbox that removes an attached file: a link to it and its upload time.

    The time distinguishes files that have the same name.
    """
    moment = short_date(file.uploaded_at)
    return format_html('<span><a href="{}">{}</a> <small>{}</small></span>', file.get_absolute_url(), file.name, moment)


def validate_file_count(count: int) -> None:
    if count > settings.ATTACHMENTS_MAX:
        raise ValidationError(_("A post can have at most %(count)d files.") % {"count": settings.ATTACHMENTS_MAX})
