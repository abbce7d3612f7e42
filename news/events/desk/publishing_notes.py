"""What the publishing page says about an event."""

from django.utils.translation import gettext

from news.models import Post


def describe_event_for_publishing(post: Post) -> str:
    """Return the publishing page's note on an event: its time, its venue, and who may register until when.

    If registration is closed, a warning replaces the last part.
    """
    if post.is_open:
        terms = post.terms
    else:
        terms = gettext("The event or its last day to register has passed, so nobody can register. Check the dates.")
    return f"{post.when}. {post.where}. {terms}"
