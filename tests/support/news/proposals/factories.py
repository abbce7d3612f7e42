"""Creates proposals for the tests."""

from datetime import timedelta

from django.core.files.base import ContentFile
from django.utils import timezone
from PIL import Image

from cluster_portal.base.uploads.photos import new_photo_name, small_copy_name
from news.models import Picture, Proposal
from tests.support.uploads import encoded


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
    """Store a picture with a small copy, without the slow subprocess that an upload goes through."""
    name = new_photo_name(800, 40)
    large = ContentFile(encoded(Image.new("RGB", (800, 40), colour), "WEBP"), name=name)
    small = ContentFile(encoded(Image.new("RGB", (720, 36), colour), "WEBP"), name=small_copy_name(name))
    return Picture.objects.create(file=large, small=small, alt_lt=alt)
