from datetime import timedelta

from celery import shared_task
from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from news import emails
from news.calls import emails as call_emails
from news.events import freeing, registering
from news.models import Post

FRESH = timedelta(days=7)  # an older post, dated back or imported, is no news


@shared_task
def mail_new_posts() -> int:
    """Email every post that has appeared, once, to those who were chosen; returns how many posts."""
    is_wanted = Q(is_mailed=True) | Q(to_members_by__isnull=False) | Q(is_call=True)
    fresh = Post.objects.live().filter(
        is_wanted, mailed_at=None, cancelled_at=None, published_at__gt=timezone.now() - FRESH
    )
    mailed = 0
    for pk in fresh.values_list("pk", flat=True):
        with transaction.atomic():
            post = fresh.select_for_update(skip_locked=True, of=("self",)).filter(pk=pk).first()
            if post:
                emails.to_matching(post)
                if post.to_members_by:
                    emails.to_members(post, post.to_members_by)
                if post.is_mailed:
                    emails.to_subscribers(post)
                Post.objects.filter(pk=pk).update(mailed_at=timezone.now(), to_members_by=None)
                mailed += 1
    return mailed


@shared_task
def remind_of_events() -> None:
    """Remind those who have a place at tomorrow's events."""
    registering.remind()


@shared_task
def free_places_left_over() -> None:
    """Free the places that people who are out still hold."""
    freeing.free_places_left_over()


@shared_task
def remind_of_calls() -> None:
    """Tell the coordinator of the calls that close in a week."""
    call_emails.remind()


@shared_task
def forget_unconfirmed() -> int:
    """Forget the addresses that asked for the news or a registration and never confirmed it."""
    return emails.forget_unconfirmed()
