"""Closes a call, or saves another change that may outdate its unsent emails."""

from copy import copy

from news.calls.desk.after_edit import refresh_unsent_emails
from news.models import Post


def save_call(post: Post, **changes: object) -> None:
    """Save these values on the call, and bring its calendar entry and its unsent emails up to date.

    The caller must hold the post's row lock.
    """
    before = copy(post)
    for name, value in changes.items():
        setattr(post, name, value)
    post.save()
    post.raise_sequence()
    refresh_unsent_emails(post, before)


def close_call(post: Post) -> None:
    """Close the call before its last day, and cancel its unsent invitations. The caller must hold its row lock."""
    save_call(post, is_closed_early=True)
