"""Creates the demo's data in a state that does not depend on the time of day."""

from datetime import timedelta

from django.core.management import call_command
from django.utils import timezone

from news.models import Post


def seed_demo_with_event_under_way() -> None:
    """Create the demo, and move today's event from office hours to the present hour."""
    call_command("seed_demo")
    start = timezone.localtime().replace(minute=0, second=0, microsecond=0)
    Post.objects.filter(slug="suvirinimas-robotu").update(starts_at=start, ends_at=start + timedelta(hours=3))
