"""The formatting of a report's introduction: paragraphs, lists, bold, italic and links, for the page and the PDF."""

import re
from dataclasses import dataclass, field
from html.parser import HTMLParser

import nh3
from bs4 import Tag
from markdown_it.rules_core import StateCore

from cluster_portal.base.forms.editor import EditorProfile, FormattedField
from cluster_portal.base.text import rendering
from cluster_portal.base.text.cleaning import clean_text
from cluster_portal.base.text.converting import FullConverter, SimpleConverter
from cluster_portal.base.text.numbers import literal_signs_rule
from cluster_portal.reports.glyphs import prepare_for_typst

TAGS = SimpleConverter.tags | {"strong", "em"}
# The converter writes these tags where Markdown cannot express the formatting.
WRITTEN_TAG = re.compile(r"</?(?:strong|em)>|<br>")
# Typst refuses a link with a much longer URL.
URL_LENGTH_MAX = 2000


class EmphasisConverter(FullConverter):
    """Writes the Markdown of posts, but accepts only the formatting of an introduction."""

    tags = TAGS

    def is_allowed_link_url(self, url: str) -> bool:
        """Accept only complete URLs, because a PDF is read outside the portal."""
        return SimpleConverter.is_allowed_link_url(self, url)

    def format_link(self, element: Tag, words: str, url: str) -> str:
        """Return the Markdown of a link. This format has no pictures that it could be mistaken for."""
        return f"[{words}]({url})"


def _escape_unsupported_tags(state: StateCore) -> None:
    """Show typed HTML as it was typed, except the tags that the converter writes. This is a markdown-it core rule."""
    for block in state.tokens:
        for token in block.children or []:
            if token.type == "html_inline" and not WRITTEN_TAG.fullmatch(token.content):
                token.type = "text"


MARKDOWN = rendering.Plain().enable(["emphasis", "escape", "entity", "html_inline"])
MARKDOWN.options["html"] = True
MARKDOWN.inline.ruler.before("emphasis", "literal_signs", literal_signs_rule)
MARKDOWN.core.ruler.push("other_tags", _escape_unsupported_tags)
MARKDOWN.core.ruler.push("addresses", rendering.autolink_rule)


def as_html(text: str) -> str:
    """Render an introduction as safe HTML in which every tag is closed."""
    html = clean_text(rendering.as_html(text, MARKDOWN))
    return nh3.clean(html, tags=set(TAGS))


WITH_EMPHASIS = EditorProfile(("bold", "italic", "bullets", "numbers", "link", "undo"), as_html, EmphasisConverter)


class IntroductionField(FormattedField):
    profile = WITH_EMPHASIS


@dataclass(frozen=True)
class TextRun:
    """Words with one formatting. The text is "\\n" for a line break."""

    text: str
    is_bold: bool = False
    is_italic: bool = False
    url: str = ""


@dataclass(frozen=True)
class TextBlock:
    """A paragraph ("p") with its `runs`, or a list ("ul" or "ol") whose `items` consist of further blocks."""

    tag: str
    runs: list[TextRun] = field(default_factory=list)
    items: list[list[TextBlock]] = field(default_factory=list)
    start: int = 1


def html_to_pdf_blocks(html: str) -> list[TextBlock]:
    """Return the result of `as_html` as plain data, from which the PDF's layout builds the same structure."""
    reader = _BlockReader()
    reader.feed(html)
    reader.close()
    return reader.containers[0]


class _BlockReader(HTMLParser):
    """Collects the blocks of an introduction's HTML."""

    def __init__(self) -> None:
        super().__init__()
        # The blocks of the whole text, followed by those of each list item that is open.
        self.containers: list[list[TextBlock]] = [[]]
        self.paragraph: TextBlock | None = None
        self.emphases: list[str] = []
        self.url = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        if tag in ("strong", "em"):
            self.emphases.append(tag)
        elif tag == "a":
            url = attributes.get("href") or ""
            if len(url) <= URL_LENGTH_MAX:
                self.url = url
        elif tag == "br":
            self.add_text_run(TextRun("\n"))
        elif tag == "li":
            item: list[TextBlock] = []
            self.containers[-1][-1].items.append(item)
            self.containers.append(item)
        elif tag in ("ul", "ol"):
            self.paragraph = None
            self.containers[-1].append(TextBlock(tag, start=int(attributes.get("start") or 1)))

    def handle_endtag(self, tag: str) -> None:
        if tag in ("strong", "em"):
            self.emphases.pop()
        elif tag == "a":
            self.url = ""
        else:
            self.paragraph = None
            if tag == "li":
                self.containers.pop()

    def handle_data(self, data: str) -> None:
        # `prepare_for_typst` would strip the spaces that separate these words from their neighbours.
        text = " ".join(prepare_for_typst(word) for word in re.split(r"[^\S\xa0]+", data))
        if text:
            self.add_text_run(
                TextRun(text, is_bold="strong" in self.emphases, is_italic="em" in self.emphases, url=self.url)
            )

    def add_text_run(self, run: TextRun) -> None:
        if self.paragraph is None:
            self.paragraph = TextBlock("p")
            self.containers[-1].append(self.paragraph)
        self.paragraph.runs.append(run)
