"""Finishing the uploads that version 1.0.0 queued for a worker. Later versions import within the request."""

import pghistory
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.utils import translation

from cluster_portal.desk.permissions import DeskArea, keeps_rights, works_on
from members.import_export.desk import dry_run_and_store_outcome, import_upload
from members.models import Upload


def process_waiting_uploads() -> int:
    """Validate or import each uploaded member list that waits for a worker, and return how many there were.

    Each upload has its own transaction.
    """
    count = 0
    while _process_next_upload():
        count += 1
    return count


@transaction.atomic
def _process_next_upload() -> bool:
    """Validate or import the oldest waiting member list and return True, or return False if there is none.

    The upload is deleted if its user has lost the permission to import.
    """
    waiting = Upload.objects.filter(state__in=[Upload.State.CHECKING, Upload.State.IMPORTING]).order_by("changed_at")
    upload = waiting.select_for_update(skip_locked=True).first()
    if upload is None:
        return False
    try:
        _check_or_import_upload(upload)
    except PermissionDenied:
        upload.delete()
    return True


@transaction.atomic
def _check_or_import_upload(upload: Upload) -> None:
    """Check or import the upload on behalf of the user who submitted it.

    Raise PermissionDenied, which rolls everything back, if that user may no longer import.
    """
    person = upload.person
    with translation.override(person.language), pghistory.context(user=person.pk):
        if upload.state == Upload.State.IMPORTING:
            import_upload(upload)
        else:
            dry_run_and_store_outcome(upload)
    if not (works_on(person, DeskArea.MEMBERS) and keeps_rights(person)):
        raise PermissionDenied
