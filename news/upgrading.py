"""Frees the places that versions up to 1.1.0 left to people who had lost access."""

from django.utils import timezone

from news.events.access import cancel_registrations_of_outsiders
from news.models import Post


def convert_old_rows() -> None:
    for post in Post.objects.filter(is_event=True, starts_at__gt=timezone.now()):
        cancel_registrations_of_outsiders(post)
