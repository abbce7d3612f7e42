"""Work that takes much of the machine, a few at a time in a process, so that the others' pages still come at once."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps
from threading import BoundedSemaphore
from typing import Any

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.shortcuts import render


class Busy(Exception):
    """So many are at it, and waiting, that another one would hold up everybody."""


class ConcurrencyLimit:
    """`at_once` may work at the same time and `waiting` more wait for them; whoever comes then is told so at once.

    Each that waits takes a thread of the web server, of which it has few (`Procfile`).
    """

    SECONDS = 20  # that one waits at most

    def __init__(self, at_once: int, waiting: int = 0) -> None:
        self._room, self._work = BoundedSemaphore(at_once + waiting), BoundedSemaphore(at_once)

    @contextmanager
    def slot(self) -> Iterator[None]:
        """Do the work within; raises Busy."""
        if not self._room.acquire(blocking=False):
            raise Busy
        try:
            if not self._work.acquire(timeout=self.SECONDS):
                raise Busy
            try:
                yield
            finally:
                self._work.release()
        finally:
            self._room.release()


def refused_while_busy(view: Callable[..., HttpResponseBase]) -> Callable[..., HttpResponseBase]:
    """The view, answering 503 and when to come again where there is no slot for it."""

    @wraps(view)
    def answer(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        try:
            return view(request, *args, **kwargs)
        except Busy:
            response = render(request, "busy.html", status=503)
            response["Retry-After"] = "10"
            return response

    return answer
