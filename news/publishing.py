"""Publishing posts, now or at a later time, and taking them back. The desk and scripts both call these functions."""

from collections.abc import Iterable
from datetime import datetime

from django.core.exceptions import ValidationError
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from members.models import User
from news import emails
from news.models import Post, PostQuerySet


@transaction.atomic
def publish(posts: PostQuerySet, at: datetime | None = None, is_mailed: bool = True) -> list[Post]:
    """Publish those of the posts that have not appeared yet, now or `at` a later time, and return them.

    When they appear, `tasks.mail_new_posts` emails the subscribers if `is_mailed`. A post for members stays for
    members. Raises ValidationError if `at` is too late for an event or a call among them.
    """
    hidden = list(posts.hidden().select_for_update(of=("self",)))
    if at and at > timezone.now():
        refuse_too_late(hidden, at)
    for post in hidden:
        post.status = Post.Status.PUBLISHED
        post.published_at = at or timezone.now()
        post.is_mailed = is_mailed
        post.save()
    return hidden


def email_to_members(posts: Iterable[Post], by: User | None) -> None:
    """Have the posts emailed to all members when they appear, in the name of `by`. None withdraws that order."""
    for post in posts:
        post.to_members_by = by
        post.save(update_fields=["to_members_by"])


@transaction.atomic
def take_back(posts: PostQuerySet) -> tuple[list[Post], int]:
    """Turn the published and scheduled posts into drafts, and cancel their unsent emails.

    Returns these posts and the number of emails. An event that `expects_people` stays published and is not returned.
    """
    published = posts.exclude(status=Post.Status.DRAFT).select_for_update(of=("self",))
    drafts = [post for post in published if not expects_people(post)]
    for post in drafts:
        post.status = Post.Status.DRAFT
        post.mailed_at = None
        post.to_members_by = None
        post.save()
    return drafts, sum(emails.recall(post) for post in drafts)


def expects_people(post: Post) -> bool:
    """Whether people have registered for a coming event. It must be cancelled first, so that they are told."""
    return post.is_ahead and post.registrations.active().exists()


def refuse_too_late(posts: Iterable[Post], at: datetime) -> None:
    """Raise ValidationError if nobody could register for one of the posts, or answer it, when it appears `at`."""
    faults = [fault % {"title": post.title} for post in posts if (fault := _why_too_late(post, at))]
    if faults:
        raise ValidationError(faults)


def _why_too_late(post: Post, at: datetime) -> str:
    if post.is_call and at >= post.closes_at:
        return _("The call “%(title)s” would be closed by then. Choose an earlier time, or change its last day.")
    if not post.is_event:
        return ""
    if at >= post.starts_at:
        return _("The event “%(title)s” would have started by then. Choose an earlier time, or change its dates.")
    if post.last_day and timezone.localdate(at) > post.last_day:
        return _(
            "Registration for “%(title)s” would be closed by then. "
            "Choose an earlier time, or change the last day to register."
        )
    return ""
