"""Keyed checksums, by which a published total recognises a changed answer without keeping the answer.

They are stored, and a migration makes them too, so their format must not change.

After `SECRET_KEY` is replaced, only added and removed answers count as changes until the next publication.
"""

from collections.abc import Mapping
from decimal import Decimal

from django.utils.crypto import salted_hmac

# A zero adds nothing to a total, so it has the same checksum as a missing answer.
NOTHING = ""
LENGTH = 12


def checksums_by_member(year: int, name: str, values: Mapping[int, int | Decimal]) -> dict[str, str]:
    """Return a checksum of each member's value of one figure, by the member's primary key as a text."""
    key_mark = _digest("key")
    return {
        str(member_pk): key_mark + _digest(f"{year} {name} {value:.2f}") if value else NOTHING
        for member_pk, value in values.items()
    }


def changed_members(before: Mapping[str, str], now: Mapping[str, str]) -> set[int]:
    """Return the primary keys of the members that certainly add something else to the total than they did before."""
    return {int(pk) for pk in {*before, *now} if _proves_change(before.get(pk, NOTHING), now.get(pk, NOTHING))}


def _proves_change(before: str, now: str) -> bool:
    """Return whether the checksums are of different values. Those made with different secret keys prove nothing."""
    if before and now and before[:LENGTH] != now[:LENGTH]:
        return False
    return before != now


def _digest(text: str) -> str:
    """Return a digest that cannot be reproduced without `SECRET_KEY`."""
    return salted_hmac("yearly figures", text, algorithm="sha256").hexdigest()[:LENGTH]
