"""What the desk makes of cells that do not suit their column. `import_members` has no preview, and does none of it."""

import re

from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.text.typed_lists import BREAK, split_phrases_to_fit
from members.import_export.billing_columns import FEE_CLASS, field_of_column
from members.import_export.rows import ParsedRow
from members.models import Member
from members.models.organisation import TAG_LENGTH

# Up to this many unknown choices in a column are taken for typos, and corrected one by one.
TYPOS_MAX = {"areas": 3, "kind": 3, FEE_CLASS: 0}
TEXT_COLUMNS = ("summary_lt", "description_lt")
# The full stops of „ir kt.“, „ir pan.“ and „t. t.“ end a list, and those of other short words an abbreviation.
SENTENCE_END = re.compile(r"(?<!\bkt)(?<!\bpan)(?<!\bt)(?<!\betc)[.!]$|\w{5}\. [A-ZĄČĘĖĮŠŲŪŽ]")
ITEM_WORDS_MAX = 3


def skip_unknown_choices(rows: list[ParsedRow]) -> dict[str, list[str]]:
    """Skip the choices that the portal does not have, and return each of them once, by column."""
    unknown = {}
    for column, typos_max in TYPOS_MAX.items():
        cells = [row.cells[column] for row in rows if column in row.errors]
        if len(cells) <= typos_max:
            continue
        unknown[column] = list(dict.fromkeys(cells))
        for row in rows:
            # The column may mean something else altogether, so its empty cells erase nothing.
            if column in row.errors or not row.cells[column]:
                row.skip(column)
    return unknown


def is_sentence(cell: str) -> bool:
    """Return whether a cell of products or services is prose, which would lose words or sense as a list."""
    phrases = split_phrases_to_fit(cell, TAG_LENGTH)
    too_long = [phrase for phrase in phrases if len(phrase) > TAG_LENGTH]
    has_full_stop = bool(SENTENCE_END.search(cell))
    has_list_marks = bool(re.search(BREAK, cell))
    if too_long:
        return has_full_stop or not has_list_marks or too_long == phrases
    has_only_short_items = len(phrases) > 2 and all(len(phrase.split()) <= ITEM_WORDS_MAX for phrase in phrases)
    return has_full_stop and not has_list_marks and not has_only_short_items


def move_sentence_from_offers(row: ParsedRow, member: Member) -> bool:
    """Make a sentence in the row's offers the summary or the description, and return whether one of them has it now.

    A text that the member or the row already has is never replaced.
    """
    cell = row.cells.get("offers", "")
    if not is_sentence(cell) or row.values.get("offers") == member.offers:
        return False
    texts = {column: row.values.get(column, getattr(member, column)) for column in TEXT_COLUMNS}
    if not any(clean_line(cell) in clean_line(text) for text in texts.values()):
        free = [column for column, text in texts.items() if not text and _fits(cell, column)]
        if not free:
            return False
        row.values[free[0]] = cell
    row.skip("offers")
    return True


def _fits(cell: str, column: str) -> bool:
    if column == "summary_lt" and "\n" in cell:
        return False
    return len(cell) <= require_not_none(field_of_column(column).max_length)
