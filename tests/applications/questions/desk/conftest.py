import pytest

from tests.support import factories
from tests.support.applications.questions import member_with_owner, opened, pdf


@pytest.fixture
def coordinator(db):
    return factories.person("coordinator@example.org", is_staff=True)


@pytest.fixture
def members(db):
    return [member_with_owner(name) for name in ("Alfa", "Beta", "Gama")]


@pytest.fixture
def question(coordinator, members):
    return opened(coordinator, files=[pdf()])
