"""Preparing text for PDF files, so that it contains only characters that the fonts can draw."""

import re
import unicodedata
from functools import lru_cache
from pathlib import Path
from typing import Any

from cluster_portal.base.text.spacing import keep_spacing

FONTS = Path(__file__).with_name("fonts")
# Typst refuses to write a PDF/A with a character that no font has, and an unusual name must never block a decision.
# `python -m tests.glyphs` writes this list of those that it can draw.
CHARACTERS_FILE = FONTS / "characters.txt"
HAS_GLYPH = frozenset(CHARACTERS_FILE.read_text())
# This replaces a character that the fonts lack.
MARK = "□"
# One font must have both a letter and its accent, which is certain only for Latin letters.
MISPLACED_ACCENT = re.compile("(?<![A-Za-zÀ-ž])[\u0300-\u030c]")
BLANKS = re.compile(r"[^\S\N{NO-BREAK SPACE}]+")
# A longer run of characters without a space may be broken anywhere.
LONGEST_WORD = 30


def printable(value: Any) -> Any:
    """Return a copy of a string in which the characters that the PDF fonts cannot draw are replaced or removed.

    Dicts and lists are processed recursively. Any other value is returned unchanged.
    """
    if isinstance(value, dict):
        return {key: printable(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [printable(inner) for inner in value]
    if isinstance(value, str):
        return prepare_for_typst(value)
    return value


def prepare_for_typst(text: str) -> str:
    """Return the text in a form that Typst can typeset, keeping its line breaks, indents and columns.

    Invisible characters (control and format characters, including direction marks) are removed. Characters that the
    fonts lack become MARK. Very long words get zero-width spaces, so that they can wrap.
    """
    long_word = rf"\S{{{LONGEST_WORD + 1},}}"
    return re.sub(long_word, lambda match: "\N{ZERO WIDTH SPACE}".join(match[0]), replace_unsupported(text))


def replace_unsupported(text: str) -> str:
    """Normalise the text and its spaces, and replace or remove the characters that the fonts cannot draw."""
    lines = []
    for line in keep_spacing(unicodedata.normalize("NFC", text)).splitlines():
        line = BLANKS.sub(" ", line).strip(" ")
        lines.append("".join(character_or_fallback(character) for character in line))
    return MISPLACED_ACCENT.sub(MARK, "\n".join(lines))


@lru_cache(maxsize=1000)
def character_or_fallback(character: str) -> str:
    """Return what a PDF shows for a character: itself, its plain form (NFKC), MARK, or "" if it is invisible."""
    # Both signs are typed for a diameter, and the text fonts have only the letter that looks like them.
    if character in "⌀∅":
        return "Ø"
    category = unicodedata.category(character)
    is_variation_selector = "\N{VARIATION SELECTOR-1}" <= character <= "\N{VARIATION SELECTOR-16}"
    # The Unicode categories are Cc for control characters and Cf for format characters.
    if category in ("Cc", "Cf") or is_variation_selector:
        return ""
    for form in (character, unicodedata.normalize("NFKC", character)):
        if HAS_GLYPH.issuperset(form):
            return form
    return MARK
