"""The seals of the record, how long records are kept, and the backups."""

from datetime import timedelta
from typing import Any

import pghistory
import pgtrigger
from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _


class Seal(models.Model):
    """One link of the chain: a hash over the link before and all rows of histories, minutes and rules that have come
    since.

    Made by the database alone (`sql/seals.sql`); `seals.py` makes and checks them.
    """

    sealed_at = models.DateTimeField()
    covers = models.JSONField()
    value = models.CharField(max_length=64, unique=True)

    class Meta:
        triggers = [pgtrigger.Protect(name="append_only", operation=pgtrigger.Update | pgtrigger.Delete)]

    def __str__(self) -> str:
        return self.value


@pghistory.track(
    pghistory.InsertEvent(), pghistory.UpdateEvent(), obj_field=pghistory.ObjForeignKey(related_name="events")
)
class RetentionPeriod(models.Model):
    """For how many days something is kept, where the coordinator has set it (`retention.py`)."""

    name = models.CharField(max_length=40, unique=True)
    days = models.PositiveIntegerField(_("days"))
    events: Any  # its history, made by pghistory

    def __str__(self) -> str:
        return self.name


class RetentionRun(models.Model):
    """How many records of one kind were erased in a night because their time was over."""

    name = models.CharField(max_length=40)
    at = models.DateTimeField(default=timezone.now)
    count = models.PositiveIntegerField()

    class Meta:
        ordering = ["-at", "-pk"]
        indexes = [models.Index(fields=["name", "-at"], name="retention_last_run")]

    def __str__(self) -> str:
        return f"{self.name}: {self.count}"


class Backup(models.Model):
    """A backup that was made and read back (`backup/making.py`)."""

    LATE = timedelta(hours=26)  # there is one each night, and it may take its time
    made_at = models.DateTimeField(_("time"))
    path = models.TextField(_("file"))
    size = models.PositiveBigIntegerField(_("size"))  # bytes
    is_apart = models.BooleanField(_("on another disk"))  # on another file system than DATA_DIR: it outlives that one

    class Meta:
        verbose_name = _("backup")
        verbose_name_plural = _("backups")
        get_latest_by = "made_at"

    def __str__(self) -> str:
        return self.path

    @property
    def is_late(self) -> bool:
        """Whether another should have been made since."""
        return timezone.now() - self.made_at > self.LATE


class Heartbeat(models.Model):
    """When one of the processes beside the web server was last at work (`heartbeats.py`)."""

    process = models.CharField(max_length=20, primary_key=True)
    seen_at = models.DateTimeField()

    def __str__(self) -> str:
        return self.process
