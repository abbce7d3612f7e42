"""Recognising a person who is already on an event's list, however the name was typed and whoever typed it."""

from collections.abc import Collection, Iterable

from cluster_portal.base.text.cleaning import bare_words
from cluster_portal.country.lt.names import LEGAL_FORMS
from news.models import Post, Registration


def is_same_name(one: str, other: str) -> bool:
    """Compare two names regardless of case, diacritics, punctuation and the order of their words."""
    words = sorted(bare_words(one))
    if not words:
        return bool(one) and one == other
    return words == sorted(bare_words(other))


def find_namesake(post: Post, row: Registration, members: Collection[int] = ()) -> Registration | None:
    """Return another registration of the same person, preferring one under the same email address.

    `members` holds the primary keys of further members that the person may have been registered for.
    """
    listed = post.registrations.listed().exclude(pk=row.pk).select_related("member")
    same_name = [other for other in listed if is_same_name(row.name, other.name)]
    for other in same_name:
        if row.email and other.email == row.email:
            return other
    for other in same_name:
        if other.member_id in members or _is_from_same_place(row, other):
            return other
    return None


def _is_from_same_place(row: Registration, other: Registration) -> bool:
    if row.member_id and other.member_id:
        return row.member_id == other.member_id
    if _organisation(row) and _organisation(other):
        return _organisation(row) == _organisation(other)
    if row.email and other.email:
        return False
    # An organisation and an address are missing, so only the name can decide. A first name alone is too common.
    return len(bare_words(row.name)) > 1 or (row.email, row.comes_from) == (other.email, other.comes_from)


def _organisation(row: Registration) -> list[str]:
    return [word for word in bare_words(row.comes_from) if word not in LEGAL_FORMS]


def named_like(name: str, rows: Iterable[Registration]) -> list[Registration]:
    """Return the registrations whose name is this one or, failing that, a shorter or longer form of it.

    “Ona”, “O. Onaitė” and “Ona Marija Onaitė” are all forms of “Ona Onaitė”.
    """
    rows = list(rows)
    exact = [row for row in rows if is_same_name(name, row.name)]
    return exact or [row for row in rows if _is_part_of(name, row.name) or _is_part_of(row.name, name)]


def _is_part_of(short: str, long: str) -> bool:
    """Whether each word of `short` is a word of `long`, or the initial of one."""
    words = bare_words(long)
    known = {*words, *(word[0] for word in words)}
    return bool(bare_words(short)) and known.issuperset(bare_words(short))
