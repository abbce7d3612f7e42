"""Checks that run before every page of the desk. A check that fails returns a response in place of the page."""

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.http import HttpRequest
from django.http.response import HttpResponseBase

from cluster_portal.desk.permissions import is_coordinator

Check = Callable[[HttpRequest], HttpResponseBase | None]
# `contents.py` fills this list. The checks run only for staff, and a check returns None to let the user in.
CHECKS: list[Check] = []


def answer_before(request: HttpRequest) -> HttpResponseBase | None:
    """Run the desk's entrance checks and return the response of the first one that fails, or None if all pass."""
    for check in CHECKS:
        if response := check(request):
            return response
    return None


def asks_staff(view: Callable[..., HttpResponseBase]) -> Callable[..., HttpResponseBase]:
    """Decorate a view outside the desk, so that staff must pass the desk's entrance checks first.

    Use it where staff see something because they are staff. Other users are not checked.
    """

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if is_coordinator(request.user):
            response = answer_before(request)
            if response:
                return response
        return view(request, *args, **kwargs)

    return wrapper
