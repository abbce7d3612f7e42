"""The views for unknown URLs, server errors and CSRF failures."""

import errno
import sys
from contextlib import suppress

from django.conf import settings
from django.contrib import messages
from django.core.validators import slug_re
from django.db import InterfaceError, OperationalError
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import is_valid_path
from django.utils.text import slugify
from django.utils.translation import gettext as _
from django.views import csrf, defaults

from cluster_portal.base.database import is_database_outage
from cluster_portal.base.forms import unsent
from cluster_portal.base.uploads.files import NoStorage
from news.questions.asking import typed_replies
from news.slugs import find_public_post

# The disk is full, over its quota or read-only.
DISK_ERRORS = {errno.ENOSPC, errno.EDQUOT, errno.EROFS}


def page_not_found(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Lead an address of a former website, such as /2019/10/02/slug/, to the public post or page with that slug.

    The redirect is temporary, because the slug may be given to another post.
    """
    ending = request.path.rstrip("/").rpartition("/")[2]
    if request.resolver_match:
        # The former website may have had pages where the portal has its members or posts.
        is_own_url = request.resolver_match.kwargs != {"slug": ending}
    else:
        # `CommonMiddleware` redirects a URL of the portal that only lacks its final slash.
        is_own_url = bool(is_valid_path(f"{request.path_info}/"))
    if request.method in ("GET", "HEAD") and "." not in ending and not is_own_url:
        with suppress(InterfaceError, OperationalError):
            # An old address may have Lithuanian letters, which a slug cannot.
            for slug in dict.fromkeys([ending, slugify(ending)]):
                if slug_re.match(slug) and (post := find_public_post(slug)):
                    return redirect(post)
    return defaults.page_not_found(request, exception)


def server_error(request: HttpRequest) -> HttpResponse:
    """Render the error page without the database: 503 if the database or file storage is unavailable, or else 500."""
    error = sys.exc_info()[1]
    if is_database_outage(error):
        return HttpResponse(render_to_string("503.html"), status=503, headers={"Retry-After": "10"})
    if isinstance(error, NoStorage) or (isinstance(error, OSError) and error.errno in DISK_ERRORS):
        return HttpResponse(render_to_string("503_files.html"), status=503, headers={"Retry-After": "600"})
    return HttpResponse(render_to_string("500.html"), status=500)


def csrf_failure(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Handle a CSRF failure by showing the form again with the user's input, where that is safe and possible.

    A token goes stale when the user logs in in another window. A request from another site, or from a browser without
    the CSRF cookie, gets the normal CSRF error page.
    """
    is_same_origin = request.headers.get("Origin") == f"{request.scheme}://{request.get_host()}"
    has_csrf_cookie = settings.CSRF_COOKIE_NAME in request.COOKIES
    back_to_form = redirect(request.get_full_path())
    if is_same_origin and has_csrf_cookie and request.resolver_match:
        input_was_stored = unsent.store_unsent_input(request, request.resolver_match.func, back_to_form)
        if input_was_stored:
            messages.warning(request, _("The form had expired, so nothing is saved yet."))
            return back_to_form
    if is_same_origin and (typed := typed_replies(request.POST)):
        return render(request, "403_csrf.html", {"typed": typed}, status=403)
    return csrf.csrf_failure(request, reason)
