"""A member that has only a contact person to vote for it."""

import pytest


@pytest.fixture
def alfa(db):
    from tests.support import factories
    from tests.support.applications.questions import CONTACT

    return factories.member("Alfa", contact_email=CONTACT)
