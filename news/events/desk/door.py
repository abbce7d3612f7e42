"""The list at an event's door: who is expected, who waits, and who has come."""

from dataclasses import dataclass
from urllib.parse import urlencode

from django.db.models import Count, Q
from django.http import QueryDict
from django.utils.translation import gettext

from cluster_portal.base.text.cleaning import unaccented_lower_words
from cluster_portal.country.lt.sorting import sort_key
from cluster_portal.desk.admin import parse_pk
from news.events.registering import RegistrationRefused
from news.models import Post, Registration
from news.models.registration import NAME_LENGTH, RegistrationQuerySet


def sorted_by_name(rows: RegistrationQuerySet) -> list[Registration]:
    """Return the registrations sorted by name in Lithuanian order."""
    return sorted(rows.select_related("member"), key=lambda row: sort_key(row.name))


@dataclass(frozen=True)
class AttendeeLine:
    """A registration in the list. `words` is the text that a search looks through, in the page's script too."""

    row: Registration
    words: str
    is_found: bool


class AttendeeFilter:
    """The search and the filter of the list, which the query string holds."""

    def __init__(self, query: QueryDict) -> None:
        """Read the search `q`, the filter `show`, and `last`, the primary key of the row that was just ticked."""
        self.search = query.get("q", "")[:NAME_LENGTH]
        self.only_absent = query.get("show") == "absent"
        self.last = parse_pk(Registration, query.get("last", ""))

    def filtered_lines(self, rows: list[Registration]) -> list[AttendeeLine]:
        """Return the lines for the registrations that pass the filter.

        Those that the search does not find are included, so that the page's script can show them for another search.
        """
        wanted = unaccented_lower_words(self.search)
        lines = []
        for row in rows:
            # The row that was just ticked stays, so that the tick can be seen and taken back.
            if self.only_absent and row.attended and row.pk != self.last:
                continue
            words = " ".join(unaccented_lower_words(f"{row.name} {row.comes_from}"))
            lines.append(AttendeeLine(row, words, is_found=all(word in words for word in wanted)))
        return lines

    def url_suffix_for_row(self, key: int) -> str:
        """Return the query string and fragment that show this selection at the row with the primary key `key`."""
        query = {}
        if self.search:
            query["q"] = self.search
        if self.only_absent:
            query |= {"show": "absent", "last": str(key)}
        if not query:
            return f"#p{key}"
        return f"?{urlencode(query)}#p{key}"


@dataclass(frozen=True)
class AttendanceCounts:
    """The numbers of an event's people. Besides those who have a place, `participants` includes the walk-ins."""

    coming: int
    participants: int
    present: int
    absent: int
    waiting: int


def count_attendance(post: Post) -> AttendanceCounts:
    """Count the event's people with one query."""
    is_coming = Q(status=Registration.State.COMING)
    is_waiting = Q(status=Registration.State.WAITING, attended=False)
    numbers = post.registrations.listed().aggregate(
        coming=Count("pk", filter=is_coming),
        participants=Count("pk", filter=~is_waiting),
        present=Count("pk", filter=Q(attended=True)),
        absent=Count("pk", filter=~is_waiting & Q(attended=False)),
        waiting=Count("pk", filter=is_waiting),
    )
    return AttendanceCounts(**numbers)


def parse_posted_attendance(post: Post, data: QueryDict) -> tuple[set[int], set[int]]:
    """Return the primary keys of the registrations to mark as present, and of those to mark as absent.

    A row's button posts `present` or `absent`, and `all` stands for everybody who has a place. A client may instead
    post a whole list as `present`, with the ticks that it showed at first as `shown`. Only the difference counts then.
    """
    ticked = _parse_registration_pks(data, "present")
    shown = _parse_registration_pks(data, "shown")
    present = ticked - shown
    if "all" in data:
        present |= set(post.registrations.coming().values_list("pk", flat=True))
    absent = _parse_registration_pks(data, "absent") | (shown - ticked)
    return present, absent - present


def _parse_registration_pks(data: QueryDict, name: str) -> set[int]:
    """Return the valid primary keys of registrations in a posted field. A value may hold several, between spaces."""
    keys = [parse_pk(Registration, word) for word in " ".join(data.getlist(name)).split()]
    return {key for key in keys if key is not None}


def mark_attendance(post: Post, present: set[int], absent: set[int]) -> int:
    """Mark the registrations with these primary keys as present or absent, and return how many have changed.

    The others stay as they are, so two people at the door do not undo each other's work. Raises RegistrationRefused if
    the event takes no attendance, or none of these people is on its list. The caller must hold the post's row lock.
    """
    if not post.takes_attendance:
        raise RegistrationRefused(gettext("Nothing was saved: the event was cancelled or moved to a later day."))
    rows = post.registrations.listed()
    named = present | absent
    if named and not rows.filter(pk__in=named).exists():
        raise RegistrationRefused(gettext("Nothing was saved: this registration has been cancelled."))
    arrived = rows.filter(pk__in=present, attended=False).update(attended=True)
    return arrived + rows.filter(pk__in=absent, attended=True).update(attended=False)
