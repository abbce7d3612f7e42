"""Uploads that version 1.0.0 left for a worker. The desk now checks and imports a file while its page waits."""

import pghistory
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.utils import translation

from cluster_portal.desk.permissions import DeskArea, keeps_rights, works_on
from members.files.admin import check, write
from members.models import Upload


def take_up() -> int:
    """Check or import each waiting upload in a transaction of its own, and return how many there were."""
    count = 0
    while _take_up_next():
        count += 1
    return count


@transaction.atomic
def _take_up_next() -> bool:
    waiting = Upload.objects.filter(state__in=[Upload.State.CHECKING, Upload.State.IMPORTING]).order_by("changed_at")
    upload = waiting.select_for_update(skip_locked=True).first()
    if upload is None:
        return False
    try:
        _work_through(upload)
    except PermissionDenied:
        upload.delete()
    return True


@transaction.atomic
def _work_through(upload: Upload) -> None:
    """Do what the person asked for, in their name. Nothing is written if they have lost the right to import."""
    person = upload.person
    with translation.override(person.language), pghistory.context(user=person.pk):
        if upload.state == Upload.State.IMPORTING:
            write(upload)
        else:
            check(upload)
    if not (works_on(person, DeskArea.MEMBERS) and keeps_rights(person)):
        raise PermissionDenied
