"""The event tests run on a fixed clock."""

import pytest


@pytest.fixture(autouse=True)
def fixed_clock(in_may):
    """Stop the clock for every test in this folder."""
