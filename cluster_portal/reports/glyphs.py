"""Words made fit to be set: every character is one that a font of the layouts has."""

import re
import unicodedata
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

from PIL import ImageFont

FONTS = Path(__file__).with_name("fonts")
# What Libertinus Serif, the layouts' font for words, has in each of the styles that they use. typst refuses a PDF/A
# with a character that no font has, and a name must never stop a decision.
HAS_GLYPHS = [
    (0x20, 0x7E),
    (0xA0, 0x23F),
    (0x386, 0x3CE),
    (0x400, 0x45F),
    (0x1E00, 0x1E99),
    (0x2010, 0x2027),
    *((ord(sign), ord(sign)) for sign in "‰′″‹›€№™←→↑↓−≤≥≈≠∞"),
]
MARK = "□"  # stands for a character that the fonts lack
BLANKS = re.compile(r"[^\S\N{NO-BREAK SPACE}]+")
LONGEST_WORD = 30  # a longer run of characters without a blank may be broken anywhere


def printable(value: Any) -> Any:
    """The words with every text made fit to be set.

    What nobody sees (control and format characters, marks of direction included) is left out, what the fonts lack
    becomes MARK, and a long run without blanks gets places to break.
    """
    if isinstance(value, dict):
        return {key: printable(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [printable(inner) for inner in value]
    return settable(value) if isinstance(value, str) else value


def settable(text: str) -> str:
    """One text as `printable` says; its lines stay lines."""
    return re.sub(rf"\S{{{LONGEST_WORD + 1},}}", lambda run: "\N{ZERO WIDTH SPACE}".join(run[0]), covered(text))


def covered(text: str) -> str:
    """The text in characters that the fonts have."""
    lines = (BLANKS.sub(" ", line).strip() for line in unicodedata.normalize("NFC", text).splitlines())
    return "\n".join("".join(map(shown, line)) for line in lines)


@lru_cache(1000)
def shown(character: str) -> str:
    """The character itself, MARK in its place, or nothing for one that is not seen anyway."""
    if (
        unicodedata.category(character) in ("Cc", "Cf")
        or "\N{VARIATION SELECTOR-1}" <= character <= "\N{VARIATION SELECTOR-16}"
    ):
        return ""
    in_words = any(first <= ord(character) <= last for first, last in HAS_GLYPHS)
    return character if (in_words and unicodedata.category(character) != "Cn") or is_emoji(character) else MARK


def is_emoji(character: str) -> bool:
    """Whether Noto Emoji has it: what a font lacks is drawn as its glyph for that."""
    return drawn(character) != drawn("\N{REPLACEMENT CHARACTER}")


def drawn(character: str) -> bytes:
    return bytes(emoji().getmask(character))


@cache
def emoji() -> ImageFont.FreeTypeFont:
    return ImageFont.truetype(FONTS / "NotoEmoji-Regular.ttf", 16, layout_engine=ImageFont.Layout.BASIC)
