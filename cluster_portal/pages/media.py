"""The view that serves uploaded logos, photographs and the pictures of posts, whether on disk or in a bucket."""

import re

from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import SuspiciousFileOperation
from django.http import FileResponse, Http404, HttpRequest, HttpResponseBase, HttpResponseNotModified
from django.views.decorators.http import require_safe

from cluster_portal.base.uploads.light_copies import open_picture, stored_photo_name
from cluster_portal.base.uploads.photos import SMALL_ENDING, large_file_name
from cluster_portal.desk.permissions import is_coordinator
from members.models import Member
from members.permissions import members_editable_by
from news.models import Post
from news.permissions import may_open_picture
from news.pictures import is_shown_in_posts

# No segment of the path may be empty or begin with a dot. That excludes "..", hidden files and absolute paths.
PUBLIC_NAME = re.compile(r"(logos|site|photos|news)/(?:(?!\.)[\w.-]+/)*(?!\.)[\w.-]+\.(png|jpg|jpeg|webp)")
CONTENT_TYPES = {"png": "image/png", "jpg": "image/jpeg", "jpeg": "image/jpeg", "webp": "image/webp"}
# A file name is never reused for another picture, so one constant ETag is enough.
ETAG = '"1"'
# This is for pictures that are always public.
FOR_A_YEAR = {"Cache-Control": "public, max-age=31536000"}
# This is for pictures that may stop being public. Only a browser that has already shown one may keep it, and no proxy.
FOR_A_DAY = {"Cache-Control": "private, max-age=86400", "ETag": ETAG}
# The visitor may lose access at any time, so the browser must ask again whenever it shows the picture.
REVALIDATED = {"Cache-Control": "private, no-cache", "ETag": ETAG}


@login_not_required
@require_safe
def serve_picture(request: HttpRequest, name: str) -> HttpResponseBase:
    """Stream a picture from the storage. Raise Http404 for any other file, or if the visitor may not open it."""
    match = PUBLIC_NAME.fullmatch(name)
    if not match:
        raise Http404
    folder, extension = match.groups()
    if folder == "news":
        headers = _post_picture_headers_or_404(request, stored_photo_name(name))
    elif folder == "photos":
        headers = _member_photo_headers_or_404(request, stored_photo_name(name))
    else:
        headers = FOR_A_YEAR
    if request.headers.get("If-None-Match") == ETAG:
        return HttpResponseNotModified(headers=headers)
    try:
        file = open_picture(name)
    except (OSError, SuspiciousFileOperation) as error:
        raise Http404 from error
    response = FileResponse(file, content_type=CONTENT_TYPES[extension], headers=headers)
    response["X-Content-Type-Options"] = "nosniff"
    return response


def _post_picture_headers_or_404(request: HttpRequest, name: str) -> dict[str, str]:
    """Return the caching headers of a post's picture, or raise Http404 if the visitor may not open it.

    Browsers keep only the small copies of public posts, of which a list shows a dozen at once.
    """
    if name.endswith(SMALL_ENDING) and is_shown_in_posts(name, Post.objects.published()):
        return FOR_A_DAY
    if may_open_picture(request.user, name):
        return REVALIDATED
    raise Http404


def _member_photo_headers_or_404(request: HttpRequest, name: str) -> dict[str, str]:
    """Return the caching headers of a member's photograph, or raise Http404 if the visitor may not open it.

    It is public while its member is active. Otherwise only the member's editors and the desk's staff may open it.
    """
    large = large_file_name(name)
    if Member.objects.public().filter(photos__file=large).exists():
        return FOR_A_DAY
    if is_coordinator(request.user) or members_editable_by(request.user).filter(photos__file=large).exists():
        return REVALIDATED
    raise Http404
