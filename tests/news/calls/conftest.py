"""Fixtures for the tests of calls.

They use the fixed clock of the event tests. The last day of `factories.call` is 14 May 2027.
"""

from tests.support.news.clock import clock  # noqa: F401
