"""Creates proposals for the tests."""

from datetime import timedelta

from django.utils import timezone

from news.models import Proposal


def proposal(member, author, kind="news", **fields):
    """Create a waiting proposal in Lithuanian, with the dates that its kind needs."""
    values = {"title": "Naujos lazerio staklės", "body": "Pjauname iki 25 mm plieną.", "language": "lt"}
    if kind == "event":
        start = timezone.now() + timedelta(days=20)
        values |= {"starts_at": start, "ends_at": start + timedelta(hours=2), "venue": "Kaunas"}
    if kind == "call":
        values["answer_by"] = timezone.localdate() + timedelta(days=20)
    return Proposal.objects.create(member=member, author=author, kind=kind, **values | fields)
