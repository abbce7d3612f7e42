"""Keeps the columns, indents and gaps of a plain text. HTML and Typst would collapse them into single spaces."""

import re

from cluster_portal.base.text.tabbed_rows import separate_cells_with_bars

_TAB = " " * 4
# Word's bullets are letters of a symbol font, which the reader lacks.
_SYMBOL_BULLET = re.compile(r"^(\s*)[\uf000-\uf0ff](?=\t| {2})")
# The last space of a gap between words stays ordinary, so that the line can wrap there.
_COLLAPSING_SPACES = re.compile(r"^ +| +(?= )")


def keep_spacing(text: str) -> str:
    """Return the text with bars between a table's cells, and with no-break spaces in its indents and other gaps."""
    lines = []
    for line in separate_cells_with_bars(text).splitlines():
        line = _SYMBOL_BULLET.sub(r"\1•", line).replace("\t", _TAB).rstrip()
        lines.append(_COLLAPSING_SPACES.sub(lambda spaces: "\xa0" * len(spaces[0]), line))
    return "\n".join(lines)
