"""The person who proposes posts for the member."""

import pytest


@pytest.fixture
def author(member):
    from tests.support.news.proposals.proposing import editor_of

    return editor_of(member)


@pytest.fixture
def signed_in(author):
    from tests.support.clients import browser_of

    return browser_of(author)
