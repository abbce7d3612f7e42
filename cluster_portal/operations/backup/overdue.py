"""Whether a live portal has gone too long without its first backup."""

from datetime import timedelta

from django.conf import settings
from django.contrib.auth import get_user_model
from django.contrib.auth.base_user import AbstractBaseUser
from django.db.models import Exists, QuerySet
from django.utils import timezone

from cluster_portal.operations.models import Backup

FIRST_BACKUP_DUE_AFTER = timedelta(days=2)


def first_account_if_never_backed_up() -> QuerySet[AbstractBaseUser]:
    """Return a queryset of the oldest account if the portal's first backup is overdue, or else an empty queryset.

    That account is made during the installation, so its `date_joined` tells the portal's age. A demo and a trial make
    no nightly backups, so theirs is never overdue.
    """
    accounts = get_user_model()._base_manager.all()
    if settings.DEMO or settings.TRIAL:
        return accounts.none()
    oldest = accounts.order_by("date_joined").values("pk")[:1]
    return accounts.filter(
        ~Exists(Backup.objects.all()), pk__in=oldest, date_joined__lt=timezone.now() - FIRST_BACKUP_DUE_AFTER
    )
