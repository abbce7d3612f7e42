"""The people of the member that a test is about."""

import pytest


@pytest.fixture
def people(member):
    """Create the member's main representative Ona and its editor Petras."""
    from tests.support import factories

    ona = factories.person("ona@example.org", first_name="Ona")
    petras = factories.person("petras@example.org")
    member.representatives.create(user=ona, role="owner")
    member.representatives.create(user=petras, role="editor")
    return [ona, petras]
