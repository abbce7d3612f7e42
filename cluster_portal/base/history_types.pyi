# The type checker cannot see the history models that pghistory creates at run time. An app that uses them declares
# them in its `models/history_types.pyi`, under their real names, as subclasses of `HistoryRow`.
#
# These stubs do not exist at run time, so import them only under `if TYPE_CHECKING`. Import the real models from the
# app's `models` package.

from datetime import datetime
from typing import ClassVar, Self

from django.db import models
from pghistory.models import Context

class HistoryRow(models.Model):
    objects: ClassVar[models.Manager[Self]]
    pgh_id: int
    pgh_label: str
    pgh_created_at: datetime
    pgh_context: Context | None

    class Meta:
        abstract = True
