"""The response for a file that the portal has generated. `uploads/kept.py` serves those that people have uploaded."""

from django.http import HttpRequest, HttpResponse
from django.utils.http import content_disposition_header
from django.views.decorators.csp import csp_override

CONTENT_TYPES = {
    "csv": "text/csv; charset=utf-8",
    "json": "application/json",
    "pdf": "application/pdf",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "xml": "application/xml",
    "zip": "application/zip",
}


def download_response(content: bytes, name: str, *, inline: bool = False) -> HttpResponse:
    """Send a file of the type that its name's extension says. The browser shows an `inline` PDF and saves the rest."""
    extension = name.rpartition(".")[2]
    headers = {"Content-Disposition": content_disposition_header(as_attachment=not inline, filename=name)}
    response = HttpResponse(content, content_type=CONTENT_TYPES[extension], headers=headers)
    if inline:
        # The site's Content Security Policy blocks the PDF viewer of some browsers. It must still apply to the view's
        # error pages, so only this response is exempt.
        return csp_override({})(lambda _request: response)(HttpRequest())
    return response
