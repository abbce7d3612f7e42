from itertools import groupby

from celery import shared_task
from django.db.models import TextField
from django.db.models.functions import Cast

from cluster_portal.desk.models import Snooze
from cluster_portal.desk.start_page import WAITING


@shared_task
def forget_snoozed() -> None:
    """Delete the `Snooze` rows that hide to-do items which have since been completed.

    An item then appears on the start page again if it needs attention later. The setup checklist is not a to-do item,
    and stays hidden.
    """
    sources = {source.name: source for source in WAITING}
    snoozes = Snooze.objects.filter(source__in=sources).select_related("person").order_by("source", "person")
    for (source_name, person), group in groupby(snoozes, lambda snooze: (snooze.source, snooze.person)):
        snooze_pks = {snooze.record: snooze.pk for snooze in group}
        source = sources[source_name]
        waiting = source.records(person).order_by().annotate(row_key=Cast(source.key, TextField()))
        still_waiting = set(waiting.filter(row_key__in=list(snooze_pks)).values_list("row_key", flat=True))
        obsolete_pks = [pk for record, pk in snooze_pks.items() if record not in still_waiting]
        Snooze.objects.filter(pk__in=obsolete_pks).delete()
