"""Works out which CSS declarations apply to an element of typed HTML."""

import re
from collections import defaultdict

_STYLE_SHEET = re.compile(r"<style\b[^<>]*>(.*?)(?:</style>|\Z)", re.IGNORECASE | re.DOTALL)
_COMMENT = re.compile(r"/\*.*?(?:\*/|\Z)|<!--|-->", re.DOTALL)
# The shorthand `font` names the family after the size.
_FAMILY_AFTER_SIZE = re.compile(r"\d(?:p[tx]|r?em|%)(?:/\S+)?\s+(.+)")
# The properties that can change what a text says. Those that do the same job are stored under one name.
_PROPERTIES = {
    "display": "display",
    "visibility": "visibility",
    "font-family": "font-family",
    "text-decoration": "text-decoration",
    "text-decoration-line": "text-decoration",
    "vertical-align": "vertical-align",
    "font-variant-position": "font-variant-position",
    "list-style": "list-style",
    "list-style-type": "list-style",
    "mso-element": "mso-element",
    "mso-hide": "mso-hide",
}

Style = dict[str, str]


class StyleSheet:
    """The rules in a text's `style` elements. Like those of office programs, they must name a tag, a class or an id."""

    def __init__(self, html: str) -> None:
        """Read the rules, except those within a condition such as `@media print`."""
        self.rules: dict[str, Style] = defaultdict(dict)
        css = _COMMENT.sub("", " ".join(_STYLE_SHEET.findall(html)))
        open_blocks: list[str] = []
        for text, brace in re.findall(r"([^{}]*)([{}]|\Z)", css):
            if brace == "{":
                # A statement such as `@import` may stand before the selectors.
                open_blocks.append(text.rpartition(";")[2])
            elif open_blocks:
                selectors = open_blocks.pop()
                if not open_blocks:
                    self._add_rule(selectors, _declarations(text))

    def _add_rule(self, selectors: str, style: Style) -> None:
        for selector in selectors.lower().split(","):
            self.rules[selector.strip()].update(style)

    def style_of(self, tag: str, attributes: dict[str, str]) -> Style:
        """Return an element's own declarations in lower case. A more specific rule overrules the others."""
        classes = [f".{name}" for name in attributes.get("class", "").split()]
        element_id = f"#{attributes.get('id', '')}"
        style = {}
        if "face" in attributes:
            style["font-family"] = attributes["face"].lower()
        for selector in [tag, *classes, *(tag + name for name in classes), element_id, tag + element_id]:
            style.update(self.rules.get(selector.lower(), {}))
        return style | _declarations(attributes.get("style", ""))


def _declarations(css: str) -> Style:
    """Return the values of the properties that matter, from the content of a rule or of a `style` attribute."""
    style = {}
    for declaration in css.lower().replace("!important", "").split(";"):
        name, _colon, value = map(str.strip, declaration.partition(":"))
        if name == "font" and (family := _FAMILY_AFTER_SIZE.search(value)):
            style["font-family"] = family[1]
        elif name in _PROPERTIES and value != "inherit":
            style[_PROPERTIES[name]] = value
    return style
