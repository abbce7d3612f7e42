"""Changing some fields of a record without writing the others."""

from django.db.models import Model


def save_fields(record: Model, **values: object) -> None:
    """Set these fields and save only them, so that another request's changes to the other fields stay."""
    for name, value in values.items():
        setattr(record, name, value)
    record.save(update_fields=[*values])
