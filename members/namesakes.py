"""Tells apart members that have equal names in one list."""

from collections import Counter
from collections.abc import Sequence
from typing import Protocol

from django.utils.translation import gettext as _


class ListedMember(Protocol):
    """A member, or a row with these of its columns."""

    pk: int
    name: str
    company_code: str
    number: int


def name_with_code(member: ListedMember) -> str:
    code = member.company_code or _("member no. %(number)d") % {"number": member.number}
    return f"{member.name} ({code})"


def distinct_names(members: Sequence[ListedMember]) -> dict[int, str]:
    """Return the members' names by primary key, in the given order. Equal names get a code or a number."""
    uses = Counter(member.name.casefold() for member in members)
    names = {}
    for member in members:
        names[member.pk] = member.name
        if uses[member.name.casefold()] > 1:
            names[member.pk] = name_with_code(member)
    return names
