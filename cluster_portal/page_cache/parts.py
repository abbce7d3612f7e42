"""An in-memory cache of the parts of pages that are the same for many visitors, including those who are logged in.

Parts are stored beside the whole pages of `pages.py`, and are discarded with them when the content's generation changes
(see `generation.py`).
"""

import pickle
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps

from django.db import connection
from django.utils import timezone
from django.utils.translation import get_language

from cluster_portal.page_cache import generation

# This estimates the memory that a part needs besides its pickled value, for its key.
KEY_BYTES = 1024
# The generation that was read at the start of the current request. It is None where no part may be cached.
_request_generation: ContextVar[generation.Value] = ContextVar("generation of the request", default=None)


def cached_part[**Parameters, Result](make: Callable[Parameters, Result]) -> Callable[Parameters, Result]:
    """Decorate a function so that its result is cached until the public content changes.

    The result may depend only on the arguments, the language, today's date, the tables that have the trigger
    `public_changed`, and the moments in `SCHEDULED_CHANGES`. The arguments must be hashable and have few possible
    values, so never pass a request, a user or a search text. If the result differs by role, pass the role as a boolean.

    The result is pickled, so every caller gets its own copy. An exception is not cached. The cache is bypassed inside a
    transaction and outside GET and HEAD requests, so previews, tasks and commands always call the function.
    """

    @wraps(make)
    def wrapper(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
        current = _request_generation.get()
        if current is None or connection.in_atomic_block:
            return make(*args, **kwargs)
        key = (current, make, get_language(), timezone.localdate(), args, tuple(kwargs.items()))
        if pickled := generation.latest.entries.get(key):
            return pickle.loads(pickled)  # noqa: S301 (this process pickled it, and it never left its memory)
        result = make(*args, **kwargs)
        pickled = pickle.dumps(result)
        generation.latest.cache_if_current(key, pickled, size=len(pickled) + KEY_BYTES)
        return result

    return wrapper


@contextmanager
def use_cached_parts(current: generation.Value) -> Iterator[None]:
    """Use the cached parts of this generation inside the `with` block, which must not change public content."""
    token = _request_generation.set(current)
    try:
        yield
    finally:
        _request_generation.reset(token)
