"""The identity in force, read at most once a request.

Everything that names the cluster asks here. A preview shows the portal as it would be under another identity.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

from django.db import connection
from django.db.models import Func, Subquery, TextField
from django.db.models.signals import post_save
from django.dispatch import receiver

from cluster_portal.identity.models import Identity

# Empty until it is asked for; no list outside of `read_once`.
_shown: ContextVar[list[Identity] | None] = ContextVar("identity shown", default=None)
_last: list[Identity] = []  # as this process saw it last
# What else the frame of every page needs, by attribute name. It is read in the identity's query, which saves each page
# a query of its own. `contents.py` fills it.
READ_ALONG: dict[str, Callable[[], Subquery]] = {}


def identity() -> Identity:
    """The cluster's identity; before the cluster is set up, an unsaved one that says no more than that. Do not change
    it.
    """
    shown = _shown.get()
    if shown:
        return shown[0]
    found = _read()
    if not connection.in_atomic_block:  # what a transaction sees may never be committed
        _last[:] = [found]
    if shown is not None:
        shown.append(found)
    return found


def _read() -> Identity:
    # PostgreSQL stores an updated row in another place (ctid) or under another transaction's number (xmin).
    version = Func(template="concat(ctid, xmin)", output_field=TextField())
    along = {name: subquery() for name, subquery in READ_ALONG.items()}
    found = Identity.objects.annotate(version=version, **along).first()
    if found is None:
        return Identity.unnamed()
    found.row_version = found.version
    return found


def last_known() -> Identity:
    """The identity as this process saw it last, without the database: for the pages that say that something failed."""
    return _last[0] if _last else Identity.unnamed()


def at_hand() -> Identity:
    """What pages show: the identity as this request has read it. A page of an error has not, and asks no database."""
    shown = _shown.get()
    return shown[0] if shown else _last[0] if _last else identity()


@contextmanager
def read_once() -> Iterator[None]:
    """Within it the identity is read at most once: for the time of a request, or of one run of a task."""
    if _shown.get() is not None:
        yield
        return
    token = _shown.set([])
    try:
        yield
    finally:
        _shown.reset(token)


@contextmanager
def showing(other: Identity) -> Iterator[None]:
    """Within it `other` is the identity: for a preview."""
    other.is_preview = True
    token = _shown.set([other])
    try:
        yield
    finally:
        _shown.reset(token)


@receiver(post_save, sender=Identity)
def forget(**_signal: Any) -> None:
    """Whoever has saved the identity sees it, within the same request as well."""
    if shown := _shown.get():
        shown.clear()
