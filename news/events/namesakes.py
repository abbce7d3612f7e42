"""Recognising a person who is already on an event's list, however the name was typed and whoever typed it.

A participant is identified by name and organisation, so two namesakes in one organisation need a middle name or an
initial. A person who is listed for two members counts twice: the list cannot tell them from two namesakes, and a count
by names would change when the names are erased.
"""

import re
from collections.abc import Collection, Iterable

from django.core.exceptions import ValidationError
from django.utils.translation import gettext

from cluster_portal.base.text.cleaning import unaccented_lower_words
from cluster_portal.country.lt.names import LEGAL_FORMS
from members.people.names import may_be_same_person
from news.models import Post, Registration


def validate_name(name: str) -> None:
    """Refuse a phone number, an email address or the like, which would take a place as if it were a person."""
    if re.search(r"[\d@]", name) or not unaccented_lower_words(name):
        message = gettext("“%(text)s” is not a name. Write only a first and last name, without digits or addresses.")
        raise ValidationError(message % {"text": name})


def is_same_name(one: str, other: str) -> bool:
    """Compare two names regardless of case, diacritics, punctuation and the order of their words."""
    words = sorted(unaccented_lower_words(one))
    if not words:
        return bool(one) and one == other
    return words == sorted(unaccented_lower_words(other))


def deduplicate_names(names: Iterable[str]) -> list[str]:
    """Remove the repeated names from a list, keeping the first of each.

    Full names are compared loosely, with `is_same_name`. Single words must have the same letters, including diacritics.
    """
    kept: list[str] = []
    for name in names:
        is_full_name = len(unaccented_lower_words(name)) > 1
        if not any(
            name.casefold() == other.casefold() or (is_full_name and is_same_name(name, other)) for other in kept
        ):
            kept.append(name)
    return kept


def find_duplicate_registration(post: Post, row: Registration, members: Collection[int] = ()) -> Registration | None:
    """Return another uncancelled registration for the event that is for the same person as `row`, or None.

    The names must match, and so must the email address (preferred) or the organisation, as far as that is known. A
    registration for any member whose primary key is in `members` also counts as the same organisation.
    """
    listed = post.registrations.listed().exclude(pk=row.pk)
    # Loading every row with its member and its replies would take longer than all the rest of registering.
    pks = [pk for pk, name in listed.values_list("pk", "name") if is_same_name(row.name, name)]
    same_name = listed.filter(pk__in=pks).select_related("member")
    for other in same_name:
        if row.email and other.email == row.email:
            return other
    for other in same_name:
        if other.member_id in members or _may_be_same_organisation(row, other):
            return other
    return None


def _may_be_same_organisation(row: Registration, other: Registration) -> bool:
    """Return whether two registrations with the same name come from the same organisation, as far as is known."""
    if row.member_id and other.member_id:
        return row.member_id == other.member_id
    if row.comes_from and other.comes_from:
        return is_same_organisation(row, other)
    if row.email and other.email:
        return False
    # Neither the organisations nor the email addresses can be compared, so the name decides. A first name alone is too
    # common for that.
    return len(unaccented_lower_words(row.name)) > 1 or (row.email, row.comes_from) == (other.email, other.comes_from)


def is_same_organisation(row: Registration, other: Registration) -> bool:
    """Return whether two registrations name the same organisation, ignoring legal forms, case and diacritics."""
    return normalise_organisation_name(row.comes_from) == normalise_organisation_name(other.comes_from)


def normalise_organisation_name(name: str) -> list[str]:
    """Return the normalised words of the organisation's name, without its legal form."""
    return [word for word in unaccented_lower_words(name) if word not in LEGAL_FORMS]


def registrations_matching_name(name: str, rows: list[Registration]) -> list[Registration]:
    """Return the registrations among `rows` whose name matches `name` best, or an empty list if none matches.

    Best is the same name. Next is a shorter or longer form, such as “O. Onaitė” for “Ona Onaitė”. Last is the earliest
    registration with a pet name or another surname.
    """
    if same := [row for row in rows if is_same_name(name, row.name)]:
        return same
    if forms := [
        row for row in rows if _is_short_form_of_name(name, row.name) or _is_short_form_of_name(row.name, name)
    ]:
        return forms
    return [row for row in rows if may_be_same_person(row.name, name)][:1]


def _is_short_form_of_name(short: str, long: str) -> bool:
    """Return whether each word of `short` is a word of `long`, or the initial of one."""
    words = unaccented_lower_words(long)
    known = {*words, *(word[0] for word in words)}
    return bool(unaccented_lower_words(short)) and known.issuperset(unaccented_lower_words(short))
