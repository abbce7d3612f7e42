"""The desk and the fee that most tests of fees use. A file that needs others overrides them."""

import pytest


@pytest.fixture
def desk(desk):
    # pytest can load this file before Django is set up.
    from tests.support.fees.factories import fee_settings

    fee_settings()
    return desk


@pytest.fixture
def fee(desk):
    from tests.support import factories
    from tests.support.fees import factories as fees

    return fees.fee(factories.member(contact_email="narys@example.org"))
