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


def run_entry_checks(request: HttpRequest) -> HttpResponseBase | None:
    """Run the checks that staff must pass before any admin page, such as two-factor authentication.

    Return the response of the first check that fails, to send instead of the page, or None if all pass. The checks are
    the functions in `CHECKS`.
    """
    for check in CHECKS:
        if response := check(request):
            return response
    return None


def staff_entry_checks_required(view: Callable[..., HttpResponseBase]) -> Callable[..., HttpResponseBase]:
    """Decorate a view outside the admin, so that staff must first pass checks such as two-factor authentication.

    The checks are the same as for admin pages. Use this where staff see something because they are staff. Other users
    are not checked.
    """

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if is_coordinator(request.user):
            response = run_entry_checks(request)
            if response:
                return response
        return view(request, *args, **kwargs)

    return wrapper
