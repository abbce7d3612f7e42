"""Rules for markdown-it that keep Markdown from changing the numbers in a text."""

import re
from functools import partial

from markdown_it import MarkdownIt
from markdown_it.parser_block import RuleFuncBlockType
from markdown_it.rules_block import StateBlock, blockquote, list_block, reference
from markdown_it.rules_block.table import getLine
from markdown_it.rules_core import StateCore
from markdown_it.rules_inline import StateInline
from markdown_it.token import Token

_LITERAL_LINE = re.compile(
    r"""
    >(?:=|[-–−+±Ø€]?\d)  # ">5 mm" is no quotation, unlike "> 5 years ago".
    | \+\s+\d  # "+ 5 °C" is no list item.
    | (?P<date>\d{4}\.(?:\s*$|\s+\d\d?\.))  # Neither is "2026." or "2026. 05. 12.".
    | \[(?!//\]|comment\])[^\]\n]+\]:\s*  # "[1]: 20" is a note, unlike a hidden comment
      (?![<#/?.]|[a-zA-Z][\w+-]*(?:/|[:.]\S))\S  # and the URL of a link.
    """,
    re.VERBOSE | re.MULTILINE,
)
_LINE_BREAK = re.compile(r"\n[ \t]*")
_LITERAL_SIGNS = re.compile(
    r"""
    (?<=[^\W_])\*(?=[^\W_]) | (?<=\d)\*\*(?=\d)  # As emphasis, "2*1250*2500" would become "212502500".
    | ~{3,}  # Only two tildes strike something out.
    | <(?![hH][1-6]\b)(?=[a-zA-Z]+\d+\s)  # "<M8 or >M12" is no HTML tag.
    """,
    re.VERBOSE,
)
# The star of "95 €*," refers to a note, unless it ends italics.
_NOTE_STAR = re.compile(r"(?<=[€%.)])\*(?=[,.;:)])")
# The italics of a name may end before its Lithuanian ending, as in "*Word*e".
_ITALIC_NAME = re.compile(r"(?<![\w*])\*(?:[^\W\d_]+ )?[^\W\d_]{3,}\*\Z")
_ENDING = re.compile(r"[aąeęėiįyouųū]{1,3}(?:m?s|je|se)?\b(?!\*)")
_NAME_LENGTH_MAX = 30
# Reading all earlier signs for each star could take seconds.
_SIGNS_READ_BACK = 50


def add_literal_line_rules(parser: MarkdownIt) -> None:
    """Make the parser show as typed the lines whose beginning only looks like markup."""
    # `alt` names the blocks that a rule can end. These are markdown-it's own values.
    ended = ["paragraph", "reference", "blockquote"]
    parser.block.ruler.at("blockquote", partial(_apply_rule_unless_literal, blockquote), {"alt": [*ended, "list"]})
    parser.block.ruler.at("list", partial(_apply_rule_unless_literal, list_block), {"alt": ended})
    parser.block.ruler.at("reference", partial(_apply_rule_unless_literal, reference))
    parser.block.ruler.before("list", "date_ends_list", _date_ends_list, {"alt": ["list"]})
    parser.inline.ruler.before("newline", "break_before_literal", _break_before_literal)


def _apply_rule_unless_literal(rule: RuleFuncBlockType, state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Apply a block rule, except to a literal line. One that is not indented still ends the list item above it."""
    if state.sCount[start] >= state.blkIndent and _LITERAL_LINE.match(getLine(state, start)):
        return False
    return rule(state, start, end, silent)


def _date_ends_list(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Keep a date from becoming the next item of a numbered list. The list asks with `silent`."""
    literal = _LITERAL_LINE.match(getLine(state, start))
    return bool(silent and literal and literal["date"])


def _break_before_literal(state: StateInline, silent: bool) -> bool:
    """Keep a literal line apart from the line above it, to which Markdown would join it."""
    line_break = _LINE_BREAK.match(state.src, state.pos)
    if not line_break or not _LITERAL_LINE.match(state.src, line_break.end()):
        return False
    if not silent:
        state.push("hardbreak", "br", 0)
    state.pos = line_break.end()
    return True


def literal_signs_rule(state: StateInline, silent: bool) -> bool:
    """Read as text the signs within a line that only look like markup."""
    sign = _LITERAL_SIGNS.match(state.src, state.pos)
    if (star := _NOTE_STAR.match(state.src, state.pos)) and not _is_in_italics(state):
        sign = star
    if sign is None:
        return False
    closes_name = _ITALIC_NAME.search(state.src, max(state.pos - _NAME_LENGTH_MAX, 0), sign.end())
    if closes_name and _ENDING.match(state.src, sign.end()):
        return False
    if not silent:
        state.pending += sign[0]
    state.pos = sign.end()
    return True


def _is_in_italics(state: StateInline) -> bool:
    """Return whether an earlier asterisk still waits for its pair."""
    waiting = 0
    for sign in state.delimiters[-_SIGNS_READ_BACK:]:
        if sign.marker != ord("*"):
            continue
        if sign.close and waiting:
            waiting -= 1
        elif sign.open:
            waiting += 1
    # Two of them make bold text.
    return waiting % 2 == 1


def split_lists_at_number_gaps(state: StateCore) -> None:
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
