"""The texts of posts: Markdown as people write it, and the clean HTML that is made of it."""

import re
from collections.abc import Iterable

import nh3
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from markdown_it import MarkdownIt

from cluster_portal.base.text import rendering
from cluster_portal.base.text.cleaning import clean_text

LENGTH_MAX = 30_000  # some fifteen pages; whatever signs they are, they are shown within a second
MARKDOWN = rendering.with_addresses(MarkdownIt("commonmark").enable("table"))
LINKED = {"http", "https", "mailto", "tel"}

# Uploaded pictures say their size by their names, so that a text is laid out without asking for them.
PICTURE = re.compile(r"news/[0-9a-f]{16}-(\d+)x(\d+)\.webp")
SMALL_SIDE = 720  # pixels; what is larger has a small copy as well
SHOWN = re.compile(rf'src="(/media/{PICTURE.pattern})"')
WIDTHS = "(min-width: 48rem) 44rem, 100vw"  # of the text on the page
TABLE = re.compile(r"<table>.*?</table>", re.DOTALL)
HEADING = re.compile(r"(</?)h1>")
# How Markdown begins a picture: what it shows, and from where it comes.
WRITTEN_PICTURE = re.compile(r"!\[([^\[\]]*)\]\(\s*<?(\S?\S?)")


def own_pictures(element: str, attribute: str, value: str) -> str | None:
    """nh3's filter: a page fetches no picture from another host. "//host" is one, and so is "/", a tab and "/host", for
    browsers pass over the tab.
    """
    foreign = element == "img" and attribute == "src" and not re.fullmatch(r"/(?![/\\])\S*", value)
    return None if foreign else value


def clean_html(html: str) -> str:
    """Only harmless elements, with no invisible characters ("&#12;" breaks the feed's XML). These go before the
    addresses are judged: "java&#8203;script:" is harmless only as long as the character in it stays.
    """
    return nh3.clean(clean_text(nh3.clean(html)), attribute_filter=own_pictures, url_schemes=LINKED)


def as_html(text: str) -> str:
    """Markdown as clean HTML. The page has its one main heading already."""
    # Columns of figures: no page has inline styles.
    html = rendering.render(text, MARKDOWN).replace(' style="text-align:', ' align="')
    return HEADING.sub(r"\1h2>", clean_html(html).strip())


def for_page(html: str) -> str:
    """Clean HTML for a page: pictures in the size of the screen, tables that scroll by themselves."""
    return TABLE.sub(r'<div class="table-scroll" tabindex="0">\g<0></div>', SHOWN.sub(sized, html))


def sized(match: re.Match[str]) -> str:
    address, width, height = match[1], int(match[2]), int(match[3])
    copies = ""
    if (side := max(width, height)) > SMALL_SIDE:
        small = f"{small_copy(address)} {width * SMALL_SIDE // side}w"
        copies = f' srcset="{small}, {address} {width}w" sizes="{WIDTHS}"'
    return f'src="{address}"{copies} width="{width}" height="{height}" loading="lazy"'


def small_copy(name: str) -> str:
    """The name of a large picture's small copy."""
    return name.replace(".webp", "-small.webp")


def pictures_in(texts: Iterable[str]) -> set[str]:
    """The names of the uploaded pictures that the texts show."""
    return {match[0] for text in texts for match in PICTURE.finditer(text)}


def refuse_foreign_pictures(text: str) -> None:
    """Raises ValidationError for a picture that nobody would see, or that says nothing to who cannot see it."""
    for words, address in WRITTEN_PICTURE.findall(text):
        if not words.strip():
            raise ValidationError(
                _("Describe the picture between its square brackets: ![what it shows](address)."), "undescribed"
            )
        if address[:1] != "/" or address == "//":
            raise ValidationError(
                _("“%(words)s”: pictures of other sites are not shown. Upload the picture below."),
                "foreign",
                {"words": words},
            )
