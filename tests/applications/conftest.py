from copy import deepcopy
from types import SimpleNamespace

import pytest


@pytest.fixture(scope="module")
def cast(module_rows):
    """Create the standard users once for a module that uses this fixture. Each test gets copies."""
    from tests.support import factories

    with module_rows():
        return SimpleNamespace(
            founders=factories.founders(),
            coordinator=factories.person("coordinator@example.org", is_staff=True),
            applicant=factories.person("applicant@example.org"),
        )


@pytest.fixture
def people(request):
    """Return copies of the module's shared users, or None if the module does not use `cast`."""
    return deepcopy(request.getfixturevalue("cast")) if "cast" in request.fixturenames else None


@pytest.fixture
def founders(request, people):
    return people.founders if people else request.getfixturevalue("founders")


@pytest.fixture
def coordinator(request, people):
    return people.coordinator if people else request.getfixturevalue("coordinator")


@pytest.fixture
def applicant(request, people):
    return people.applicant if people else request.getfixturevalue("applicant")


@pytest.fixture(scope="module")
def opened(cast, module_rows):
    """Create an application with an open ballot, once per module."""
    from tests.support import factories

    with module_rows():
        return factories.voting(cast.applicant, cast.coordinator, name="Baltijos zona")


@pytest.fixture
def application(db, opened):
    """Return this test's copy of the application with the open ballot."""
    return deepcopy(opened)


@pytest.fixture(scope="module")
def standings(cast, module_rows):
    """Create an application in each status, once per module."""
    from applications.models import Status
    from tests.support import factories

    people = cast.applicant, cast.coordinator, cast.founders
    with module_rows():
        return {status: factories.in_status(status, *people) for status in Status.values}


@pytest.fixture
def standing(db, standings):
    """Return this test's copies of the shared applications, by status."""
    return deepcopy(standings)
