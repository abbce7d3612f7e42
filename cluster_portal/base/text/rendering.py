"""Rendering of user-written text (posts, emails and messages) as HTML or plain text.

Paragraphs and lists may be typed or pasted from Word. `[words](https://…)` makes a link, and bare URLs and email
addresses become links too. Everything else is shown as it was typed. Only posts support the rest of Markdown (see
`news/text.py`). The text of a plain field goes through `as_typed`, which makes no lists either. `plain.py` turns the
HTML into plain text.
"""

import re
from collections.abc import Iterable, Sequence
from itertools import groupby

from django.template.defaultfilters import linebreaksbr
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString, mark_safe
from markdown_it import MarkdownIt
from markdown_it.renderer import RendererHTML
from markdown_it.rules_core import StateCore
from markdown_it.token import Token
from markdown_it.utils import EnvType, OptionsDict

from cluster_portal.base.text.numbers import add_literal_line_rules, split_lists_at_number_gaps
from cluster_portal.base.text.spacing import keep_spacing
from cluster_portal.base.text.tabbed_rows import BAR, separate_cells_with_bars

# A list marker pasted from Word: a bullet, or else a dash, a letter from a symbol font or a number that is followed by
# a tab or several spaces. Before a number, "Ø" is a diameter and "§" a section.
BULLET = re.compile(
    "(?m)^([ \t]*)(?![§Ø][ \t\xa0]*\\d)"
    "(?:[•·▪●○◦‣■□\uf000-\uf0ff]|(?:[-–—o§Ø]|(\\d{1,3}[.)]))(?=\t|[ \xa0]{2}))[ \t\xa0]*(?=\\S)"
)
ITEM = re.compile(r"[ \t]*([-+*]|\d{1,9}[.)])[ \t]")
SENTENCE_END = re.compile(r"[.!?…][\"'”“»)\]*_]*$")
# A line and the first character of the next one, provided that the next line is ordinary text rather than Markdown
# syntax, and that the line does not already end in a Markdown line break.
LINE_END = re.compile(r"(?m)^(.*[^\s\\])[ \t\xa0]?\n(?![ \t>#|<=`~]|[-+*][ \t]|--|\*\*\*|\d{1,9}[.)][ \t])(?=(\S))")
# A URL or email address in running text. Trailing punctuation and unbalanced brackets are not part of a URL.
INNER = r"\([^\s(){}<>]*\)|[^\s(){}<>\"„“”»"
ADDRESS = re.compile(
    rf"((?:https?://|\bwww\.)(?:{INNER}])*(?:{INNER}.,:;!?'*\]])|(?<![\w.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+)",
    re.IGNORECASE,
)
# A plus sign at the start of a line begins a phone number, not a list item.
PLUS = re.compile(r"(?m)^[ \t]*\+[ \t]+")
LINK = re.compile(r"\[([^\[\]]+)\]\(((?:[^()]|\([^()]*\))*)\)")
# An HTTP, HTTPS or mailto URL. The group captures its host or email address.
EXTERNAL_URL = re.compile(r"(?:https?://(?:[^/?#]*@)?|mailto:)([^/?#]+)")
# No plain field takes a longer text. A refused form may show one again, and parsing it could take seconds.
TYPED_LENGTH_MAX = 30_000
# These keep a table's cells and rows apart in an email program that ignores styles. Pages hide them.
_CELL_BREAK = f'<span class="typed-break">{BAR}</span>'
_ROW_BREAK = '<br class="typed-break">'
# A narrow column must not break an amount in two.
_THOUSANDS_SPACE = re.compile(r"(?<=\d) (?=\d{3})")


def typed_text_to_markdown(text: str) -> str:
    """Convert the lists, paragraphs and deliberate line breaks of typed or pasted text to Markdown syntax."""
    text = BULLET.sub(lambda item: f"{item[1]}{item[2] or '-'} ", separate_cells_with_bars(text))
    if _is_hard_wrapped(text):
        return text
    return LINE_END.sub(with_markdown_break, text)


def with_markdown_break(match: re.Match[str]) -> str:
    """Return the matched line followed by a Markdown paragraph break or by a hard line break.

    It gets a paragraph break if it ends a sentence or is a list item, and the next line does not begin in lower case.
    Text pasted from Word has one paragraph on each line. People also type lines that belong together, such as a postal
    address.
    """
    line, next_character = match.groups()
    is_complete = SENTENCE_END.search(line) or ITEM.match(line)
    if is_complete and not next_character.islower() and "|" not in line:
        return f"{line}\n\n"
    return f"{line}  \n"


def _is_hard_wrapped(text: str) -> bool:
    """Return whether the text was wrapped at a fixed width, that is, most of its lines end within a sentence."""
    line_ends = LINE_END.findall(text)
    within_sentence = sum(sentence_continues(line, next_character) for line, next_character in line_ends)
    return 2 * within_sentence > len(line_ends)


def sentence_continues(line: str, next_character: str) -> bool:
    """Guess whether the line's sentence continues on the next line, which begins with `next_character`.

    A short line is assumed to have been ended on purpose.
    """
    if next_character.islower():
        return len(line) > 40 and line[-1] not in ":;"
    return len(line) > 60 and not SENTENCE_END.search(line)


def autolink_rule(state: StateCore) -> None:
    """Turn the bare URLs and email addresses outside existing links into links. This is a markdown-it core rule."""
    for block in state.tokens:
        is_inside_link = False
        for token in block.children or []:
            if token.type == "text" and not is_inside_link:
                token.type = "html_inline"
                token.content = autolink(token.content, state.md)
            elif token.tag == "a" or re.match("</?a\\b", token.content, re.IGNORECASE):
                is_inside_link = not is_inside_link


def autolink(text: str, markdown: MarkdownIt) -> str:
    """Return the text as escaped HTML, with a link for each URL and email address in it."""
    html = []
    # The pattern has one group, so every second part is a URL or an email address.
    for index, part in enumerate(ADDRESS.split(text)):
        if index % 2:
            html.append(_render_link(part, markdown))
        else:
            html.append(escape(part))
    return "".join(html)


def _render_link(target: str, markdown: MarkdownIt) -> SafeString:
    """Return an HTML link for a typed URL or email address, adding the scheme if it is missing."""
    if "://" in target:
        url = target
    elif "@" in target:
        url = f"mailto:{target}"
    else:
        url = f"https://{target}"
    return format_html('<a href="{}">{}</a>', markdown.normalizeLink(url), target)


def enable_autolinks(markdown: MarkdownIt) -> MarkdownIt:
    """Make the parser turn bare URLs and email addresses into links, and return it."""
    markdown.core.ruler.after("inline", "addresses", autolink_rule)
    return markdown


class Plain(MarkdownIt):
    """A Markdown parser for only paragraphs, lists and external links. All other syntax is treated as text."""

    def __init__(self, renderer: type[RendererHTML] = RendererHTML) -> None:
        super().__init__("zero", {"breaks": True}, renderer_cls=renderer)
        self.enable(["newline", "list", "link"])
        add_literal_line_rules(self)
        self.core.ruler.after("block", "typed_numbers", split_lists_at_number_gaps)

    def validateLink(self, url: str) -> bool:
        """Accept only HTTP, HTTPS and mailto URLs."""
        return EXTERNAL_URL.match(url) is not None


class LinkHostRenderer(RendererHTML):
    """A renderer that shows the host or email address of each Markdown link after the link's text."""

    def link_close(self, tokens: Sequence[Token], idx: int, options: OptionsDict, env: EnvType) -> str:
        """Render the end of a link, followed by its host or email address in brackets."""
        link = next(token for token in reversed(tokens[:idx]) if token.type == "link_open")
        target = EXTERNAL_URL.match(str(link.attrGet("href")))
        if target is None:
            return "</a>"
        return format_html("</a> ({})", target[1])


PLAIN = enable_autolinks(Plain())
WITH_LINK_HOSTS = enable_autolinks(Plain(LinkHostRenderer))


def render(text: str, markdown: MarkdownIt) -> str:
    """Render typed or pasted text as HTML with the given parser. The only markup is what that parser produces."""
    return markdown.render(typed_text_to_markdown(text)).strip()


def as_html(text: str, markdown: MarkdownIt = PLAIN) -> SafeString:
    """Render user-written text as safe HTML for a page or an email.

    The result has no newlines, because the style of some pages would display them.
    """
    return mark_safe(render(PLUS.sub("+\xa0", text), markdown).replace("\n", ""))


def as_text(text: str) -> str:
    """Render user-written text for a plain-text email, with each external link written as `words <URL>`."""

    def spell_out(link: re.Match[str]) -> str:
        """Return an external Markdown link as `words <URL>`, and any other link unchanged."""
        words, url = link.groups()
        if EXTERNAL_URL.match(url):
            return f"{words} <{url}>"
        return link[0]

    return re.sub(r" +\n", "\n", LINK.sub(spell_out, separate_cells_with_bars(text)))


def as_typed(text: str) -> SafeString:
    """Render a user's plain text as safe inline HTML, with its lines, indents and columns. Only links are markup.

    The writer may be unknown, so the real host follows each link's text in brackets.
    """
    if len(text) > TYPED_LENGTH_MAX:
        return linebreaksbr(text, autoescape=True)
    html = ""
    for is_table, lines in groupby(keep_spacing(text).split("\n"), lambda line: BAR in line):
        if not is_table:
            html += WITH_LINK_HOSTS.renderInline("\n".join(lines))
        elif html:
            html += _ROW_BREAK + _render_rows(lines)
        else:
            html += _render_rows(lines)
    return mark_safe(html.replace("\n", ""))


def _render_rows(rows: Iterable[str]) -> str:
    """Render rows of cells as spans, which a paragraph may contain and `typed-table.css` aligns as a table.

    The keyboard can reach the table to scroll it.
    """
    html = ""
    for row in rows:
        texts = map(WITH_LINK_HOSTS.renderInline, _THOUSANDS_SPACE.sub("\xa0", row).split(BAR))
        cells = _CELL_BREAK.join(f'<span class="typed-cell" role="cell">{text}</span>' for text in texts)
        html += f'<span class="typed-row" role="row">{cells}{_ROW_BREAK}</span>'
    return f'<span class="typed-table" role="table" tabindex="0">{html}</span>'
