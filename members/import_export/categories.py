"""A column such as „Sritis“, which the desk adds to each member's offers so that buyers can filter by it."""

import re
from collections import Counter

from cluster_portal.base.text.typed_lists import split_phrases
from members.import_export.column_titles import normalise_title
from members.import_export.reading import MemberTable
from members.import_export.rows import CATEGORY
from members.models import Area, Member
from members.models.organisation import TAG_LENGTH
from members.organisation.forms import TAGS_MAX

# Other columns repeat their values too, but may be private, as „Sumokėta?“ and „Mokesčio kategorija“ are.
TITLE = re.compile(
    r"((veiklos|verslo|pramones|paslaugu|pagrindine|business) )*"
    r"(srit[iy]s|sektori(us|ai)|kategorij(a|os)|saka|segmentas|kryptis|specializacija"
    r"|sectors?|category|industry|field|areas?)"
)


def propose_category(table: MemberTable, columns: list[str | None]) -> list[str | None]:
    """Return the columns, with `CATEGORY` for the first one of a suitable title whose short values mostly repeat."""
    interests: set[str] = set()
    for names in Area.objects.values_list("slug", "name_lt", "name_en"):
        for name in map(str.casefold, names):
            interests.update([name], split_phrases(name))
    for index, title in enumerate(table.titles):
        first_language, _slash, _second = title.partition("/")
        if columns[index] not in (None, "areas") or not TITLE.fullmatch(normalise_title(first_language)):
            continue
        counts = Counter(value for _line, cells in table.rows for value in split_phrases(cells[index].casefold()))
        repeated = {value for value, count in counts.items() if count > 1 and len(value) <= TAG_LENGTH}
        # The cluster's interests have a filter of their own, and a single value narrows nothing.
        if len(counts) > 1 and 2 * sum(counts[value] for value in repeated - interests) > counts.total():
            return [*columns[:index], CATEGORY, *columns[index + 1 :]]
    return columns


def add_offers(member: Member, names: list[str]) -> bool:
    """Append the offers that the unsaved member lacks, and return whether all of them fit."""
    for name in names:
        if name.casefold() in map(str.casefold, member.offers):
            continue
        if len(name) > TAG_LENGTH or len(member.offers) >= TAGS_MAX:
            return False
        member.offers = [*member.offers, name]
    return True
