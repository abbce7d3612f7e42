"""An authentication backend that keeps a wrong password from being hashed a second time."""

from typing import NoReturn

from django.contrib.auth.backends import BaseBackend
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest


class RefusingBackend(BaseBackend):
    """Refuses all credentials, so that the backends after it serve only the sessions that name them."""

    def authenticate(self, request: HttpRequest | None, **credentials: object) -> NoReturn:
        """Raise PermissionDenied, at which Django asks no further backend."""
        raise PermissionDenied
