"""Fixtures for the tests of calls.

They use the fixed clock of the event tests. The last day of `factories.call` is 14 May 2027.
"""

import pytest


@pytest.fixture(autouse=True)
def fixed_clock(clock):
    """Stop the clock for every test in this folder."""
