"""Rewrites HTML that did not pass through the editor, so that its tags and characters alone say what it means.

The sanitiser drops styles and most attributes. A struck-out price would then look valid, a hidden comment would appear,
"80 µm" in the font Symbol would read "80 mm", and item "b." would become "2.". For pasted text,
`static/js/editor-clipboard.js` does this job.
"""

import re
from dataclasses import dataclass, field
from html import escape
from html.parser import HTMLParser

import nh3

from cluster_portal.base.text.list_markers import format_list_number, item_numbers, parse_number_attribute
from cluster_portal.base.text.plain import STRUCK
from cluster_portal.base.text.styles import Style, StyleSheet, is_hiding_style
from cluster_portal.base.text.symbol_fonts import symbol_font_to_unicode
from cluster_portal.base.text.tables import CELLS, ROW_GROUPS, Attributes

_DROPPED_ATTRIBUTES = {"style", "class", "id", "hidden", "face", "type", "reversed", "value"}
_DROPPED_MARKUP = re.compile(r"<style|\b(?:style|class|face|type|value)\s*=|\b(?:hidden|reversed)\b", re.IGNORECASE)
# Word marks its comments and tracked deletions with these classes.
_PRIVATE_CLASS = re.compile(r"^msocom|\bmsodel\b", re.IGNORECASE)
# A browser raises and lowers only what stands within a line.
_SHIFTABLE = {"span", "font", "a", "b", "strong", "i", "em", "u", "small", "big", "code"}
_TAG_OF_SHIFT = {"super": "sup", "sub": "sub"}
_TABLE_PARTS = {*CELLS, *ROW_GROUPS, "tfoot", "tr"}
_VOID = {"area", "br", "col", "hr", "img", "wbr"}


def may_have_meaningful_styles(html: str) -> bool:
    """Return whether the HTML may have styles or attributes that the sanitiser drops and the reader needs."""
    return _DROPPED_MARKUP.search(html) is not None


def make_well_formed(html: str) -> str:
    """Return the HTML with those attributes, and with every element closed where a browser would close it."""
    return nh3.clean(
        html,
        tags={*nh3.ALLOWED_TAGS, *_SHIFTABLE, *_TABLE_PARTS},
        attributes={**nh3.ALLOWED_ATTRIBUTES, "*": {"lang", "title", *_DROPPED_ATTRIBUTES}},
    )


def convert_styles_to_tags(html: str, sheet: StyleSheet) -> str:
    """Express the styles and attributes of well-formed HTML as tags and characters. The result is not yet sanitised."""
    writer = _HtmlWriter(sheet)
    writer.feed(html)
    writer.close()
    return "".join(writer.parts)


@dataclass
class _Element:
    """An element of the HTML, with what it inherits from those around it."""

    tag: str = ""
    attributes: dict[str, str] = field(default_factory=dict)
    list_style: str = ""
    font_family: str = ""
    is_struck: bool = False
    is_hidden: bool = False
    has_valid_content: bool = False
    # The markup that closes the element. It is empty if the element is left out.
    ending: str = ""
    # The indexes of its start tag and its end tag among the parts of the output.
    start: int = 0
    end: int = 0
    items: list[_Element] = field(default_factory=list)


class _HtmlWriter(HTMLParser):
    """Copies well-formed HTML, applying its styles."""

    def __init__(self, sheet: StyleSheet) -> None:
        super().__init__()
        self.sheet = sheet
        self.parts: list[str] = []
        self.open_elements = [_Element()]

    def handle_starttag(self, tag: str, attrs: Attributes) -> None:
        """Open an element unless it is hidden, and a `sup` or `sub` within it if its style raises or lowers it."""
        parent = self.open_elements[-1]
        attributes = {name: value or "" for name, value in attrs}
        style = self.sheet.style_of(tag, attributes)
        element = _Element(
            tag,
            attributes,
            list_style=style.get("list-style") or attributes.get("type", "")[:1],
            font_family=style.get("font-family") or parent.font_family,
            is_struck=parent.is_struck or "line-through" in style.get("text-decoration", ""),
            is_hidden=parent.is_hidden or _is_hidden(attributes, style),
            start=len(self.parts),
        )
        if tag not in _VOID:
            self.open_elements.append(element)
        # A table keeps its shape, because merged cells count the hidden rows and columns too.
        is_in_shown_table = tag in _TABLE_PARTS and parent.ending
        if element.is_hidden and not is_in_shown_table:
            return
        self.parts.append(self.get_starttag_text() or "")
        element.ending = f"</{tag}>"
        if tag in _SHIFTABLE and (shift := _sup_or_sub_tag(style)):
            self.parts.append(f"<{shift}>")
            element.ending = f"</{shift}></{tag}>"
        if tag == "li":
            parent.items.append(element)
        elif tag == "img":
            parent.has_valid_content = True

    def handle_endtag(self, tag: str) -> None:
        element = self.open_elements.pop()
        if element.has_valid_content and tag not in STRUCK:
            self.open_elements[-1].has_valid_content = True
        element.end = len(self.parts)
        self.parts.append(element.ending)
        if tag == "ol":
            self.flatten_irregular_list(element)

    def handle_data(self, data: str) -> None:
        """Copy a piece of text. Each is struck out by itself, because an `s` cannot hold rows or cells."""
        element = self.open_elements[-1]
        if element.is_hidden:
            return
        text = escape(symbol_font_to_unicode(data, element.font_family))
        if element.is_struck and text.strip():
            text = f"<s>{text}</s>"
        elif text.strip():
            element.has_valid_content = True
        self.parts.append(text)

    def flatten_irregular_list(self, numbered: _Element) -> None:
        """Turn a list that does not simply count up into lines that begin with its markers, as the editor does."""
        numbers = item_numbers(numbered.attributes, [item.attributes.get("value") for item in numbered.items])
        markers = [
            format_list_number(number, item.list_style or numbered.list_style)
            for number, item in zip(numbers, numbered.items, strict=True)
        ]
        first = parse_number_attribute(numbered.attributes.get("start"), 1)
        if all(marker == str(number) for number, marker in enumerate(markers, first)):
            return
        for element in [numbered, *numbered.items]:
            self.parts[element.start] = "<div>"
            self.parts[element.end] = "</div>"
        for marker, item in zip(markers, numbered.items, strict=True):
            written = f"{marker}. " if item.has_valid_content else f"<s>{marker}. </s>"
            self.parts[self.item_start_tag_index(item)] += written

    def item_start_tag_index(self, item: _Element) -> int:
        """Return the index of the start tag of the paragraph with which an item begins, or else of the item's own."""
        first_content = next(index for index in range(item.start + 1, item.end + 1) if self.parts[index].strip())
        if re.match(r"<p\b", self.parts[first_content]):
            return first_content
        return item.start


def _is_hidden(attributes: dict[str, str], style: Style) -> bool:
    """Return whether an element is not meant for readers."""
    return (
        "hidden" in attributes
        or _PRIVATE_CLASS.search(attributes.get("class", "")) is not None
        or is_hiding_style(style)
        or style.get("mso-element", "").startswith("comment")
    )


def _sup_or_sub_tag(style: Style) -> str | None:
    """Return "sup" or "sub" if the style raises or lowers text."""
    by_alignment = _TAG_OF_SHIFT.get(style.get("vertical-align", ""))
    return by_alignment or _TAG_OF_SHIFT.get(style.get("font-variant-position", ""))
