"""Temporary storage for form input that was rejected because the session or the CSRF token had expired.

The input is stored for at most an hour. After logging in, the user sees it again on the form's page, in the browser
that submitted it. Nothing is saved until the form is submitted again. If several users share a form's URL, the form
must name its user in the hidden field `person`. Someone else who logs in on that computer then does not see the input.

Anonymous visitors can submit forms, so the storage is limited per form, per client and in total. When the total is
exceeded, the oldest entries are deleted.
"""

import json
from collections.abc import Callable
from datetime import datetime, timedelta

from django.conf import settings
from django.http import HttpRequest, QueryDict
from django.http.response import HttpResponseBase
from django.utils import timezone
from django.utils.crypto import get_random_string

from cluster_portal.base.models import UnsentForm
from cluster_portal.base.requests.rate_limits import client_ip, count_and_check_limit

COOKIE = f"{settings.COOKIE_PREFIX}unsent"
LIFETIME_SECONDS = 3600
# The maximum size of one form. The longest one, a member's page, has 13,000 characters.
BYTES_MAX = 32_000
# The number of forms that one client may store in an hour.
FORMS_PER_CLIENT = 20
# The number of forms that are stored in total.
STORED_FORMS_MAX = 200


def preserves_unsent_input[View: Callable[..., HttpResponseBase]](view: View) -> View:
    """Mark a view so that form input posted to it after the session expired is stored instead of being lost.

    After the user has logged in again, the view gets the input back by calling `recover_unsent_input`.
    """
    vars(view)["preserves_unsent_input"] = True
    return view


def store_unsent_input(request: HttpRequest, view: Callable[..., HttpResponseBase], response: HttpResponseBase) -> bool:
    """Store a rejected POST's form input so that it can be restored after a log-in, and return whether it was stored.

    A cookie with its key is set on `response`. Nothing is stored if the request is not a POST, `view` is not marked
    with `preserves_unsent_input`, or a size or rate limit is exceeded. Files are never stored.
    """
    if request.method != "POST" or not getattr(view, "preserves_unsent_input", False):
        return False
    fields = {
        name: values
        for name, values in request.POST.lists()
        if name != "csrfmiddlewaretoken" and not name.endswith("-kept")
    }
    text = json.dumps(fields, ensure_ascii=False)
    if len(text.encode()) > BYTES_MAX:
        return False
    if not count_and_check_limit("unsent", client_ip(request), amount=FORMS_PER_CLIENT, seconds=LIFETIME_SECONDS):
        return False
    key = get_random_string(32)
    # Each browser has at most one stored form.
    UnsentForm.objects.filter(key=request.COOKIES.get(COOKIE, "")).delete()
    UnsentForm.objects.create(key=key, path=request.path, fields=text)
    oldest = UnsentForm.objects.order_by("-kept_at").values("pk")[STORED_FORMS_MAX:]
    UnsentForm.objects.filter(pk__in=oldest).delete()
    response.set_cookie(COOKIE, key, max_age=LIFETIME_SECONDS, secure=settings.HTTPS, httponly=True, samesite="Lax")
    return True


def expiry_cutoff() -> datetime:
    """Return the time before which stored forms have expired."""
    return timezone.now() - timedelta(seconds=LIFETIME_SECONDS)


def recover_unsent_input(request: HttpRequest, path: str = "") -> QueryDict | None:
    """Return the input that the user posted to this page after their session had expired, to refill the form.

    Return None if none is stored. Pass `path` to get the input of another page. If this request submits the form again,
    or the input belongs to another user, the input is deleted and None is returned.
    """
    key = request.COOKIES.get(COOKIE)
    if not key:
        return None
    stored = UnsentForm.objects.filter(key=key, kept_at__gt=expiry_cutoff()).first()
    if stored is None:
        return None
    fields = QueryDict(mutable=True)
    for name, values in json.loads(stored.fields).items():
        fields.setlist(name, values)
    is_for_this_page = stored.path == (path or request.path)
    is_resubmitted = request.method == "POST" and is_for_this_page
    if is_resubmitted or fields.get("person", "") not in ("", str(request.user.pk)):
        stored.delete()
        return None
    if not is_for_this_page:
        return None
    return fields
