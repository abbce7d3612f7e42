from itertools import groupby

from celery import shared_task
from django.db.models import TextField
from django.db.models.functions import Cast

from cluster_portal.desk.models import Snooze
from cluster_portal.desk.start_page import WAITING


@shared_task
def forget_snoozed() -> None:
    """Forget that a row was snoozed or seen once what it asks for is done: if the record waits again later, that is
    new.

    The checklist is not a row, and stays snoozed.
    """
    sources = {source.name: source for source in WAITING}
    snoozes = Snooze.objects.filter(source__in=sources).select_related("person").order_by("source", "person")
    for (name, person), of_person in groupby(snoozes, lambda one: (one.source, one.person)):
        keys = {one.record: one.pk for one in of_person}
        waiting = sources[name].records(person).order_by().annotate(row_key=Cast("pk", TextField()))
        for key in waiting.filter(row_key__in=[*keys]).values_list("row_key", flat=True):
            keys.pop(key, None)
        Snooze.objects.filter(pk__in=keys.values()).delete()
