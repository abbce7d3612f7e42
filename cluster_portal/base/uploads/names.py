"""The names of uploaded files stay as people saved them.

They are only shown and offered for downloads, where the browser adapts them to its disk. Stored files get random names.
"""

import html
import re
from collections.abc import Sequence
from functools import partial
from io import BytesIO

from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, QueryDict
from django.http.multipartparser import MultiPartParser
from django.utils.datastructures import MultiValueDict
from django.utils.deprecation import MiddlewareMixin

from cluster_portal.base.text.cleaning import clean_line

_STEM_MAX = 190  # With its extension a name fits a column of 200 characters.
# What follows the last dot of "Sutartis Nr. 5" or "Planas 2027.05" is no extension.
_EXTENSION = re.compile(r"\.([a-z][a-z0-9]{0,4})$", re.IGNORECASE)


def with_extension(name: str, extensions: Sequence[str]) -> str:
    """The name with one of the extensions that fit its content: its own if that is among them, otherwise the first."""
    extension = extensions[0]
    stem = clean_line(name)
    if typed := _EXTENSION.search(stem):
        stem = stem[: typed.start()]
        if typed[1].lower() in extensions:
            extension = typed[1]
    stem = stem[:_STEM_MAX].lstrip(". ").rstrip()
    return f"{stem or 'file'}.{extension}"


class _Parser(MultiPartParser):
    def sanitize_file_name(self, file_name: str) -> str | None:
        """Undo what happens to a name on its way.

        Browsers send quotation marks and line breaks percent-encoded. Django would read the "&para" of "ES&parama.pdf"
        as an HTML entity, and drop no-break spaces.
        """
        decoded = file_name.replace("%22", '"').replace("%0D", " ").replace("%0A", " ")
        return super().sanitize_file_name(html.escape(clean_line(decoded)))


def _parse(
    request: HttpRequest, meta: dict[str, str], body: BytesIO | HttpRequest
) -> tuple[QueryDict, MultiValueDict[str, UploadedFile]]:
    return _Parser(meta, body, request.upload_handlers, request.encoding).parse()


class FileNamesMiddleware(MiddlewareMixin):
    """Has uploads parsed by the parser above, for which Django has no setting. It must run before the form is read."""

    def process_request(self, request: HttpRequest) -> None:
        vars(request)["parse_file_upload"] = partial(_parse, request)
