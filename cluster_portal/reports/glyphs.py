"""Preparing text for PDF files, so that it contains only characters that the fonts can draw."""

import re
import unicodedata
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import font_source_sans_pro
from PIL import ImageFont

from cluster_portal.base.text.spacing import keep_spacing

FONTS = Path(__file__).with_name("fonts")
SANS_FONTS = Path(font_source_sans_pro.__file__).with_name("files")
# These are the ranges of code points that Libertinus Serif, the text font, has in every style that the layouts use.
# Typst refuses to write a PDF/A with a character that no font has, and an unusual name must never block a decision.
HAS_GLYPHS = [
    (0x20, 0x7E),
    (0xA0, 0x23F),
    (0x386, 0x3CE),
    (0x400, 0x45F),
    (0x1E00, 0x1E99),
    (0x2010, 0x2027),
    # These are the raised and lowered digits and signs, and the fractions.
    (0x2070, 0x2071),
    (0x2074, 0x208E),
    (0x2153, 0x215E),
    *((ord(sign), ord(sign)) for sign in "‰′″‹›€№™←→↑↓−≤≥≈≠∞"),
]
# This replaces a character that the fonts lack.
MARK = "□"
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
    return "\n".join(lines)


@lru_cache(maxsize=1000)
def character_or_fallback(character: str) -> str:
    """Return what a PDF shows for a character: itself, "□" if no font has it, or "" if it is invisible."""
    # Both signs are typed for a diameter, and the font has only the letter that looks like them.
    if character in "⌀∅":
        return "Ø"
    category = unicodedata.category(character)
    is_variation_selector = "\N{VARIATION SELECTOR-1}" <= character <= "\N{VARIATION SELECTOR-16}"
    # The Unicode categories are Cc for control characters, Cf for format characters and Cn for unassigned code points.
    if category in ("Cc", "Cf") or is_variation_selector:
        return ""
    in_text_font = category != "Cn" and any(first <= ord(character) <= last for first, last in HAS_GLYPHS)
    if in_text_font or is_emoji(character):
        return character
    return MARK


def is_emoji(character: str) -> bool:
    """Return whether the Noto Emoji font has a glyph for the character."""
    # The font draws the same placeholder for every character that it lacks, including the replacement character.
    return emoji_bitmap(character) != emoji_bitmap("\N{REPLACEMENT CHARACTER}")


def emoji_bitmap(character: str) -> bytes:
    return bytes(emoji_font().getmask(character))


@cache
def emoji_font() -> ImageFont.FreeTypeFont:
    """Load the bundled Noto Emoji font, which is used to find out which emoji a PDF can show."""
    return ImageFont.truetype(FONTS / "NotoEmoji-Regular.ttf", size=16, layout_engine=ImageFont.Layout.BASIC)
