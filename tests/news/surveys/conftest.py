import pytest


@pytest.fixture
def group(members):
    """Create a working group of Alfa and Beta."""
    from members.models import Area  # Django is not yet set up when conftest.py is imported.

    area = Area.objects.create(name_lt="Eksportas")
    area.members.add(members["Alfa"], members["Beta"])
    return area
