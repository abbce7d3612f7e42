"""Tests of deleting proposals with their pictures."""

import pytest
from django.core.files.storage import default_storage

from news.models import Picture, Proposal
from news.pictures import insert_picture
from news.proposals.discarding import delete_proposals
from tests.support import factories
from tests.support.news.proposals.factories import picture, proposal

pytestmark = pytest.mark.django_db


def test_a_picture_goes_with_its_proposal_unless_a_post_shows_it(django_capture_on_commit_callbacks):
    member, author = factories.member(), factories.person()
    unshown, shown, of_another = picture(), picture(), picture()
    for one in (unshown, shown, None):
        proposal(member, author, picture=one)
    factories.call(body_lt=insert_picture("Tekstas", shown, "Staklės"))
    kept = proposal(factories.member(), author, picture=of_another)

    with django_capture_on_commit_callbacks(execute=True):
        assert delete_proposals(Proposal.objects.filter(member=member)) == 3

    assert list(Proposal.objects.all()) == [kept]
    assert set(Picture.objects.all()) == {shown, of_another}
    assert not default_storage.exists(unshown.name)
    assert not default_storage.exists(unshown.small.name)
