"""Logos and the pictures of posts, served by the portal itself: the storage may be a disk or a bucket."""

import re

from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import SuspiciousFileOperation
from django.core.files.storage import default_storage
from django.http import FileResponse, Http404, HttpRequest, HttpResponseBase, HttpResponseNotModified
from django.views.decorators.http import require_safe

from news.models import Post
from news.pictures import is_shown

# No part of a path may begin with a dot, which shuts out "..", hidden files and absolute paths alike.
PUBLIC_NAME = re.compile(r"(?:logos|news)/(?:(?!\.)[\w.-]+/)*(?!\.)[\w.-]+\.(png|jpg|jpeg|webp)")
CONTENT_TYPES = {"png": "image/png", "jpg": "image/jpeg", "jpeg": "image/jpeg", "webp": "image/webp"}
SAME = '"1"'  # the one version of a picture


@login_not_required
@require_safe
def media(request: HttpRequest, name: str) -> HttpResponseBase:
    """The picture `name`, streamed; 404 for what is outside these two folders, no picture, or in no post that the
    visitor sees.
    """
    match, is_logo = PUBLIC_NAME.fullmatch(name), name.startswith("logos/")
    if not match or not (is_logo or is_shown(name, Post.objects.with_files_for(request.user))):
        raise Http404
    # A stored name is never used twice, so a logo may be kept for long. A post may be closed at any time: browsers ask
    # again.
    headers = (
        {"Cache-Control": "public, max-age=31536000"}
        if is_logo
        else {"Cache-Control": "private, no-cache", "ETag": SAME}
    )
    if request.headers.get("If-None-Match") == SAME:
        return HttpResponseNotModified(headers=headers)
    try:
        file = default_storage.open(name)
    except (OSError, SuspiciousFileOperation) as error:
        raise Http404 from error
    response = FileResponse(file, content_type=CONTENT_TYPES[match[1]], headers=headers)
    response["X-Content-Type-Options"] = "nosniff"
    return response
