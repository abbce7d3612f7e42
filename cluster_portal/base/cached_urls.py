"""A cached `reverse()` for links that are built for every row of a list, or on every page.

Reversing a URL takes longer than rendering a member's card.

The arguments stay in the process's memory, so never pass user input or the secret token of an emailed link.
"""

from functools import lru_cache
from typing import Any

from django.urls import reverse
from django.utils.translation import get_language, override

CACHE_SIZE = 4096


def cached_reverse(name: str, *args: Any) -> str:
    """Return the URL path of the named view in the current language, like `reverse` but cached.

    `args` stay in the process's memory, so never pass user input or a secret token.
    """
    return cached_reverse_in(get_language(), name, *args)


@lru_cache(maxsize=CACHE_SIZE)
def cached_reverse_in(language: str | None, name: str, *args: Any) -> str:
    """Return the URL path of the named view in `language`. Raises NoReverseMatch if there is none."""
    with override(language):
        return reverse(name, args=args)
