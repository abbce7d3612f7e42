from django.db import models


class CacheEntry(models.Model):
    """The table of Django's database cache backend, which expects exactly these column names."""

    cache_key = models.CharField(max_length=255, primary_key=True)
    value = models.TextField()
    expires = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return self.cache_key


class Limit(models.Model):
    """A rate-limit counter and the end of its time window (see `requests/rate_limits.py`)."""

    key = models.CharField(max_length=64, primary_key=True)
    count = models.PositiveIntegerField()
    ends = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"{self.count} until {self.ends}"


class UnsentForm(models.Model):
    """Form input that is stored until its sender logs in again. A cookie has the key (see `forms/unsent.py`)."""

    key = models.CharField(max_length=32, primary_key=True)
    path = models.TextField()
    # This is JSON in a text column, because PostgreSQL's JSON types reject some strings that a visitor can send.
    fields = models.TextField()
    kept_at = models.DateTimeField(auto_now_add=True, db_index=True)

    def __str__(self) -> str:
        return self.path


class ChosenFile(models.Model):
    """An upload that is stored while the user corrects its form (see `uploads/chosen.py`)."""

    key = models.CharField(max_length=64, primary_key=True)
    content = models.BinaryField()
    kept_at = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"chosen at {self.kept_at}"


class RestoredCopy(models.Model):
    """A single row that exists while this portal is a restored backup that has not been resumed (see `restored.py`)."""

    backed_up_at = models.DateTimeField()
    is_drill = models.BooleanField()

    def __str__(self) -> str:
        return f"from the backup of {self.backed_up_at}"


class NumberFloor(models.Model):
    """The highest number of a series that a record lost in a restore may have had (see `numbering.py`)."""

    series = models.CharField(max_length=100, primary_key=True)
    number = models.PositiveIntegerField()

    def __str__(self) -> str:
        return f"{self.series} after {self.number}"
