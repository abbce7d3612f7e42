"""The tests of calls run on the clock of the events' tests: `factories.call` ends with 14 May 2027."""

import pytest

from tests.news.events.conftest import clock  # noqa: F401


@pytest.fixture
def members(db):
    """Alfa cuts, Beta paints and Gama does neither; each has one representative, alfa@example.org and so on."""
    from members.models import Representative  # Django is not set up when this file is read
    from tests import factories

    made = {}
    for name, offers in (("Alfa", ["pjovimas"]), ("Beta", ["dažymas"]), ("Gama", [])):
        made[name] = factories.member(name, offers=offers)
        user = factories.person(f"{name.lower()}@example.org", first_name="Ona", last_name=name)
        Representative.objects.create(member=made[name], user=user, role="owner")
    return made
