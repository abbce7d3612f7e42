"""Works out which CSS declarations apply to an element of typed HTML.

Only rules for one tag, class or id are applied. A new text is refused if another rule may change its meaning, or hide
or reveal words.
"""

import re
from collections import defaultdict

# The groups are a sheet's attributes and its rules. Both are empty for a comment, which may hold a sheet for Outlook.
_STYLE_SHEET = re.compile(r"<!--.*?(?:-->|\Z)|<style\b([^<>]*)>(.*?)(?:</style>|\Z)", re.IGNORECASE | re.DOTALL)
_ONLY_PRINT = re.compile(r"media\W+print\b(?![^,]{0,100},)", re.IGNORECASE)
_COMMENT = re.compile(r"/\*.*?(?:\*/|\Z)|<!--|-->", re.DOTALL)
# The shorthand `font` names the family after the size.
_FAMILY_AFTER_SIZE = re.compile(r"\d(?:p[tx]|r?em|%)(?:/[\w.%]+)?\s+(.+)")
_SIMPLE_SELECTOR = re.compile(r"\w*(?:[.#][\w-]+)?")
_MEANINGFUL_VALUE = re.compile(r"line-through|^(?:super|sub)$|^\W*symbol")
# A value is read again for each element that it styles, so a long one would take seconds.
_VALUE_LENGTH_MAX = 100
# The properties that can change what a text says. Those that do the same job are stored under one name.
_PROPERTIES = {
    "display": "display",
    "visibility": "visibility",
    "font-family": "font-family",
    "text-decoration": "text-decoration",
    "text-decoration-line": "text-decoration",
    "-webkit-text-decoration": "text-decoration",
    "vertical-align": "vertical-align",
    "font-variant-position": "font-variant-position",
    "list-style": "list-style",
    "list-style-type": "list-style",
    "mso-element": "mso-element",
}

Style = dict[str, str]


class StyleSheet:
    """The rules in a text's `style` elements. Like those of office programs, they must name a tag, a class or an id."""

    def __init__(self, html: str) -> None:
        """Read the rules, except those within a condition such as `@media print`."""
        self.rules: dict[str, Style] = defaultdict(dict)
        self.unread: list[Style] = []
        sheets = [rules for attributes, rules in _STYLE_SHEET.findall(html) if not _ONLY_PRINT.search(attributes)]
        css = _COMMENT.sub("", " ".join(sheets))
        open_blocks: list[str] = []
        for text, brace in re.findall(r"([^{}]*)([{}]|\Z)", css):
            if brace == "{":
                # A statement such as `@import` may stand before the selectors.
                open_blocks.append(text.rpartition(";")[2])
            elif open_blocks:
                selectors = open_blocks.pop()
                if open_blocks and _ONLY_PRINT.search(open_blocks[0][:_VALUE_LENGTH_MAX]):
                    continue
                self._add_rule(selectors, _parse_declarations(text), is_conditional=bool(open_blocks))
        # Whether an unread rule may show what another rule hides.
        self.may_reveal = any(map(_is_revealing_style, self.unread)) and any(map(is_hiding_style, self.rules.values()))

    def _add_rule(self, selectors: str, style: Style, *, is_conditional: bool) -> None:
        for selector in map(str.strip, selectors.lower().split(",")):
            if _SIMPLE_SELECTOR.fullmatch(selector) and not is_conditional:
                self.rules[selector].update(style)
            elif not selector.startswith("@"):
                self.unread.append(style)

    @property
    def has_significant_unread_rules(self) -> bool:
        """Whether an unread rule may hide or reveal text, strike it out, raise or lower it, or turn it into symbols."""
        if self.may_reveal or any(map(is_hiding_style, self.unread)):
            return True
        return any(_MEANINGFUL_VALUE.search(value) for style in self.unread for value in style.values())

    def style_of(self, tag: str, attributes: dict[str, str]) -> Style:
        """Return an element's own declarations in lower case. A more specific rule overrules the others."""
        classes = [f".{name}" for name in attributes.get("class", "").split()]
        element_id = f"#{attributes.get('id', '')}"
        style = {}
        if "face" in attributes:
            style["font-family"] = attributes["face"][:_VALUE_LENGTH_MAX].lower()
        for selector in [tag, *classes, *(tag + name for name in classes), element_id, tag + element_id]:
            style.update(self.rules.get(selector.lower(), {}))
        if self.may_reveal:
            # Such a text is refused if it is new. An old one keeps all the words with which it was published.
            style.pop("display", None)
            style.pop("visibility", None)
        return style | _parse_declarations(attributes.get("style", ""))


def is_hiding_style(style: Style) -> bool:
    return style.get("display") == "none" or style.get("visibility") == "hidden"


def _is_revealing_style(style: Style) -> bool:
    return style.get("display", "none") != "none" or style.get("visibility") == "visible"


def _parse_declarations(css: str) -> Style:
    """Return the values of the properties that matter, from the content of a rule or of a `style` attribute."""
    style = {}
    for declaration in _COMMENT.sub("", css).lower().replace("!important", "").split(";"):
        name, _colon, value = map(str.strip, declaration.partition(":"))
        value = value[:_VALUE_LENGTH_MAX]
        if name == "font" and (family := _FAMILY_AFTER_SIZE.search(value)):
            style["font-family"] = family[1]
        elif name in _PROPERTIES and value != "inherit":
            style[_PROPERTIES[name]] = value
    return style
