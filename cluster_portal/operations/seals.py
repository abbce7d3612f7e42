"""Making and verifying seals, a daily hash chain that shows whether the recorded history was changed later.

The owner of the tables could change a row and recompute all later seals. But the seal value that the monthly email
(`monthly_email.py`) has sent out would then be missing from the chain.
"""

from datetime import datetime

from django.db import OperationalError, connection
from django.utils import timezone

from cluster_portal.operations.models import Seal

LOCK_NOT_AVAILABLE = "55P03"


def seal_when_due() -> bool:
    """Store today's checksum of the history (a seal) if there is none yet, and return whether one was stored.

    No seal is made while another transaction is writing to a sealed table. The scheduled task then tries again.
    """
    last = Seal.objects.last()
    if last and timezone.localdate(last.sealed_at) == timezone.localdate():
        return False
    try:
        make_seal()
    except OperationalError as error:
        if getattr(error.__cause__, "pgcode", "") != LOCK_NOT_AVAILABLE:
            raise
        return False
    return True


def make_seal() -> None:
    """Store a new seal: a checksum of the previous seal and of all the history recorded since then."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT make_seal()")


def broken_seal_times() -> list[datetime]:
    """Return the creation time of each daily checksum (seal) that does not match the history that it covers.

    An empty list means that the history is intact.
    """
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT sealed_at FROM (SELECT *, lag(value, 1, '') OVER (ORDER BY id) AS previous FROM operations_seal)"
            " seal WHERE value <> seal_value(previous, sealed_at, covers) ORDER BY id"
        )
        return [sealed_at for (sealed_at,) in cursor.fetchall()]
