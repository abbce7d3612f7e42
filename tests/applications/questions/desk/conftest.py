import pytest


@pytest.fixture
def members(db):
    from tests.support.applications.questions import member_with_owner

    return [member_with_owner(name) for name in ("Alfa", "Beta", "Gama")]


@pytest.fixture
def question(coordinator, members):
    from tests.support.applications.questions import opened, pdf

    return opened(coordinator, files=[pdf()])
