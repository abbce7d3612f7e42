"""Reminds the people who have a place that their event is tomorrow."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.utils import timezone

from news.events import emails
from news.events.registering import lock_post
from news.models import Post

# Reminders are sent from this time on the day before the event.
REMINDED_FROM = time(9)


def send_event_reminders() -> None:
    """Send reminders to the people who have a place, starting on the morning of the day before the event.

    People who got their place on that day or later are not reminded.
    """
    now = timezone.now()
    for event in Post.objects.live().upcoming().filter(starts_at__range=(now, now + timedelta(days=2))):
        with transaction.atomic():
            post = lock_post(event.pk)
            morning = datetime.combine(
                timezone.localdate(post.starts_at) - timedelta(days=1), REMINDED_FROM, timezone.get_current_timezone()
            )
            if post.is_ahead and morning <= now:
                earlier = post.registrations.coming().filter(changed_at__date__lt=morning.date())
                emails.email_reminder(post, {row.email for row in earlier})
