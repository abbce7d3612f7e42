"""The application that most tests of the form fill in."""

import pytest


@pytest.fixture
def draft(applicant):
    from tests.support import factories

    return factories.application(applicant)
