"""Creates proposals for the tests."""

from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from PIL import Image

from news.models import Proposal
from news.pictures import resize_upload
from tests.cluster_portal.test_pictures import encoded


def proposal(member, author, kind="news", **fields):
    """Create a waiting proposal in Lithuanian, with the dates that its kind needs."""
    values = {"title": "Naujos lazerio staklės", "body": "Pjauname iki 25 mm plieną.", "language": "lt"}
    if kind == "event":
        start = timezone.now() + timedelta(days=20)
        values |= {"starts_at": start, "ends_at": start + timedelta(hours=2), "venue": "Kaunas"}
    if kind == "call":
        values["answer_by"] = timezone.localdate() + timedelta(days=20)
    return Proposal.objects.create(member=member, author=author, kind=kind, **values | fields)


def picture(alt="Staklės", colour="green"):
    """Store a picture that is large enough to get a small copy."""
    upload = SimpleUploadedFile("a.jpg", encoded(Image.new("RGB", (800, 40), colour), "JPEG"))
    stored = resize_upload(upload)
    stored.alt_lt = alt
    stored.save()
    return stored
