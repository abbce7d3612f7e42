"""The event tests run on a fixed clock."""

from tests.support.news.clock import clock  # noqa: F401
