"""Tests of deleting proposals with their pictures."""

import pytest
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image

from news.models import Picture, Proposal
from news.pictures import insert_picture, resize_upload, store_picture
from news.proposals.discarding import discard
from tests import factories
from tests.cluster_portal.test_pictures import encoded
from tests.news.proposals.factories import proposal

pytestmark = pytest.mark.django_db


def picture(alt="Staklės", colour="green"):
    """Store a picture that is large enough to get a small copy."""
    upload = SimpleUploadedFile("a.jpg", encoded(Image.new("RGB", (800, 40), colour), "JPEG"))
    return store_picture(resize_upload(upload), alt, "")


def test_a_picture_goes_with_its_proposal_unless_a_post_shows_it(django_capture_on_commit_callbacks):
    member, author = factories.member(), factories.person()
    unshown, shown, of_another = picture(), picture(), picture()
    for one in (unshown, shown, None):
        proposal(member, author, picture=one)
    factories.call(body_lt=insert_picture("Tekstas", shown, "Staklės"))
    kept = proposal(factories.member(), author, picture=of_another)

    with django_capture_on_commit_callbacks(execute=True):
        assert discard(Proposal.objects.filter(member=member)) == 3

    assert list(Proposal.objects.all()) == [kept]
    assert set(Picture.objects.all()) == {shown, of_another}
    assert not default_storage.exists(unshown.name)
    assert not default_storage.exists(unshown.small.name)
