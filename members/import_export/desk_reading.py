"""What the desk makes of cells that do not suit their column. `import_members` has no preview, and does none of it."""

import re

from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.text.typed_lists import ASIDE, BREAK, split_phrases_to_fit
from cluster_portal.country.lt.names import short_and_legal_names
from members.import_export.billing_columns import FEE_CLASS, field_of_column
from members.import_export.rows import Line, ParsedRow, Texts
from members.models import Member
from members.models.organisation import TAG_LENGTH

# Up to this many unknown choices in a column are taken for typos, and corrected one by one.
TYPOS_MAX = {"areas": 3, "kind": 3, FEE_CLASS: 0}
TEXT_COLUMNS = ("summary_lt", "description_lt")
# A final full stop proves nothing, because many lists have one. A verb or a second sentence does.
VERB = re.compile(r"^(?:mes )?\w{3,}[aio]m(?:e|ės) |\b(?:yra|teikia|siūlo|gamina|užsiima|atlieka|we)\b", re.IGNORECASE)
SECOND_SENTENCE = re.compile(r"\w{5}[.!] [A-ZĄČĘĖĮŠŲŪŽ]")
# An item of a list whose brackets hold a comma.
ITEM_WITH_BRACKETS = re.compile(r"(?:^|(?<=, ))[^,()]+\([^,()]+,[^()]+\)[^,()]*(?=, |$)")


def name_by_legal_name(cells: Texts) -> Texts:
    """Fill an empty name from the legal name, because in a list with a column of brands not every member has one."""
    if cells["name"] or not cells.get("legal_name"):
        return cells
    name, _legal_name = short_and_legal_names(cells["legal_name"])
    return cells | {"name": name}


def keep_brackets_whole(cells: Texts) -> Texts:
    """Quote an offer or a need such as „masažai (veido, kūno)“, so that its comma does not split it."""
    quoted = {}
    for column in ("offers", "seeks"):
        cell = cells.get(column, "")
        # With these marks, `split_phrases` decides by itself which commas separate.
        if re.search(f'"|{BREAK}|, {ASIDE}', cell) or is_sentence(cell):
            continue
        quoted_cell = ITEM_WITH_BRACKETS.sub(r'"\g<0>"', cell)
        if quoted_cell != cell and not is_sentence(quoted_cell):
            quoted[column] = quoted_cell
    return cells | quoted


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


def is_sentence(cell: str) -> bool:
    """Return whether a cell of products or services is prose, which would lose words or sense as a list."""
    if VERB.search(cell) or SECOND_SENTENCE.search(cell):
        return True
    # In a list with semicolons or lines, one long item does not make the others prose.
    is_running_text = not re.search(BREAK, cell)
    return is_running_text and any(len(phrase) > TAG_LENGTH for phrase in split_phrases_to_fit(cell, TAG_LENGTH))


def take_sentences_from_offers(rows: list[ParsedRow]) -> dict[Line, str]:
    """Skip the sentences in the column of offers, and return them by line. Its empty cells then erase no offers."""
    sentences = {row.line: row.cells["offers"] for row in rows if is_sentence(row.cells.get("offers", ""))}
    if sentences:
        for row in rows:
            if row.line in sentences or not row.cells["offers"]:
                row.skip("offers")
    return sentences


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
