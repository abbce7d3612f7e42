from celery import shared_task
from django.utils import timezone

from cluster_portal.base.forms import unsent
from cluster_portal.base.models import CacheEntry, ChosenFile, Limit, UnsentForm
from cluster_portal.base.uploads import chosen


@shared_task
def forget_expired() -> None:
    """Delete expired rate-limit counters, cache entries, stored form input and stored uploads."""
    Limit.objects.filter(ends__lte=timezone.now()).delete()
    CacheEntry.objects.filter(expires__lte=timezone.now()).delete()
    UnsentForm.objects.filter(kept_at__lte=unsent.expiry_cutoff()).delete()
    ChosenFile.objects.filter(kept_at__lte=timezone.now() - chosen.KEPT_FOR).delete()
