"""Per-process limits on concurrent expensive work, so that other requests are still answered quickly."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps
from threading import BoundedSemaphore
from typing import Any

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import render


class Busy(Exception):
    """A `ConcurrencyLimit` has no free slot, and its queue is full or the wait has timed out."""


class ConcurrencyLimit:
    """Let `at_once` threads work and `waiting` more queue. Any further thread gets `Busy` immediately.

    Keep the queue short: each waiting request occupies one of the web server's few threads (see `Procfile`).
    """

    # The longest time that a thread waits in the queue.
    SECONDS = 20

    def __init__(self, at_once: int, waiting: int = 0) -> None:
        """Allow `at_once` threads to work at the same time, and `waiting` more to queue for a free slot."""
        self._admitted = BoundedSemaphore(at_once + waiting)
        self._work = BoundedSemaphore(at_once)

    @contextmanager
    def occupy_slot(self) -> Iterator[None]:
        """Occupy a slot for the duration of the `with` block. Raises Busy if none becomes free."""
        if not self._admitted.acquire(blocking=False):
            raise Busy
        try:
            if not self._work.acquire(timeout=self.SECONDS):
                raise Busy
            try:
                yield
            finally:
                self._work.release()
        finally:
            self._admitted.release()


def respond_503_when_busy(view: Callable[..., HttpResponseBase]) -> Callable[..., HttpResponseBase]:
    """Decorate a view so that it responds with 503 and a Retry-After header when it raises `Busy`."""

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        try:
            return view(request, *args, **kwargs)
        except Busy:
            response = render(request, "busy.html", status=503)
            response["Retry-After"] = "10"
            return response

    return wrapper
