"""The register's scheduled tasks."""

from datetime import timedelta

from allauth.usersessions.models import UserSession
from celery import shared_task
from django.contrib.sessions.models import Session
from django.core.management import call_command
from django.db.models import Exists, OuterRef, Q
from django.utils import timezone

from members.desk import steps
from members.files import left_waiting
from members.models import AccountChange, LogIn, Member, Upload, User
from members.organisation import confirming
from members.people import voters
from members.privacy import erasure

BY_DAY = range(8, 17)  # hours
UPLOADS_KEPT = timedelta(hours=2)
LOG_INS_OF_NOBODY_KEPT = timedelta(days=7)  # tries with an address that has no account


@shared_task
def tell_of_voters() -> int:
    return voters.tell_of_changes()


@shared_task
def end_memberships() -> int:
    return steps.end_confirmed()


@shared_task
def end_colleagues() -> int:
    """Take the right to the desk from those whose last day has passed, which no longer lets them in; returns from how
    many.
    """
    return User.objects.filter(is_staff=True, desk_until__lt=timezone.localdate()).update(is_staff=False)


@shared_task
def ask_for_confirmation() -> int:
    """Ask members' owners, by day, whether their data still hold; returns of how many members."""
    return confirming.ask_owners() if timezone.localtime().hour in BY_DAY else 0


@shared_task
def forget_sessions() -> None:
    """Delete the sessions that have run out, and where they were: they tell who logged in."""
    call_command("clearsessions")
    UserSession.objects.exclude(session_key__in=Session.objects.values("session_key")).delete()


@shared_task
def forget_log_ins() -> None:
    """Delete tries with addresses that have no account; how long all others are kept the coordinator sets."""
    LogIn.objects.filter(user=None, at__lt=timezone.now() - LOG_INS_OF_NOBODY_KEPT).delete()


@shared_task
def forget_account_changes() -> None:
    """Delete old records of how people changed their log-in: they hold the addresses from before.

    An earlier address stays while a member's record names it. It is how the portal knows whose address that is, and so
    keeps a removed person out.
    """
    old = AccountChange.objects.filter(changed_at__lt=timezone.now() - AccountChange.KEPT)
    naming = Member.objects.filter(
        Q(contact_email__iexact=OuterRef("old_address")) | Q(email__iexact=OuterRef("old_address"))
    )
    old.exclude(Exists(naming), what=AccountChange.What.EMAIL_CHANGED).delete()


@shared_task
def forget_told_of_erasure() -> None:
    erasure.forget_told()


@shared_task
def forget_uploads() -> None:
    Upload.objects.filter(changed_at__lt=timezone.now() - UPLOADS_KEPT).delete()


@shared_task
def take_up_uploads() -> int:
    """Delete old uploads, check or import those that wait for a worker, and return how many waited.

    Only version 1.0.0 leaves uploads to a worker and queues this task, so it is not scheduled.
    """
    forget_uploads()
    return left_waiting.take_up()
