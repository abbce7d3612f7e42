from django.db import models


class CacheEntry(models.Model):
    """What Django's cache keeps in the database; it finds the columns by these names."""

    cache_key = models.CharField(max_length=255, primary_key=True)
    value = models.TextField()
    expires = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return self.cache_key


class Limit(models.Model):
    """How often something has happened since its window began (`requests/rate_limits.py`)."""

    key = models.CharField(max_length=64, primary_key=True)
    count = models.PositiveIntegerField()
    ends = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"{self.count} until {self.ends}"


class UnsentForm(models.Model):
    """A form that waits for its sender to log in (`forms/unsent.py`), found by a key in the sender's browser."""

    key = models.CharField(max_length=32, primary_key=True)
    path = models.TextField()
    fields = models.TextField()  # as JSON; PostgreSQL's own would refuse some of what a stranger may send
    kept_at = models.DateTimeField(auto_now_add=True, db_index=True)

    def __str__(self) -> str:
        return self.path


class ChosenFile(models.Model):
    """An upload that waits while its form is being corrected (`uploads/chosen.py`)."""

    key = models.CharField(max_length=64, primary_key=True)
    content = models.BinaryField()
    kept_at = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"chosen at {self.kept_at}"


class RestoredCopy(models.Model):
    """The one row that is there while this portal is a copy from a backup that nobody has resumed (`restored.py`)."""

    backed_up_at = models.DateTimeField()
    is_drill = models.BooleanField()

    def __str__(self) -> str:
        return f"from the backup of {self.backed_up_at}"
