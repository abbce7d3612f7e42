"""Shortens texts without changing what they say: "12 500 Eur" never becomes "12…". Every text is cut here."""

import re
from collections.abc import Iterable

# A number stays with the sign before it, with its further digits, and with the word after it, which may be "million".
_NUMBER = r"(?:[-–−+±<>≤≥~≈]\s+)?(?:(?=\S*\d)\S+(?<![.,;:!?])\s+(?:[-–−+±×x*/·]\s+)?){1,20}"
# Only a post shows words between typed tildes as struck out. Elsewhere the reader needs to see both ends.
_BETWEEN_TILDES = r"\S*?~~[^~]{1,300}~~\S*"
_PIECE = re.compile(rf"(?:{_BETWEEN_TILDES}|{_NUMBER}\S+|(?:[-–−+±<>≤≥~≈]\s+(?=\d))?\S+)\s*")
_ENDLESS_WORD = re.compile(r"\S{60}")


def split_at_cut_points(text: str) -> list[str]:
    """Split a text wherever it may be cut. Each piece keeps the white space after it."""
    return _PIECE.findall(text)


def shorten(text: str, length: int) -> str:
    """Return the text, or its beginning and "…" in at most `length` characters."""
    if len(text) <= length:
        return text
    kept = ""
    for piece in _PIECE.finditer(text):
        if len(kept + piece[0].rstrip()) >= length:
            break
        kept += piece[0]
    if not kept or _ENDLESS_WORD.match(text, len(kept)):
        # Leaving out this word would leave too little, so it is cut, but not within a number.
        kept = re.sub(r"\d[\d\W]*$", "", text[: length - 1])
    return f"{kept.rstrip()}…"


def join_within(parts: Iterable[str], separator: str, length: int) -> list[str]:
    """Join the parts into as few texts of at most `length` characters as their order allows. No part is cut."""
    texts: list[str] = []
    for part in parts:
        if texts and len(texts[-1] + separator + part) <= length:
            texts[-1] += separator + part
        else:
            texts.append(part)
    return texts


def first_words(text: str, count: int) -> str:
    """Return the text, or its first `count` words and "…". A number with its unit counts as one word."""
    words = split_at_cut_points(text)
    if len(words) <= count:
        return text
    return "".join(words[:count]).rstrip() + "…"


def word_start(text: str, position: int) -> int:
    """Return the last index, up to `position`, from which the text may be quoted."""
    return max((piece.start() for piece in _PIECE.finditer(text) if piece.start() <= position), default=0)
