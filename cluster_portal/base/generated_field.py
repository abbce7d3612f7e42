"""A column that the database computes and stores."""

from typing import Any

from django.core.checks import CheckMessage
from django.db import models

from cluster_portal.base.text.cleaning import PlainInMigrations


class GeneratedField(PlainInMigrations, models.GeneratedField):
    def check(self, **kwargs: Any) -> list[CheckMessage]:
        """Run the system checks without asking the database for its version.

        They precede every command and the worker's start. The doctor and the worker must start while the database is
        down, and a server's backup may connect only as the owner of the tables.
        """
        return super().check(**{**kwargs, "databases": []})
