"""Rules for markdown-it that keep Markdown from changing the numbers in a text."""

import re

from markdown_it.rules_block import StateBlock, paragraph
from markdown_it.rules_block.table import getLine
from markdown_it.rules_core import StateCore
from markdown_it.rules_inline import StateInline
from markdown_it.token import Token

_LITERAL_LINE = re.compile(
    r"""
    >(?:=|[-–−+±Ø€]?\d)  # ">5 mm" is no quotation, unlike "> 5 years ago".
    | \+\s+\d  # "+ 5 °C" is no list item.
    | \d{4}\.(?:\s*$|\s+\d\d?\.)  # Neither is "2026." or "2026. 05. 12.".
    | \[[^\]]+\]:\s*(?![<#/?.]|[a-zA-Z][\w+-]*[:./]\S)\S  # "[1]: 20" is a note, unlike "[1]: https://…".
    """,
    re.VERBOSE,
)
_LITERAL_SIGNS = re.compile(
    r"""
    (?<=[^\W_])\*(?=[^\W_]) | (?<=\d)\*\*(?=\d)  # As emphasis, "2*1250*2500" would become "212502500".
    | ~{3,}  # Only two tildes strike something out.
    | <(?![hH][1-6]\b)(?=[a-zA-Z]+\d+\s)  # "<M8 or >M12" is no HTML tag.
    """,
    re.VERBOSE,
)
# The italics of a name may end before its Lithuanian ending, as in "*Word*e".
_ITALIC_NAME = re.compile(r"(?<![\w*])\*(?:[^\W\d_]+ )?[^\W\d_]{3,}\*\Z")
_ENDING = re.compile(r"[aąeęėiįyouųū]{1,2}(?:m?s|je|se)?\b(?!\*)")
_NAME_LENGTH_MAX = 30


def literal_line_rule(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Start an ordinary paragraph at a line whose beginning only looks like markup."""
    if not _LITERAL_LINE.match(getLine(state, start)):
        return False
    return silent or paragraph(state, start, end, silent)


def literal_signs_rule(state: StateInline, silent: bool) -> bool:
    """Read as text the signs within a line that only look like markup."""
    sign = _LITERAL_SIGNS.match(state.src, state.pos)
    if sign is None:
        return False
    closes_name = _ITALIC_NAME.search(state.src, max(state.pos - _NAME_LENGTH_MAX, 0), sign.end())
    if closes_name and _ENDING.match(state.src, sign.end()):
        return False
    if not silent:
        state.pending += sign[0]
    state.pos = sign.end()
    return True


def typed_numbers_rule(state: StateCore) -> None:
    """Start a new list wherever the typed numbers do not count on. Markdown would turn "2019. 2023." into "2019. 2020."

    With the parser's option `counts_ones`, a list whose items are all typed as "1." is numbered as usual in Markdown.
    """
    tokens = []
    # The typed number of the latest item in the open list at each level.
    latest: dict[int, int] = {}
    for token in state.tokens:
        if token.type == "ordered_list_open":
            latest.pop(token.level + 1, None)
        elif token.type == "list_item_open" and token.info:
            number = int(token.info)
            previous = latest.get(token.level, number - 1)
            is_counted = number == previous == 1 and state.md.options.get("counts_ones")
            if number != previous + 1 and not is_counted:
                tokens.append(Token("ordered_list_close", "ol", -1, block=True))
                tokens.append(Token("ordered_list_open", "ol", 1, attrs={"start": number}, block=True))
            latest[token.level] = number
        tokens.append(token)
    state.tokens = tokens
