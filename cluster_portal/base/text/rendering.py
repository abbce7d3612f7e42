"""The texts that people write, as pages and emails show them: posts, emails, messages.

Paragraphs and lists may be typed or copied from Word. `[words](https://…)` is a link within a sentence, and a typed
address can be pressed. All else is shown as it was typed; only posts may hold the rest of Markdown (`news/text.py`).
"""

import re
from collections.abc import Sequence
from html import unescape

from django.utils.html import escape, format_html, strip_tags
from django.utils.safestring import SafeString, mark_safe
from django.utils.text import Truncator
from markdown_it import MarkdownIt
from markdown_it.renderer import RendererHTML
from markdown_it.rules_core import StateCore
from markdown_it.token import Token
from markdown_it.utils import EnvType, OptionsDict

# How a list comes from Word: signs, some of them letters of a font for symbols, or numbers, and a tab or many blanks.
BULLET = re.compile(
    "(?m)^([ \t]*)(?:[•·▪●○◦‣■□\uf000-\uf0ff]|(?:[-–—o§Ø]|(\\d{1,3}[.)]))(?=\t|[ \xa0]{2}))[ \t\xa0]*(?=\\S)"
)
ITEM = re.compile(r"[ \t]*([-+*]|\d{1,9}[.)])[ \t]")
SENTENCE_END = re.compile(r"[.!?…][\"'”“»)\]*_]*$")
# A line, and how the next one begins where that is text and no sign of Markdown's; nor did a person write one at the
# end.
LINE_END = re.compile(r"(?m)^(.*[^\s\\])[ \t\xa0]?\n(?![ \t>#|<=`~]|[-+*][ \t]|--|\*\*\*|\d{1,9}[.)][ \t])(?=(\S))")
# Typed in a sentence: its punctuation and brackets are not the address's, but brackets may come in pairs.
INNER = r"\([^\s(){}<>]*\)|[^\s(){}<>\"„“”»"
ADDRESS = re.compile(
    rf"((?:https?://|\bwww\.)(?:{INNER}])*(?:{INNER}.,:;!?'*\]])|(?<![\w.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+)",
    re.IGNORECASE,
)
PLUS = re.compile(r"(?m)^[ \t]*\+[ \t]+")  # before a phone number, and no sign of a list
LINK = re.compile(r"\[([^\[\]]+)\]\(((?:[^()]|\([^()]*\))*)\)")
LEADS_OUT = re.compile(r"(?:https?://(?:[^/?#]*@)?|mailto:)([^/?#]+)")  # and to which host or mailbox


def as_markdown(text: str) -> str:
    """`text` with its lists, paragraphs and deliberate ends of lines as Markdown has them."""
    text = BULLET.sub(lambda item: f"{item[1]}{item[2] or '-'} ", text)
    return text if is_wrapped(text) else LINE_END.sub(line_end, text)


def line_end(line: re.Match[str]) -> str:
    """In Word each line is a paragraph; people also type lines that belong together, such as an address."""
    words, next_begins = line.groups()
    ends = (SENTENCE_END.search(words) or ITEM.match(words)) and not next_begins.islower() and "|" not in words
    return f"{words}\n\n" if ends else f"{words}  \n"


def is_wrapped(text: str) -> bool:
    """Whether lines end where there was no more room: most of them within a sentence."""
    ends = LINE_END.findall(text)
    return 2 * sum(goes_on(*end) for end in ends) > len(ends)


def goes_on(line: str, next_begins: str) -> bool:
    """Whether a sentence goes on in the next line; what is short ended because somebody wanted it to."""
    if next_begins.islower():
        return len(line) > 40 and line[-1] not in ":;"
    return len(line) > 60 and not SENTENCE_END.search(line)


def press_addresses(state: StateCore) -> None:
    """Make links of typed addresses."""
    for block in state.tokens:
        is_linked = False
        for token in block.children or []:
            if token.type == "text" and not is_linked:
                texts = ADDRESS.split(token.content)  # every second one is an address
                shown = [pressed(text, state.md) if at % 2 else escape(text) for at, text in enumerate(texts)]
                token.type, token.content = "html_inline", "".join(shown)
            elif token.tag == "a" or re.match("</?a\\b", token.content, re.IGNORECASE):
                is_linked = not is_linked


def pressed(address: str, markdown: MarkdownIt) -> str:
    scheme = "" if "://" in address else "mailto:" if "@" in address else "https://"
    return format_html('<a href="{}">{}</a>', markdown.normalizeLink(scheme + address), address)


def with_addresses(markdown: MarkdownIt) -> MarkdownIt:
    markdown.core.ruler.after("inline", "addresses", press_addresses)
    return markdown


class Plain(MarkdownIt):
    """Paragraphs, lists and links that lead out; every other sign is text."""

    def __init__(self, renderer: type[RendererHTML] = RendererHTML) -> None:
        super().__init__("zero", {"breaks": True}, renderer_cls=renderer)
        self.enable(["newline", "list", "link"])

    def validateLink(self, url: str) -> bool:
        return LEADS_OUT.match(url) is not None


class TellingWhere(RendererHTML):
    """Says after the words of a link to which host it leads."""

    def link_close(self, tokens: Sequence[Token], idx: int, options: OptionsDict, env: EnvType) -> str:
        link = next(token for token in reversed(tokens[:idx]) if token.type == "link_open")
        host = LEADS_OUT.match(str(link.attrGet("href")))
        return f"</a> ({escape(host[1])})" if host else "</a>"


PLAIN = with_addresses(Plain())
MESSAGE = with_addresses(Plain(TellingWhere))


def render(text: str, markdown: MarkdownIt) -> str:
    """`text` as HTML in which nothing is markup but what `markdown` makes."""
    return markdown.render(as_markdown(text)).strip()


def as_html(text: str, markdown: MarkdownIt = PLAIN) -> SafeString:
    """The same for a page or an email, on one line: some pages show the ends of lines."""
    return mark_safe(render(PLUS.sub("+\xa0", text), markdown).replace("\n", ""))


def beginning(html: str) -> str:
    """Of a text, as a page that is shared tells it."""
    return Truncator(" ".join(unescape(strip_tags(html)).split())).chars(200)


def as_text(text: str) -> str:
    """The same for the plain text of an email: after the words of a link stands its address."""
    text = LINK.sub(lambda link: f"{link[1]} <{link[2]}>" if LEADS_OUT.match(link[2]) else link[0], text)
    return re.sub(r" +\n", "\n", text)


def message(text: str) -> SafeString:
    """What one person writes to another, who may not know them: it says where its links lead."""
    return as_html(text, MESSAGE)
