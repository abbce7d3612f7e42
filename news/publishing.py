"""Publishing posts, at once or at a later time, and unpublishing them. The desk and scripts both use this module."""

from collections.abc import Iterable
from datetime import date, datetime, time

from django.core.exceptions import ValidationError
from django.db import transaction
from django.utils import timezone

from cluster_portal.base.saving import save_fields
from members.models import User
from news.mail import emails
from news.mail.confirmations import registration_confirmations
from news.models import Post, PostQuerySet
from news.newsletter.posts import recall_newsletters_with
from news.proposals.emails import cancel_publication_email


@transaction.atomic
def publish(posts: PostQuerySet, at: datetime | None = None, is_mailed: bool = True) -> list[Post]:
    """Publish the drafts and scheduled posts among `posts`, at once or at the time `at`, and return them.

    When they appear, `tasks.mail_new_posts` emails the subscribers if `is_mailed` is true, except about a working
    group's meeting. A members-only post stays members-only. Raises ValidationError if an event or a call among them
    would be closed for responses by the time `at`.
    """
    hidden = list(posts.hidden().select_for_update(of=("self",)))
    if at and at > timezone.now():
        refuse_too_late(hidden, at)
    for post in hidden:
        post.status = Post.Status.PUBLISHED
        post.published_at = at or timezone.now()
        post.is_mailed = is_mailed and not post.invited_area_id
        post.save()
    return hidden


@transaction.atomic
def publish_old_news(posts: PostQuerySet, day: date) -> None:
    """Publish the drafts and scheduled posts among `posts` as if at noon on a past day, and email nobody."""
    now = timezone.now()
    noon = datetime.combine(day, time(12), timezone.get_default_timezone())
    for post in publish(posts, at=min(noon, now), is_mailed=False):
        # A post of the last few days would otherwise still go to members or to an earlier event's waiting list.
        save_fields(post, mailed_at=now, to_members_by=None)


def email_to_members(posts: Iterable[Post], by: User | None) -> None:
    """Mark the posts to be emailed to all members in the name of the user `by` once they are published.

    Pass None as `by` to remove the mark.
    """
    for post in posts:
        save_fields(post, to_members_by=by)


@transaction.atomic
def take_back(posts: PostQuerySet) -> tuple[list[Post], int]:
    """Turn the published and scheduled posts into drafts, and cancel their unsent emails.

    Return these posts and the number of cancelled emails. A coming event for which people have registered stays
    published and is not returned.
    """
    published = posts.exclude(status=Post.Status.DRAFT).select_for_update(of=("self",))
    drafts = [post for post in published if not expects_people(post)]
    cancelled = 0
    for post in drafts:
        post.status = Post.Status.DRAFT
        post.mailed_at = None
        post.to_members_by = None
        post.save()
        registration_confirmations(post.pk).recall()
        cancelled += emails.cancel_unsent_announcements(post) + cancel_publication_email(post)
        cancelled += recall_newsletters_with(post)
    return drafts, cancelled


def expects_people(post: Post) -> bool:
    """Return whether the post is a coming event for which people have registered.

    Such an event must be cancelled, which notifies them, before it can be unpublished.
    """
    return post.kind.expects_people()


def refuse_too_late(posts: Iterable[Post], at: datetime) -> None:
    """Raise ValidationError if registration or answering would be closed for one of the posts by the time `at`."""
    reasons = [post.kind.why_too_late(at) for post in posts]
    errors = [reason for reason in reasons if reason]
    if errors:
        raise ValidationError(errors)
