"""Helpers for the tests of the pages on which members propose posts."""

from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image

from members.models import Representative
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.uploads import encoded

LIST = "/nariams/pasiulyti-irasai/"
NEW = f"{LIST}naujas/"
NEWS = {"kind": "news", "title": "Naujos staklės", "body": "Pjauname plieną."}


def editor_of(member):
    """Create a person who acts for the member."""
    person = factories.person()
    Representative.objects.create(member=member, user=person, role="editor")
    return person


def edit_url(proposal):
    return f"{LIST}{proposal.pk}/"


def form_data(page, **changes):
    """Return what a browser would send from the page's form after these changes."""
    return filled_in(page, "kind") | changes


def photo(size=(40, 20)):
    return SimpleUploadedFile("cechas.jpg", encoded(Image.new("RGB", size, "green"), "JPEG"))
