"""Turns rendered HTML into plain text that means the same, for emails, cards, previews, excerpts and histories.

Struck-out text is dropped. Raised and lowered text becomes 10⁶ and H₂O, or else 20^(+0,1) and R_(a). Lists keep their
numbers, and each row of a table has all its columns. The HTML must be well-formed, as the portal's renderers write it.
"""

import re
from dataclasses import dataclass, field
from functools import lru_cache
from html.parser import HTMLParser

from cluster_portal.base.text.list_markers import parse_number_attribute
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.text.tables import CELLS, ROW_GROUPS, Attributes, Grid

STRUCK = {"s", "del", "strike"}
LISTS = {"ul", "ol"}
HEADINGS = {"h1", "h2", "h3", "h4", "h5", "h6"}
# The editor writes none of these, but a post may have them as typed HTML.
RARE_BLOCKS = {
    *("article", "aside", "center", "details", "summary", "figure", "figcaption", "header", "footer", "hgroup", "nav")
}
BLOCKS = {"p", "div", "blockquote", "pre", "table", "caption", "hr", "dl", "dt", "dd", *HEADINGS, *RARE_BLOCKS}
_SHIFTED = {
    "sup": ("^", dict(zip("0123456789+-−–=()n®™°*", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁻⁼⁽⁾ⁿ®™°*", strict=True))),
    "sub": ("_", dict(zip("0123456789+-−–=()", "₀₁₂₃₄₅₆₇₈₉₊₋₋₋₌₍₎", strict=True))),
}
# The text of these elements is written only at their end, when all of it is known.
_COLLECTED = {*STRUCK, *CELLS, *_SHIFTED}
_INDENT = "   "
_INDENTS_MAX = 10
_BEGINNING_LENGTH = 200
_ENDS_WITHOUT_PUNCTUATION = re.compile(r'\w[“”")]?$')


def html_to_email_text(html: str) -> str:
    """Return the text with blank lines between its paragraphs, and each link as `words <URL>`."""
    text = "\n".join(_TextWriter(shows_urls=True).html_to_lines(html))
    return re.sub(r"\n{3,}", "\n\n", text).strip()


@lru_cache(maxsize=64)
def html_to_text_lines(html: str) -> str:
    """Return the text with a line for each paragraph, list item and table row."""
    return "\n".join(line for line in _TextWriter(shows_urls=False).html_to_lines(html) if line)


def join_into_one_line(text: str, separator: str = ";") -> str:
    """Join the lines of a plain text. `separator` follows a heading or a table's row, and keeps numbers apart."""
    parts = []
    previous = ""
    for written in filter(None, map(str.strip, text.splitlines())):
        # Within a line, a list's dash would read as a minus.
        line = " ".join(re.sub("^- ", "• ", written).split())
        joins_numbers = previous[-1:].isnumeric() and re.match(r"[-–−+]?\d", line)
        borders_row = " | " in previous or (" | " in line and previous[-1:].isalnum())
        follows_heading = _ENDS_WITHOUT_PUNCTUATION.search(previous) and line.lstrip('„“"')[:1].isupper()
        if joins_numbers or borders_row or follows_heading:
            parts.append(separator)
        parts.append(f" {line}")
        previous = line
    return "".join(parts).strip()


def opening_excerpt(html: str) -> str:
    """Return the first words of the text on one line, for a card or a link preview."""
    return shorten(join_into_one_line(html_to_text_lines(html)), _BEGINNING_LENGTH)


@dataclass
class _TextBuffer:
    """The text so far of the whole document, or of an element that is collected apart from it."""

    attributes: Attributes = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    # The indentation and any marker of the current line, and its words.
    margin: str = ""
    line: str = ""
    # The number of the next item in each open list, or None for a list with bullets.
    lists: list[int | None] = field(default_factory=list)
    # A marker waits for its item's first word, so that an item that is struck out leaves nothing behind.
    marker: str = ""
    starts_with_space: bool = False

    def write(self, text: str) -> None:
        """Add text to the line, which begins with its indentation and any marker."""
        if text and not self.line:
            depth = len(self.lists) - len(self.marker.split())
            self.margin = _INDENT * min(depth, _INDENTS_MAX) + self.marker
            self.marker = ""
        self.line += text
        if self.line.startswith("- "):
            # A no-break space tells the text's own dash, which may be a minus, from that of a list.
            self.line = self.line.replace(" ", "\xa0", 1)

    def write_words(self, text: str) -> None:
        """Add running text, collapsing its white space as a browser does."""
        text = re.sub(r"[ \t\n]+", " ", text)
        if text.startswith(" ") and not self.line:
            self.starts_with_space = True
        if self.line.endswith(" ") or not self.line:
            text = text.lstrip(" ")
        self.write(text)

    def break_line(self) -> None:
        if self.line:
            self.lines.append((self.margin + self.line).rstrip())
            self.line = ""

    def separate_block(self) -> None:
        """Leave a blank line before or after a block, or only break the line within a list."""
        self.break_line()
        if not self.lists:
            self.lines.append("")

    def start_item(self) -> None:
        """Start a list item with a dash or its number."""
        self.break_line()
        if self.lists and self.lists[-1] is not None:
            self.marker += f"{self.lists[-1]}. "
            self.lists[-1] += 1
        else:
            self.marker += "- "


class _TextWriter(HTMLParser):
    """Writes one HTML document as plain text."""

    def __init__(self, *, shows_urls: bool) -> None:
        super().__init__()
        self.shows_urls = shows_urls
        self.passage = _TextBuffer()
        self.outer_passages: list[_TextBuffer] = []
        self.open_tables: list[Grid] = []
        self.is_preformatted = False
        self.url = ""
        self.line_before_link = ""

    def html_to_lines(self, html: str) -> list[str]:
        self.feed(html)
        self.close()
        self.passage.break_line()
        return self.passage.lines

    def handle_starttag(self, tag: str, attrs: Attributes) -> None:
        """Write what comes before an element's content, or start to collect that content."""
        if tag in BLOCKS or tag in LISTS:
            self.passage.separate_block()
        if tag in _COLLECTED:
            self.outer_passages.append(self.passage)
            self.passage = _TextBuffer(attrs)
        elif tag in LISTS:
            self.passage.lists.append(_list_start_number(tag, attrs))
        elif tag == "li":
            self.passage.start_item()
        elif tag == "br":
            self.passage.break_line()
        elif tag == "img":
            self.passage.write_words(" ")
        elif tag == "table":
            self.open_tables.append(Grid())
        elif tag in ROW_GROUPS:
            self.open_tables[-1].start_row_group()
        elif tag == "tr":
            self.open_tables[-1].start_row()
        elif tag == "a":
            self.url = dict(attrs).get("href") or ""
            self.line_before_link = self.passage.line
        elif tag == "pre":
            self.is_preformatted = True

    def handle_endtag(self, tag: str) -> None:
        """Write what was collected for an element, or what comes after its content."""
        if tag in _COLLECTED:
            self.flush_element_text(tag)
        elif tag in LISTS:
            self.passage.lists.pop()
        elif tag == "li":
            self.passage.break_line()
            self.passage.marker = ""
        elif tag == "table":
            for line in self.open_tables.pop().lines():
                self.passage.write(line)
                self.passage.break_line()
        elif tag == "a" and self.shows_urls:
            self.write_link_url()
        elif tag == "pre":
            self.is_preformatted = False
        if tag in BLOCKS or tag in LISTS:
            self.passage.separate_block()

    def handle_data(self, data: str) -> None:
        if self.is_preformatted:
            self.passage.write(data)
        else:
            self.passage.write_words(data)

    def flush_element_text(self, tag: str) -> None:
        """Write the cell or the raised or lowered text that has just ended. Struck-out text is dropped."""
        inner = self.passage
        self.passage = self.outer_passages.pop()
        # On a card, a semicolon within a cell would look like the end of its row.
        text = join_into_one_line("\n".join([*inner.lines, inner.line]), separator=" •")
        if tag in CELLS:
            # A bar within a cell must not look like the start of the next column.
            self.open_tables[-1].add_cell(text.replace("|", "¦"), inner.attributes)
            return
        # The element may hold the only gap between its neighbours, at either of its ends.
        if inner.starts_with_space:
            self.passage.write_words(" ")
        if tag in _SHIFTED:
            self.passage.write(_format_super_or_subscript(tag, text))
        if inner.lines:
            self.passage.break_line()
        elif inner.line.endswith(" "):
            self.passage.write_words(" ")

    def write_link_url(self) -> None:
        """Write the URL of the link that has just ended, unless it is the link's own text or that is struck out."""
        target = self.url.removeprefix("mailto:").removeprefix("tel:")
        line = self.passage.line
        if line != self.line_before_link and not line.endswith(target.removeprefix("https://")):
            self.passage.write(f" <{target}>")


def _format_super_or_subscript(tag: str, text: str) -> str:
    """Return the content of `sup` or `sub` in raised or lowered characters if all exist, or else in brackets."""
    sign, characters = _SHIFTED[tag]
    if all(character in characters for character in text):
        return "".join(characters[character] for character in text)
    return f"{sign}({text})"


def _list_start_number(tag: str, attributes: Attributes) -> int | None:
    """Return the number of a list's first item, or None if it has bullets."""
    if tag == "ul":
        return None
    return parse_number_attribute(dict(attributes).get("start"), 1)
