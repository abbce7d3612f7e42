"""The chain of seals: each day's proves all that was recorded until then.

Whoever owns the tables could change a row and make every seal after it again. The value that went out by email
(`month.py`) is then not in the chain any more.
"""

from datetime import datetime

from django.db import OperationalError, connection
from django.utils import timezone

from cluster_portal.operations.models import Seal

LOCK_NOT_AVAILABLE = "55P03"


def seal_when_due() -> bool:
    """Make today's seal where there is none yet; False where there is, or where somebody is writing at this very
    moment.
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
    """Seal what was recorded since the last seal."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT make_seal()")


def broken() -> list[datetime]:
    """When those seals were made whose rows are no longer what they were; empty when nothing was changed."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT sealed_at FROM (SELECT *, lag(value, 1, '') OVER (ORDER BY id) AS previous FROM operations_seal)"
            " seal WHERE value <> seal_value(previous, sealed_at, covers) ORDER BY id"
        )
        return [sealed_at for (sealed_at,) in cursor.fetchall()]
