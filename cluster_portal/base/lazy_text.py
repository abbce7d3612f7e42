"""The type of a text that is either a string or translated only when it is shown, as with `gettext_lazy`."""

from typing import TYPE_CHECKING

# This package comes with the type checker, so a server does not have it.
if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

type LazyText = StrOrPromise
