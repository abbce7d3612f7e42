"""List the characters that the PDF fonts can draw (`python -m tests.glyphs`). Run it when a font or Typst changes.

Some fonts are built into Typst, so only typesetting a character shows whether it is there. That takes a minute.
"""

import sys
import unicodedata
from itertools import batched

import typst

from cluster_portal.reports.glyphs import CHARACTERS_FILE, FONTS

TYPST_FONTS = typst.Fonts(include_system_fonts=False, font_paths=[FONTS])
# This document shows a text in each font and style that the layouts use.
SAMPLE = b"""
#set document(title: "Sample")
#for font in (("Libertinus Serif", "Noto Emoji"), ("Source Sans Pro", "Libertinus Serif", "Noto Emoji")) {
  for style in ("normal", "italic") {
    for weight in (400, 600) [#text(font: font, style: style, weight: weight, sys.inputs.text) ]
  }
}
"""


def can_typeset(text: str) -> bool:
    try:
        typst.compile(
            SAMPLE, pdf_standards=["a-2a", "ua-1"], font_paths=TYPST_FONTS, sys_inputs={"text": text}, timestamp=0
        )
    except typst.TypstError:
        return False
    return True


def is_candidate(character: str) -> bool:
    """Leave out what joins its neighbour, because one font would need both, as the text fonts do for usual accents."""
    category = unicodedata.category(character)
    if category.startswith("M"):
        return "\u0300" <= character <= "\u030c"
    if category == "Lo":
        return character <= "\u05ff"
    return not category.startswith("C") and category not in ("Zl", "Zp")


if __name__ == "__main__":
    characters = filter(can_typeset, filter(is_candidate, map(chr, range(sys.maxunicode))))
    CHARACTERS_FILE.write_text("".join("".join(line) + "\n" for line in batched(characters, 50, strict=False)))
