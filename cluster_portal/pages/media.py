"""The view that serves members' logos and the pictures of posts, whether they are on disk or in a bucket."""

import re

from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import SuspiciousFileOperation
from django.core.files.storage import default_storage
from django.http import FileResponse, Http404, HttpRequest, HttpResponseBase, HttpResponseNotModified
from django.views.decorators.http import require_safe

from news.permissions import may_open_picture

# No segment of the path may be empty or begin with a dot. That excludes "..", hidden files and absolute paths.
PUBLIC_NAME = re.compile(r"(?:logos|news)/(?:(?!\.)[\w.-]+/)*(?!\.)[\w.-]+\.(png|jpg|jpeg|webp)")
CONTENT_TYPES = {"png": "image/png", "jpg": "image/jpeg", "jpeg": "image/jpeg", "webp": "image/webp"}
# A file name is never reused for other content, so one constant ETag is enough.
ETAG = '"1"'


@login_not_required
@require_safe
def media(request: HttpRequest, name: str) -> HttpResponseBase:
    """Stream a logo or a post's picture from the storage.

    Raise Http404 for any other file, and for a picture that the visitor may not open.
    """
    match = PUBLIC_NAME.fullmatch(name)
    if not match:
        raise Http404
    if name.startswith("logos/"):
        # A new logo gets a new name, so browsers may cache this one for a year.
        headers = {"Cache-Control": "public, max-age=31536000"}
    elif may_open_picture(request.user, name):
        # The visitor may lose access to the post at any time, so browsers must revalidate its pictures.
        headers = {"Cache-Control": "private, no-cache", "ETag": ETAG}
    else:
        raise Http404
    if request.headers.get("If-None-Match") == ETAG:
        return HttpResponseNotModified(headers=headers)
    try:
        file = default_storage.open(name)
    except (OSError, SuspiciousFileOperation) as error:
        raise Http404 from error
    response = FileResponse(file, content_type=CONTENT_TYPES[match[1]], headers=headers)
    response["X-Content-Type-Options"] = "nosniff"
    return response
