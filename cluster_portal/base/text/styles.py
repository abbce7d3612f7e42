"""Turns the styles of typed HTML into tags. The sanitiser drops styles, so a struck-out price would look valid."""

import re
from html import escape
from html.parser import HTMLParser

import nh3

from cluster_portal.base.text.tables import Attributes

_STRUCK = re.compile(r"text-decoration(?:-line)?\s*:[^;:]*line-through", re.IGNORECASE)
# The group is the name of the tag that does the same.
_SHIFTED = re.compile(r"(?:vertical-align|font-variant-position)\s*:\s*(sup|sub)", re.IGNORECASE)
# A browser raises and lowers only what stands within a line.
_SHIFTABLE = {"span", "font", "a", "b", "strong", "i", "em", "u", "small", "big", "code"}
_VOID = {"area", "br", "col", "hr", "img", "wbr"}


def have_meaning(html: str) -> bool:
    """Return whether the HTML may have styles that strike out, raise or lower its text."""
    return bool(_STRUCK.search(html) or _SHIFTED.search(html))


def well_formed(html: str) -> str:
    """Return the HTML with its styles, and with every element closed where a browser would close it."""
    return nh3.clean(
        html,
        tags={*nh3.ALLOWED_TAGS, *_SHIFTABLE, "tfoot"},
        attributes={**nh3.ALLOWED_ATTRIBUTES, "*": {"lang", "title", "style"}},
    )


def as_tags(html: str) -> str:
    """Add `s`, `sup` and `sub` to well-formed HTML for the styles that mean them. The result is not yet sanitised."""
    writer = _TagWriter()
    writer.feed(html)
    writer.close()
    return "".join(writer.parts)


class _TagWriter(HTMLParser):
    """Copies well-formed HTML, adding the tags that its styles stand for."""

    def __init__(self) -> None:
        """Start outside any element."""
        super().__init__()
        self.parts: list[str] = []
        # For each open element, these hold what closes it and whether its text is struck out.
        self.endings: list[str] = []
        self.struck = [False]

    def handle_starttag(self, tag: str, attrs: Attributes) -> None:
        """Open an element, and a `sup` or `sub` within it if its style raises or lowers it."""
        self.parts.append(self.get_starttag_text() or "")
        if tag in _VOID:
            return
        style = dict(attrs).get("style") or ""
        ending = f"</{tag}>"
        if tag in _SHIFTABLE and (shift := _SHIFTED.search(style)):
            self.parts.append(f"<{shift[1]}>")
            ending = f"</{shift[1]}>{ending}"
        self.endings.append(ending)
        self.struck.append(self.struck[-1] or bool(_STRUCK.search(style)))

    def handle_endtag(self, tag: str) -> None:
        """Close the innermost element."""
        self.parts.append(self.endings.pop())
        self.struck.pop()

    def handle_data(self, data: str) -> None:
        """Copy a piece of text. Each is struck out by itself, because an `s` cannot hold rows or cells."""
        if self.struck[-1] and data.strip():
            self.parts.append(f"<s>{escape(data)}</s>")
        else:
            self.parts.append(escape(data))
