"""What stands before the desk's pages: checks (see `contents.py`), each of which answers in their place until it is
met.
"""

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.http import HttpRequest
from django.http.response import HttpResponseBase

from cluster_portal.desk.permissions import is_coordinator

Check = Callable[[HttpRequest], HttpResponseBase | None]
CHECKS: list[Check] = []  # asked before each page of the desk, for who may see it; None lets the person in


def answer_before(request: HttpRequest) -> HttpResponseBase | None:
    """What is answered in place of the desk's page, or None."""
    return next((answer for check in CHECKS if (answer := check(request))), None)


def asks_staff(view: Callable[..., HttpResponseBase]) -> Callable[..., HttpResponseBase]:
    """For a page elsewhere that shows the coordinator's staff what they see by that right: they are asked the same."""

    @wraps(view)
    def checked(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        instead = answer_before(request) if is_coordinator(request.user) else None
        return instead or view(request, *args, **kwargs)

    return checked
