import pytest


@pytest.fixture(autouse=True)
def watched_locks(no_rendering_under_locks):
    """Watch every test of posts, so that a new page or task that renders under a lock is found."""


@pytest.fixture
def members(db):
    """Create Alfa (offers cutting), Beta (offers painting) and Gama (offers neither).

    Each has one representative: alfa@example.org and so on.
    """
    from members.models import Representative  # Django is not yet set up when conftest.py is imported.
    from tests.support import factories

    made = {}
    for name, offers in (("Alfa", ["pjovimas"]), ("Beta", ["dažymas"]), ("Gama", [])):
        made[name] = factories.member(name, offers=offers)
        user = factories.person(f"{name.lower()}@example.org", first_name="Ona", last_name=name)
        Representative.objects.create(member=made[name], user=user, role="owner")
    return made
