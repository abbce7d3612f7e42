"""The member whose contact person's address changes."""

import pytest


@pytest.fixture
def member(db):
    from tests.support import factories

    return factories.member(contact_name="Ona Onaitė", contact_email="Ona@example.org")
