"""Sequential numbers without duplicates. Only a restore leaves a gap, for the numbers that it may have lost."""

from typing import Any

from django.db.models import IntegerField, Max, Model, Subquery
from django.db.models.functions import Greatest

from cluster_portal.base.database import lock_table
from cluster_portal.base.models import NumberFloor


def lock_and_get_next_number(model: type[Model], field: str = "number", **scope: Any) -> int:
    """Lock the model's table and return the highest value of `field` plus one, or 1 for the first row.

    `scope` has filter arguments that select the rows to consider. The lock lasts until the transaction ends, so nobody
    else gets the same number. After a rollback the number is used again.
    """
    lock_table(model)
    return peek_next_number(model, field, **scope)


def peek_next_number(model: type[Model], field: str = "number", **scope: Any) -> int:
    """Return the highest value of `field` plus one among the rows that match `scope`, or 1 if there are none.

    The result is above the series' `NumberFloor`, if it has one.

    This takes no lock. Use it to display the number, or when the table is already locked.
    """
    floor = NumberFloor.objects.filter(series=name_series(model, scope.get("year"))).values("number")
    taken = Greatest(Max(field), Subquery(floor), output_field=IntegerField())
    highest = model._base_manager.filter(**scope).aggregate(highest=taken)["highest"]
    return (highest or 0) + 1


def name_series(model: type[Model], year: int | None = None) -> str:
    """Return the key of the `NumberFloor` for the model's numbers, or for those of one year."""
    return f"{model._meta.label_lower}:{year or ''}"
