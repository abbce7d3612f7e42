"""What the desk makes of cells that do not suit their column. `import_members` has no preview, and does none of it."""

import re

from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.text.typed_lists import ASIDE, BREAK, split_phrases_to_fit
from cluster_portal.country.lt.names import short_and_legal_names
from members.import_export.billing_columns import FEE_CLASS, field_of_column
from members.import_export.rows import ParsedRow, Texts
from members.models import Member
from members.models.organisation import TAG_LENGTH

# Up to this many unknown choices in a column are taken for typos, and corrected one by one.
TYPOS_MAX = {"areas": 3, "kind": 3, FEE_CLASS: 0}
TEXT_COLUMNS = ("summary_lt", "description_lt")
# „Gaminame …“ (we make) needs no full stop to be a sentence.
FIRST_PERSON = re.compile(r"(we|mes|\w{3,}[aio]m(e|ės)) ", re.IGNORECASE)
# The full stop of an abbreviation, as in „ir kt.“, does not count.
FINAL_STOP = re.compile(r"(?<=[^\s.]{4})[.!]$")
# The items of a list seldom have more words than this.
ITEM_WORDS_MAX = 3
# An item of a list whose brackets hold a comma.
ITEM_WITH_BRACKETS = re.compile(r"(?:^|(?<=, ))[^,()]+\([^,()]+,[^()]+\)[^,()]*(?=, |$)")


def name_by_legal_name(cells: Texts) -> Texts:
    """Fill an empty name from the legal name, because in a list with a column of brands not every member has one."""
    if cells["name"] or not cells.get("legal_name"):
        return cells
    name, _legal_name = short_and_legal_names(cells["legal_name"])
    return cells | {"name": name}


def tidy_list(cell: str) -> str:
    """Drop a list's final full stop, and quote an item such as „masažai (veido, kūno)“ so that it is not split."""
    cell = FINAL_STOP.sub("", cell)
    # With these marks, `split_phrases` decides by itself which commas separate.
    if re.search(f'"|{BREAK}|, {ASIDE}', cell):
        return cell
    quoted = ITEM_WITH_BRACKETS.sub(r'"\g<0>"', cell)
    if any(len(phrase) > TAG_LENGTH for phrase in split_phrases_to_fit(quoted, TAG_LENGTH)):
        return cell
    return quoted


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
            if column in row.errors or not row.cells.get(column):
                row.skip(column)
    return unknown


def holds_sentences(cells: list[str]) -> bool:
    """Guess whether a column of products or services has sentences, and not lists.

    Over a third of its cells suffice, because a list reads well as a summary, but pieces of a sentence make no offers.
    """
    return 3 * sum(map(_looks_like_sentence, cells)) > sum(map(bool, cells))


def _looks_like_sentence(cell: str) -> bool:
    phrases = split_phrases_to_fit(cell, TAG_LENGTH)
    # Many lists end in a full stop too, but their items are several and short.
    has_short_items = len(phrases) > 1 and all(len(phrase.split()) <= ITEM_WORDS_MAX for phrase in phrases)
    if FINAL_STOP.search(cell) and (":" in cell or not has_short_items):
        return True
    # In a list with semicolons or lines, one long item does not make the others prose.
    if not re.search(BREAK, cell) and any(len(phrase) > TAG_LENGTH for phrase in phrases):
        return True
    return bool(FIRST_PERSON.match(cell))


def place_sentence(sentence: str, row: ParsedRow, member: Member) -> bool:
    """Make the sentence the row's summary or description if that is empty, and return whether one of them has it."""
    texts = {column: row.values.get(column, getattr(member, column)) for column in TEXT_COLUMNS}
    if any(clean_line(sentence) in clean_line(text) for text in texts.values()):
        return True
    for column, text in texts.items():
        if not text and fits_column(sentence, column):
            row.values[column] = sentence
            return True
    return False


def fits_column(cell: str, column: str) -> bool:
    if column == "summary_lt" and "\n" in cell:
        return False
    return len(cell) <= require_not_none(field_of_column(column).max_length)
