"""Models for running the portal: seals, retention periods, backups and heartbeats."""

from datetime import timedelta

import pgtrigger
from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.history import keeps_history


class Seal(models.Model):
    """One link in the hash chain that makes later changes to the history detectable.

    Its value is a hash of the previous seal and of all history rows, minutes and decision rules added since. Only the
    database creates seals (`sql/seals.sql`). `seals.py` requests and verifies them.
    """

    sealed_at = models.DateTimeField()
    covers = models.JSONField()
    value = models.CharField(max_length=64, unique=True)

    class Meta:
        triggers = [pgtrigger.Protect(name="append_only", operation=pgtrigger.Update | pgtrigger.Delete)]

    def __str__(self) -> str:
        return self.value


@keeps_history()
class RetentionPeriod(models.Model):
    """The number of days that the coordinator has chosen for a retention rule, instead of its default.

    See `retention.py`. pghistory adds the related manager `events` with the row's history.
    """

    name = models.CharField(max_length=40, unique=True)
    days = models.PositiveIntegerField(_("days"))

    def __str__(self) -> str:
        return self.name


class RetentionRun(models.Model):
    """One nightly run of a retention rule, with the number of records that it erased."""

    name = models.CharField(max_length=40)
    at = models.DateTimeField(default=timezone.now)
    count = models.PositiveIntegerField()

    class Meta:
        ordering = ["-at", "-pk"]
        indexes = [models.Index(fields=["name", "-at"], name="retention_last_run")]

    def __str__(self) -> str:
        return f"{self.name}: {self.count}"


class Backup(models.Model):
    """A backup archive that was written and verified (see `backup/making.py`)."""

    # A backup is made every night. The two extra hours allow for a slow one.
    LATE = timedelta(hours=26)

    made_at = models.DateTimeField(_("time"))
    path = models.TextField(_("file"))
    # The size is in bytes.
    size = models.PositiveBigIntegerField(_("size"))
    # This is true if the archive is on another file system than DATA_DIR, so it survives the loss of that disk.
    is_apart = models.BooleanField(_("on another disk"))

    class Meta:
        verbose_name = _("backup")
        verbose_name_plural = _("backups")
        get_latest_by = "made_at"

    def __str__(self) -> str:
        return self.path

    @property
    def is_late(self) -> bool:
        """Return whether this backup is so old that a newer one should exist by now."""
        return timezone.now() - self.made_at > self.LATE


class OffsiteCopy(models.Model):
    """The only row says how the copies off the server are doing (see `backup/offsite.py`)."""

    LATE = timedelta(days=2)

    tried_at = models.DateTimeField(auto_now=True)
    copied_at = models.DateTimeField(null=True)
    # This is the cause if the last attempt failed.
    failure = models.TextField(blank=True)

    def __str__(self) -> str:
        return self.failure or str(self.copied_at)


class Heartbeat(models.Model):
    """The time at which Celery's beat or worker process last reported that it is running (see `heartbeats.py`)."""

    process = models.CharField(max_length=20, primary_key=True)
    seen_at = models.DateTimeField()

    def __str__(self) -> str:
        return self.process
