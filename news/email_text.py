"""Converts a post's text for an email, as simple HTML and as plain text. Pictures are left out."""

import re
from html.parser import HTMLParser
from urllib.parse import urljoin

import nh3

HEADINGS = {"h2", "h3", "h4", "h5", "h6"}
BLOCKS = {"p", "div", "blockquote", "pre", "table", "caption", "hr", "dt", "dd", *HEADINGS}
LISTS = {"ul", "ol"}
CELLS = {"th", "td"}
TAGS = {*BLOCKS, *LISTS, *CELLS, "li", "thead", "tbody", "tr", "br", "a", "strong", "b", "em", "i", "s", "sub", "sup"}
ATTRIBUTES = {"a": {"href"}, "ol": {"start"}, "th": {"align", "colspan"}, "td": {"align", "colspan"}}
# Many email clients ignore style sheets, so each element carries its own style.
CELL_STYLE = "padding:6px 10px;border:1px solid #dfe4e0;vertical-align:top;overflow-wrap:break-word;"
STYLES = {
    **dict.fromkeys(HEADINGS, "margin:24px 0 8px;font-size:16px;line-height:1.3;"),
    **dict.fromkeys(CELLS, CELL_STYLE),
    "h2": "margin:24px 0 8px;font-size:19px;line-height:1.3;",
    "table": "margin:16px 0;border-collapse:collapse;",
    "blockquote": "margin:16px 0;padding-left:16px;border-left:3px solid #dfe4e0;",
    "pre": "white-space:pre-wrap;",
}
# A link or a paragraph that contained only a picture.
EMPTY_LINK = re.compile(r"<a\b[^<>]*>\s*</a>")
EMPTY_PARAGRAPH = re.compile(r"<p>(\s|<br>)*</p>")
INDENT = "   "


def as_html(html: str, page_url: str) -> str:
    """Reduce a post's sanitised HTML to what email clients show well. Relative links are resolved from `page_url`."""

    def with_absolute_link(_element: str, attribute: str, value: str) -> str:
        """Return the value of an attribute, which is made absolute if it is a link's URL."""
        if attribute == "href":
            return urljoin(page_url, value)
        return value

    simple = nh3.clean(
        html,
        tags=TAGS,
        attributes=ATTRIBUTES,
        attribute_filter=with_absolute_link,
        set_tag_attribute_values={tag: {"style": style} for tag, style in STYLES.items()},
        link_rel=None,
    )
    # Browsers centre a heading cell, which looks wrong above a column of text.
    simple = simple.replace("<th style=", '<th align="left" style=')
    return EMPTY_PARAGRAPH.sub("", EMPTY_LINK.sub("", simple)).strip()


def as_text(html: str) -> str:
    """Convert the result of `as_html` to plain text. A table row becomes a line, and a link `words <URL>`."""
    writer = _TextWriter()
    writer.feed(html)
    writer.close()
    text = "\n".join(line.rstrip() for line in writer.text.splitlines())
    return re.sub(r"\n{3,}", "\n\n", text).strip()


class _TextWriter(HTMLParser):
    """An HTML parser that collects the document as plain text in `text`."""

    def __init__(self) -> None:
        """Start with an empty text, outside any list, table or link."""
        super().__init__()
        self.text = ""
        # The number of the next item in each open list, or None for a list with bullets.
        self.lists: list[int | None] = []
        self.is_line_empty = True
        self.cells_in_row = 0
        self.is_in_cell = False
        self.is_preformatted = False
        self.url = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Write what comes before an element's content, such as a line break or a list item's marker."""
        attributes = {name: value or "" for name, value in attrs}
        if tag in BLOCKS:
            self.separate_block()
        elif tag in LISTS:
            self.separate_block()
            self.lists.append(_first_number(tag, attributes.get("start", "")))
        elif tag == "li":
            self.begin_item()
        elif tag == "br":
            self.break_line()
        elif tag == "tr":
            self.break_line()
            self.cells_in_row = 0
        elif tag in CELLS:
            self.begin_cell()
        elif tag == "a":
            self.url = attributes.get("href", "")
        if tag == "pre":
            self.is_preformatted = True

    def handle_endtag(self, tag: str) -> None:
        """Write what comes after an element's content, such as a blank line or a link's URL."""
        if tag in LISTS:
            self.lists.pop()
        if tag in BLOCKS | LISTS:
            self.separate_block()
            self.is_preformatted = False
        elif tag in CELLS:
            self.is_in_cell = False
        elif tag == "a":
            self.spell_out_link()

    def handle_data(self, data: str) -> None:
        """Write running text, collapsing its white space as a browser does."""
        if not self.is_preformatted:
            data = re.sub(r"[ \t\n]+", " ", data)
            if self.is_line_empty or self.text.endswith(" "):
                data = data.lstrip(" ")
        if data:
            self.text += data
            self.is_line_empty = False

    def break_line(self) -> None:
        """Continue on a new line, indented within a list. A table's row stays on one line."""
        if self.is_in_cell:
            self.handle_data(" ")
        elif not self.is_line_empty:
            self.text += "\n" + INDENT * len(self.lists)
            self.is_line_empty = True

    def separate_block(self) -> None:
        """Leave a blank line before or after a block, or only break the line within a list or a table."""
        self.break_line()
        if not self.lists and not self.is_in_cell:
            self.text += "\n"

    def begin_item(self) -> None:
        """Start a list item's line with a dash or its number."""
        marker = "-"
        if self.lists and self.lists[-1] is not None:
            marker = f"{self.lists[-1]}."
            self.lists[-1] += 1
        self.break_line()
        self.text = f"{self.text.rstrip(' ')}{INDENT * (len(self.lists) - 1)}{marker} "

    def begin_cell(self) -> None:
        """Separate a table's cell from the one before it."""
        if self.cells_in_row:
            self.handle_data(" | ")
        self.cells_in_row += 1
        self.is_in_cell = True

    def spell_out_link(self) -> None:
        """Write the URL of the link that has just ended, unless it is the link's own text."""
        target = self.url.removeprefix("mailto:").removeprefix("tel:")
        if not self.text.endswith(target.removeprefix("https://")):
            self.text += f" <{target}>"


def _first_number(tag: str, start: str) -> int | None:
    """Return the number of a list's first item, given its tag and `start` attribute, or None if it has bullets."""
    if tag == "ul":
        return None
    if re.fullmatch(r"\d{1,9}", start):
        return int(start)
    return 1
