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


def describe_working_group(post: Post) -> list[str]:
    """Return the sentence that says who is invited. The list is empty for a post without a working group."""
    if post.invited_area is None:
        return []
    message = gettext("Only the members with the interest “%(area)s” are invited. Others can still register.")
    if post.is_survey:
        message = gettext("Only the members with the interest “%(area)s” are invited and can answer.")
    return [message % {"area": post.invited_area}]
