"""Remembering a function's results until the end of a request that only reads.

A page asks the same question, such as who the user acts for, from its view, its querysets and its menus. Nothing is
remembered during a POST, in a task or in a command, because those change data and must check again after a lock.
"""

from collections.abc import Callable, Hashable
from contextvars import ContextVar
from functools import wraps
from typing import cast

from django.http import HttpRequest
from django.http.response import HttpResponseBase

# The results by function and arguments. It is None outside a GET or HEAD request.
_results: ContextVar[dict[Hashable, object] | None] = ContextVar("results of this request", default=None)


def memo_middleware(get_response: Callable[[HttpRequest], HttpResponseBase]) -> Callable:
    """Return middleware that gives each GET or HEAD request an empty memo for `cache_per_request`."""

    def middleware(request: HttpRequest) -> HttpResponseBase:
        if request.method not in ("GET", "HEAD"):
            return get_response(request)
        token = _results.set({})
        try:
            return get_response(request)
        finally:
            _results.reset(token)

    return middleware


def cache_per_request[*Arguments, Result](function: Callable[[*Arguments], Result]) -> Callable[[*Arguments], Result]:
    """Decorate a function so that a GET or HEAD request calls it only once with the same arguments.

    The result is shared, so callers must not modify it.
    """

    @wraps(function)
    def remembering(*arguments: *Arguments) -> Result:
        results = _results.get()
        if results is None:
            return function(*arguments)
        key = (function, arguments)
        if key not in results:
            results[key] = function(*arguments)
        return cast(Result, results[key])

    return remembering
