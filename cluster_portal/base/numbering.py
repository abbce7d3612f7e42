"""Sequential numbers without gaps or duplicates."""

from typing import Any

from django.db.models import Max, Model

from cluster_portal.base.database import lock_table


def lock_and_get_next_number(model: type[Model], field: str = "number", **scope: Any) -> int:
    """Lock the model's table and return the highest value of `field` plus one, or 1 for the first row.

    `scope` has filter arguments that select the rows to consider. The lock lasts until the transaction ends, so nobody
    else gets the same number. After a rollback the number is used again.
    """
    lock_table(model)
    return peek_next_number(model, field, **scope)


def peek_next_number(model: type[Model], field: str = "number", **scope: Any) -> int:
    """Return the highest value of `field` plus one among the rows that match `scope`, or 1 if there are none.

    This takes no lock. Use it to display the number, or when the table is already locked.
    """
    highest = model._base_manager.filter(**scope).aggregate(highest=Max(field))["highest"]
    return (highest or 0) + 1
