"""What was typed into a form that could not be taken, because the session had ended or the form's token was stale.

It waits for an hour at most; the form's own page shows it after the log-in, in the browser that sent it. Nothing is
saved until the person sends the form again. A form whose address is not one person's own names the person whom it was
shown to in a hidden field, `person`: whoever else logs in at that computer does not see what was typed.

Anybody may send a form without a log-in, so that what waits is bounded: by its size, by the client, and by all there
is, of which the oldest goes first.
"""

import json
from collections.abc import Callable
from datetime import datetime, timedelta
from typing import TypeVar

from django.conf import settings
from django.http import HttpRequest, QueryDict
from django.http.response import HttpResponseBase
from django.utils import timezone
from django.utils.crypto import get_random_string

from cluster_portal.base.models import UnsentForm
from cluster_portal.base.requests.rate_limits import client, count_and_allow

View = TypeVar("View", bound=Callable[..., HttpResponseBase])
COOKIE = f"{settings.COOKIE_PREFIX}unsent"
SECONDS = 3600
BYTES_MAX = 32_000  # of one form: the longest, a member's page, has 13,000 characters
OF_ONE_CLIENT = 20  # in an hour
OF_ALL = 200


def keeps_typed(view: View) -> View:
    """Mark a view whose POST may wait: the view asks `typed` what to show again when it answers a GET."""
    vars(view)["keeps_typed"] = True
    return view


def keep(request: HttpRequest, view: Callable[..., HttpResponseBase], response: HttpResponseBase) -> bool:
    """Keep what was sent to `view`, and let `response` tell the browser where; false where there is nothing to keep or
    it is too much. Files are not kept.
    """
    if request.method != "POST" or not getattr(view, "keeps_typed", False):
        return False
    fields = {
        name: values
        for name, values in request.POST.lists()
        if name != "csrfmiddlewaretoken" and not name.endswith("-kept")
    }
    text = json.dumps(fields, ensure_ascii=False)
    if len(text.encode()) > BYTES_MAX or not count_and_allow("unsent", client(request), OF_ONE_CLIENT, SECONDS):
        return False
    key = get_random_string(32)
    UnsentForm.objects.filter(key=request.COOKIES.get(COOKIE, "")).delete()  # a browser has one
    UnsentForm.objects.create(key=key, path=request.path, fields=text)
    UnsentForm.objects.filter(pk__in=UnsentForm.objects.order_by("-kept_at").values("pk")[OF_ALL:]).delete()
    response.set_cookie(COOKIE, key, SECONDS, secure=settings.HTTPS, httponly=True, samesite="Lax")
    return True


def an_hour_ago() -> datetime:
    """What was kept before has waited in vain."""
    return timezone.now() - timedelta(seconds=SECONDS)


def typed(request: HttpRequest, path: str = "") -> QueryDict | None:
    """What waits for this page, or for the one at `path`, or None; sending its form again settles it."""
    key = request.COOKIES.get(COOKIE)
    kept = UnsentForm.objects.filter(key=key, kept_at__gt=an_hour_ago()).first() if key else None
    if not kept:
        return None
    path = path or request.path
    fields = QueryDict(mutable=True)
    for name, values in json.loads(kept.fields).items():
        fields.setlist(name, values)
    is_settled = request.method == "POST" and kept.path == path
    if is_settled or fields.get("person", "") not in ("", str(request.user.pk)):
        kept.delete()
        return None
    return fields if kept.path == path else None
