"""The Celery tasks of the news."""

from datetime import timedelta

from celery import shared_task
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from news import pictures
from news.calls.reminders import remind_staff_of_closing_calls
from news.events import access
from news.events.reminders import send_event_reminders
from news.kinds import NewsKind, registered_kinds
from news.mail import audiences, confirmations, emails
from news.models import Post
from news.proposals.emails import notify_author_of_publication, notify_overlooked_authors
from news.proposals.reminders import remind_staff_of_near_proposals

# A post with an older publication time was backdated or imported, and is not emailed.
EMAILED_POST_AGE_MAX = timedelta(days=7)
# Plain news that is older than this is no longer worth emailing by hand either.
MISSED_NEWS_AGE_MAX = timedelta(days=30)


def posts_to_mail() -> QuerySet[Post]:
    """Return the newly published posts that have recipients and have not been emailed yet.

    A call for partners always goes to the members that offer what it seeks, and the copy of an event to the waiting
    list that it names. The author of a proposed post is always told. Cancelled events and posts published more than
    `EMAILED_POST_AGE_MAX` ago are skipped.
    """
    return _posts_with_unqueued_emails().filter(published_at__gt=timezone.now() - EMAILED_POST_AGE_MAX)


def has_missed_its_emails(post: Post) -> bool:
    """Return whether the post was to be emailed, grew too old before any task ran, and is still worth sending."""
    if post.mailed_at or not post.published_at or post.published_at > timezone.now() - EMAILED_POST_AGE_MAX:
        return False
    is_recent_news = isinstance(post.kind, NewsKind) and post.published_at > timezone.now() - MISSED_NEWS_AGE_MAX
    if not post.kind.is_inviting and not is_recent_news:
        return False
    return (
        _posts_with_unqueued_emails().filter(pk=post.pk).exists() and not emails.emails_announcing_post(post).exists()
    )


def _posts_with_unqueued_emails() -> QuerySet[Post]:
    has_recipients = Q(is_mailed=True) | Q(to_members_by__isnull=False) | Q(waiting_list_of__isnull=False)
    has_recipients |= Q(author__isnull=False)
    for kind in registered_kinds():
        if kind.emails_matching_members:
            has_recipients |= Q(**{kind.flag: True})
    return Post.objects.live().emailable().filter(has_recipients, mailed_at=None, cancelled_at=None)


def is_about_to_be_announced(post: Post) -> bool:
    """Return whether the next run of `mail_new_posts` has members or subscribers to email the post to."""
    if post.mailed_at or not posts_to_mail().filter(pk=post.pk).exists():
        return False
    if post.to_members_by_id:
        return True
    chosen = [*audiences.invitees_from_waiting_list(post), audiences.matching_members_audience(post)]
    if post.is_mailed:
        chosen.append(audiences.subscriber_audience(post))
    return any(audience.people for audience in chosen)


@shared_task
def mail_new_posts() -> int:
    """Email each newly published post once to its chosen recipients, and return the number of posts."""
    fresh = posts_to_mail()
    mailed = 0
    for candidate in fresh:
        candidate.render_ahead()
        with transaction.atomic():
            post = fresh.select_for_update(skip_locked=True, of=("self",)).filter(pk=candidate.pk).first()
            if post:
                notify_author_of_publication(post)
                for audience in [
                    *audiences.invitees_from_waiting_list(post),
                    audiences.matching_members_audience(post),
                ]:
                    emails.send_post(post, audience)
                if post.to_members_by:
                    emails.send_post(post, audiences.all_members_audience(post, ordered_by=post.to_members_by))
                if post.is_mailed:
                    emails.send_post(post, audiences.subscriber_audience(post))
                Post.objects.filter(pk=post.pk).update(mailed_at=timezone.now(), to_members_by=None)
                mailed += 1
    notify_overlooked_authors(timezone.now() - EMAILED_POST_AGE_MAX)
    return mailed


@shared_task
def remind_of_events() -> None:
    """Email a reminder to the people who have a place at tomorrow's events."""
    send_event_reminders()


@shared_task
def cancel_registrations_of_outsiders() -> None:
    access.cancel_leftover_registrations()


@shared_task
def remind_of_calls() -> None:
    """Email the staff who manage the news a reminder of each call for partners that closes within a week."""
    remind_staff_of_closing_calls()


@shared_task
def remind_of_proposals() -> None:
    """Email the staff who manage the news about each proposed event or partner search whose day is near."""
    remind_staff_of_near_proposals()


@shared_task
def forget_unconfirmed() -> int:
    """Delete the expired emails that asked to confirm a subscription or a registration, and return how many.

    This erases the email addresses of visitors who never confirmed.
    """
    return confirmations.delete_expired_confirmations()


@shared_task
def remove_abandoned_pictures() -> None:
    """Delete the pictures that were uploaded in the editor for a text that was never saved."""
    pictures.delete_abandoned_uploads()
