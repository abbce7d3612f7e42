import pytest


@pytest.fixture(scope="module")
def restored(django_db_setup, django_db_blocker, module_folder):
    """Provide a production-like, restored portal that all tests of a module share."""
    from tests.support.restorable_portal import restorable

    with django_db_blocker.unblock(), restorable(module_folder) as portal:
        yield portal


@pytest.fixture
def portal(restored, clean_slate, settings):
    """Provide the restored portal with its file storage, instead of the usual per-test folders."""
    settings.STORAGES = restored.storages
    return restored
