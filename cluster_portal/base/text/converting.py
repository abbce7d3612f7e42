"""Converts the HTML that the text editor sends to the Markdown that is stored. It is the reverse of `rendering.py`.

The HTML is untrusted. It is parsed only if it is small, shallow and made of the tags that the editor writes. The result
is no more trusted than typed Markdown: it is validated by its form field, and made safe when it is rendered.
"""

import re
from html import escape, unescape
from textwrap import indent
from urllib.parse import quote

from bs4 import BeautifulSoup, PageElement, Tag
from markdownify import MarkdownConverter

from cluster_portal.base.text.rendering import ADDRESS, BULLET, EXTERNAL_URL

# These limits are far above what a text of the allowed length needs. They bound the time that a conversion takes.
HTML_LENGTH_MAX = 500_000
TAGS_MAX = 20_000
# The Markdown parser drops whatever is nested more deeply.
DEPTH_MAX = 19
# A tag as a browser serialises it. The groups are the slash of an end tag, and the name.
TAG = re.compile(r'<(/?)([a-z][a-z0-9]*)(?: [a-z-]+="[^"]*")*>')
TEXT_AND_TAGS = re.compile(rf"[^<]*(?:{TAG.pattern}[^<]*)*")
VOID_TAGS = {"br", "hr", "img"}
# No character has so long a number, and Python refuses to read a very long one.
OVERLONG_ENTITY = re.compile(r"&#\w{9,}")
# An agenda often has no head. Other tables that lack one cannot be told from those that Word copies.
STARTS_WITH_TIME = re.compile(r"\d{1,2}[:.]\d\d(?![.\d])")
# The markers of bulleted and numbered lists. Two adjacent lists stay apart only if their markers differ.
LIST_MARKERS = {"ul": ("-", "*"), "ol": ("{}.", "{})")}
# How the editor's tags are written out in a text that is too large to parse, so that its numbers keep their meaning.
WITHOUT_MARKUP = (
    (r"(?s)<s>.*?(?:</s>|\Z)", ""),
    ("<sup>", "^("),
    ("<sub>", "_("),
    ("</su[bp]>", ")"),
    (r"(<t[dh]\b[^<>]*>)<p></p>", r"\1–"),
    (r"(?:</p>)?</t[dh]>(?=<t[dh])", " | "),
    (r"</(?:p|h\d|pre|tr)>|<br>", "\n"),
)


class UnfitHtml(Exception):
    """The HTML is too large, is nested too deeply, or is not what the editor writes."""


class SimpleConverter(MarkdownConverter):
    """Writes paragraphs, lists and links for `rendering.as_html`, which shows all other characters as they are.

    markdownify calls the method `convert_<tag>` with each element and the Markdown of its content.
    """

    tags = frozenset({"p", "br", "ul", "ol", "li", "a"})

    def markdown(self, html: str) -> str:
        """Return the editor's HTML as Markdown. Raises UnfitHtml if the HTML must not be parsed."""
        _validate_editor_html(html, self.tags)
        soup = BeautifulSoup(html, "html.parser")
        for paragraph in soup.select("p, h1, h2, h3, h4, h5, h6"):
            if not paragraph.get_text().strip() and not paragraph.img:
                paragraph.extract()
        for element in reversed(soup.find_all(["ul", "ol"])):
            _drop_empty_items(element, soup)
        for element in soup.find_all(["ul", "ol"]):
            _set_list_item_markers(element)
        return self.convert_soup(soup).strip()

    def html_to_plain_paragraphs(self, html: str) -> str:
        """Return only the words of any HTML, as paragraphs of Markdown, without parsing it."""
        lines = OVERLONG_ENTITY.sub("", html)
        for pattern, replacement in WITHOUT_MARKUP:
            lines = re.sub(pattern, replacement, lines)
        words = unescape(re.sub(r"<[^<>]*>", "", lines))[:HTML_LENGTH_MAX]
        return "\n\n".join(
            self.escape_line_start(self.escape(line, set())) for line in words.splitlines() if line.strip()
        )

    def escape(self, text: str, parent_tags: set[str]) -> str:
        """Return running text on one line. None of its characters needs escaping."""
        return text.replace("\n", " ")

    def escape_line_start(self, text: str) -> str:
        """Keep the start of a line from being read as a marker. This format has no escapes but the no-break space."""
        # An empty box would become the same bullet as a filled one.
        text = re.sub(r"^\s*□", "☐", text)
        return re.sub(r"^([-+*#](?=\s)|[–—o§Ø](?=\t|\s\s)|\d{1,9}[.)](?=\s)|>)\s*", "\\1\xa0", text.strip())

    def convert_br(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a line break, which `convert_p` completes."""
        return "\n"

    def convert_p(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a paragraph. Two spaces at the end of a line mark its break as deliberate."""
        lines = [self.escape_line_start(line) for line in text.split("\n") if line.strip()]
        return _wrap_in_blank_lines("  \n".join(lines))

    def convert_ul(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a list, whose items already have their markers."""
        return _wrap_in_blank_lines(text)

    convert_ol = convert_ul

    def convert_li(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a list item with its marker."""
        text = text.strip()
        if [child.name for child in element.find_all(recursive=False)] in (["p", "ul"], ["p", "ol"]):
            # A blank line before an inner list would space out all items. Only a list from 1 can do without it.
            text = re.sub(r"\A((?:.+\n)+)\n(?=- |1\. )", r"\1", text)
        marker = f"{element.get('data-marker', '-')} "
        return marker + indent(text, " " * len(marker)).lstrip() + "\n"

    def convert_a(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a link. Only its words remain if it shows its own address, or has one that cannot be rendered."""
        url = str(element.get("href", ""))
        before, words, after = _split_outer_whitespace(text)
        if url.startswith("tel:") and not self.is_allowed_link_url(url) and not re.search(r"\d{3}", words):
            return f"{before}{words} ({self.escape(url.removeprefix('tel:'), parent_tags)}){after}"
        if not words or not self.is_allowed_link_url(url) or _would_autolink_to(words, url):
            return text
        return (
            before + self.format_link(element, words, re.sub(r'[\s()<>|\\"]', lambda sign: quote(sign[0]), url)) + after
        )

    def is_allowed_link_url(self, url: str) -> bool:
        """Return whether a link to this URL can be rendered."""
        return EXTERNAL_URL.match(url) is not None

    def format_link(self, element: Tag, words: str, url: str) -> str:
        """Return the Markdown of a link. A square bracket in its words would end them, so it becomes a round one."""
        label = words.translate(str.maketrans("[]\n", "() "))
        return f"[{label}]({url})"


class FullConverter(SimpleConverter):
    """Writes the Markdown of posts. What Markdown cannot express is written as HTML, which posts may contain."""

    tags = SimpleConverter.tags | {
        *("h2", "h3", "h4", "h5", "h6", "blockquote", "pre", "hr", "table", "tbody", "tr", "th", "td"),
        *("strong", "em", "s", "sub", "sup", "code", "span", "img"),
    }
    # The characters that could be syntax anywhere in a line. An underscore within a word is not.
    SIGNS = re.compile(r"[\\`*\[\]|]|&(?=#?\w+;)|(?<![^\W_])_|_(?![^\W_])")
    # The place of the backslash in a line that would otherwise start a list, a heading, a quotation, a rule or code.
    LINE_START = re.compile(r"^\d{1,9}(?=[.)](?:\s|$))|^(?=[-+](?:\s|$)|--|[#>]|~~~)")
    RULERS = {"left": ":---", "center": ":---:", "right": "---:"}

    def escape(self, text: str, parent_tags: set[str]) -> str:
        """Return running text on one line, with every character that could be syntax escaped."""
        return self.SIGNS.sub(r"\\\g<0>", text).replace("<", "&lt;").replace("\n", " ")

    def escape_line_start(self, text: str) -> str:
        """Keep the start of a paragraph from being read as a marker."""
        text = self.LINE_START.sub(r"\g<0>\\", text.strip())
        if BULLET.match(text):
            return f"&#{ord(text[0])};{text[1:]}"
        return text

    def convert_br(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a line break as HTML, which also works in headings, in table cells and within emphasis."""
        return "<br>"

    def convert_p(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        return _wrap_in_blank_lines(self.escape_line_start(text))

    def convert_hN(self, level: int, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a heading. An unescaped "#" at its end would be dropped."""
        return _wrap_in_blank_lines("#" * level + " " + re.sub("#$", r"\\#", text.strip()))

    def convert_strong(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return bold or italic text. Markdown would not recognise "**Venue:**Kaunas", so that is written as HTML."""
        before, words, after = _split_outer_whitespace(text)
        if not words:
            return text
        is_outermost = element.parent is not None and element.parent.name in ("p", "h2", "h3")
        starts_word = before or _is_absent_or_matching_text(element.previous_sibling, r"\s$")
        ends_word = after or _is_absent_or_matching_text(element.next_sibling, r"^[\s.,;:!?]")
        if is_outermost and starts_word and ends_word:
            sign = {"strong": "**", "em": "*"}[element.name]
            return f"{before}{sign}{words}{sign}{after}"
        return self.convert_s(element, text, parent_tags)

    convert_em = convert_strong

    def convert_s(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        return f"<{element.name}>{text}</{element.name}>"

    convert_sub = convert_sup = convert_s

    def convert_code(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return code within a line between its HTML tags. markdownify leaves the text of code unescaped."""
        return self.convert_s(element, self.escape(element.get_text(), parent_tags), parent_tags)

    def convert_pre(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a block of code as HTML, because the repair of pasted text would change the lines of a fenced one."""
        return _as_html_block(element)

    def convert_span(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Keep the mark on words in the other language, such as a Lithuanian name in an English text."""
        if element.get("lang") in ("lt", "en"):
            return f'<span lang="{element["lang"]}">{text}</span>'
        return text

    def is_allowed_link_url(self, url: str) -> bool:
        """Accept also phone numbers, and URLs without a scheme, which lead to the portal's own pages."""
        has_scheme = re.match("[^/?#]*:", url) is not None
        if has_scheme:
            return super().is_allowed_link_url(url.lower()) or url.startswith("tel:")
        return bool(url)

    def format_link(self, element: Tag, words: str, url: str) -> str:
        """Return the Markdown of a link, or its HTML after an exclamation mark, which would make it a picture."""
        if element.previous_sibling and element.previous_sibling.get_text().endswith("!"):
            return f'<a href="{escape(url)}">{words}</a>'
        return f"[{words}]({url})"

    def convert_img(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        description = self.escape(str(element.get("alt", "")), parent_tags)
        return f"![{description}]({quote(str(element.get('src', '')), safe='/:%')})"

    def convert_td(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a table cell, with line breaks between its paragraphs."""
        return " " + text.strip().replace("\n\n", "<br>") + " |"

    convert_th = convert_td

    def convert_tr(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        return f"|{text}\n"

    def convert_table(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return a Markdown table, or HTML if the table has merged cells, lists or no header row."""
        rows = [row.find_all(["th", "td"], recursive=False) for row in element.find_all("tr")]
        if not rows:
            return _wrap_in_blank_lines(text)
        is_grid = len({len(cells) for cells in rows}) == 1
        has_head = not STARTS_WITH_TIME.match(element.get_text(" ", strip=True))
        if is_grid and has_head and not element.select_one("[rowspan], [colspan], :is(th, td) > :not(p)"):
            head, _newline, body = text.partition("\n")
            # Markdown aligns whole columns. The last row decides, because figures are often aligned unlike their head.
            rulers = " | ".join(self.RULERS.get(str(cell.get("align")), "---") for cell in rows[-1])
            return _wrap_in_blank_lines(f"{head}\n| {rulers} |\n{body}")
        for cell in rows[0]:
            cell.name = "th" if has_head else "td"
        for paragraph in element.select(":is(th, td, li) > p:only-child"):
            paragraph.unwrap()
        return _as_html_block(element)


def _validate_editor_html(html: str, tags: frozenset[str]) -> None:
    """Raise UnfitHtml unless the HTML is within the limits and consists of text and properly nested `tags`."""
    if len(html) > HTML_LENGTH_MAX or html.count("<") > TAGS_MAX:
        raise UnfitHtml
    if not TEXT_AND_TAGS.fullmatch(html) or OVERLONG_ENTITY.search(html):
        raise UnfitHtml
    open_tags: list[str] = []
    for slash, name in TAG.findall(html):
        if slash:
            if not open_tags or open_tags.pop() != name:
                raise UnfitHtml
        elif name not in VOID_TAGS:
            open_tags.append(name)
        if name not in tags or len(open_tags) > DEPTH_MAX:
            raise UnfitHtml


def _numbered_items(element: Tag) -> list[tuple[int, Tag]]:
    """Return the items of a list, each after the number that it has in the editor."""
    start = str(element.get("start"))
    if not re.fullmatch("[0-9]{1,6}", start):
        start = "1"
    return list(enumerate(element.find_all("li", recursive=False), int(start)))


def _drop_empty_items(element: Tag, soup: BeautifulSoup) -> None:
    """Remove the empty items of a list. A new list begins after a numbered one, so that the rest keep their numbers."""
    parts = [element]
    for number, item in _numbered_items(element):
        item.extract()
        if item.contents:
            parts[-1].append(item)
        elif element.name == "ol":
            parts.append(soup.new_tag("ol", start=str(number + 1)))
    element.insert_after(*(part for part in parts[1:] if part.contents))
    if not element.contents:
        element.extract()


def _set_list_item_markers(element: Tag) -> None:
    """Store the bullet or number of each item of a list in its attribute `data-marker`."""
    marker, other_marker = LIST_MARKERS[element.name]
    previous = element.previous_sibling
    if isinstance(previous, Tag) and previous.get("data-marker") == marker:
        marker = other_marker
    element["data-marker"] = marker
    for number, item in _numbered_items(element):
        item["data-marker"] = marker.format(number)


def _wrap_in_blank_lines(text: str) -> str:
    """Return the text between blank lines, which markdownify merges with those of its neighbours."""
    return f"\n\n{text.strip()}\n\n"


def _as_html_block(element: Tag) -> str:
    """Return the element as HTML on one line, so that the Markdown parser leaves all of it alone."""
    for marked in element.select("[data-marker]"):
        del marked["data-marker"]
    return _wrap_in_blank_lines(str(element).replace("\n", "&#10;"))


def _split_outer_whitespace(text: str) -> tuple[str, str, str]:
    """Return the white space at the start of a text, its words, and the white space at its end."""
    words = text.strip()
    if not words:
        return text, "", ""
    return text.partition(words)


def _is_absent_or_matching_text(neighbour: PageElement | None, pattern: str) -> bool:
    """Return whether an element has no neighbour on one side, or one that is plain text and matches `pattern`."""
    if neighbour is None:
        return True
    return isinstance(neighbour, str) and re.search(pattern, neighbour) is not None


def _would_autolink_to(words: str, url: str) -> bool:
    """Return whether the words are an address that is rendered as a link to `url` even without markup."""
    # Word and Outlook add a slash to the address of a website.
    own_urls = (words, f"mailto:{words}", f"http://{words}", f"http://{words}/", f"https://{words}")
    return url in own_urls and ADDRESS.fullmatch(words) is not None
