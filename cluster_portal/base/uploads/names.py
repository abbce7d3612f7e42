"""Preservation of the original names of uploaded files.

A name is only displayed and suggested for downloads, where the browser adapts it to the file system. Stored files get
random names.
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

# Together with its extension, a name must fit a column of 200 characters.
_STEM_MAX = 190
# The part after the last dot of "Sutartis Nr. 5" or "Planas 2027.05" is not an extension.
_EXTENSION = re.compile(r"\.([a-z][a-z0-9]{0,4})$", re.IGNORECASE)


def clean_name_with_extension(name: str, extensions: Sequence[str]) -> str:
    """Return the cleaned and truncated file name, making sure that it ends in one of `extensions`.

    If its extension is missing or not listed, it gets the first one of the list instead.
    """
    extension = extensions[0]
    stem = clean_line(name)
    if typed := _EXTENSION.search(stem):
        stem = stem[: typed.start()]
        if typed[1].lower() in extensions:
            extension = typed[1]
    stem = stem[:_STEM_MAX].lstrip(". ").rstrip()
    return f"{stem or 'file'}.{extension}"


class _Parser(MultiPartParser):
    """A multipart parser that preserves file names more faithfully than Django's."""

    def sanitize_file_name(self, file_name: str) -> str | None:
        """Restore the characters of a file name that the browser has encoded or that Django would alter.

        Browsers percent-encode quotation marks and line breaks. Django would read the "&para" of "ES&parama.pdf" as an
        HTML entity, and drop no-break spaces.
        """
        decoded = file_name.replace("%22", '"').replace("%0D", " ").replace("%0A", " ")
        return super().sanitize_file_name(html.escape(clean_line(decoded)))


def _parse_multipart_body(
    request: HttpRequest, meta: dict[str, str], body: BytesIO | HttpRequest
) -> tuple[QueryDict, MultiValueDict[str, UploadedFile]]:
    """Parse a multipart body like `HttpRequest.parse_file_upload`, but keep special characters in file names."""
    return _Parser(meta, body, request.upload_handlers, request.encoding).parse()


class FileNamesMiddleware(MiddlewareMixin):
    """Make the request parse uploads with `_Parser`, for which Django has no setting.

    This middleware must run before anything reads `request.POST`.
    """

    def process_request(self, request: HttpRequest) -> None:
        """Make the request parse uploads with a parser that keeps special characters in file names."""
        vars(request)["parse_file_upload"] = partial(_parse_multipart_body, request)
