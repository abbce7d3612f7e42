"""Storage for `django.contrib.messages`: a cookie, with the session as a fallback for long messages."""

from typing import Any

from django.conf import settings
from django.contrib.messages.storage.cookie import CookieStorage
from django.contrib.messages.storage.fallback import FallbackStorage
from django.contrib.messages.storage.session import SessionStorage

from cluster_portal.base.text.cleaning import collapse_doubled_quotes

COOKIE = f"{settings.COOKIE_PREFIX}messages"


class MessagesCookie(CookieStorage):
    """Django's cookie storage, with the portal's prefix on the cookie's name."""

    cookie_name = COOKIE


class Messages(FallbackStorage):
    """The portal's message storage, which also collapses doubled quotation marks in each message."""

    storage_classes = (MessagesCookie, SessionStorage)

    def add(self, level: int, message: Any, extra_tags: str | None = "") -> None:
        super().add(level, collapse_doubled_quotes(message), extra_tags)
