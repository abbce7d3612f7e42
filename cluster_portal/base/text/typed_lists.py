"""Reads and writes lists of short phrases, such as offers, in a text field or a spreadsheet's cell."""

import re
from collections.abc import Iterable

from cluster_portal.base.text.cleaning import clean_line

# These characters always end a phrase.
BREAK = r"[;\n|]"
# A decimal comma, as in „2,5 m“, separates nothing. More than two digits after it are another item: "ISO 9001,14001".
BREAK_OR_COMMA = rf"(?:{BREAK}|(?<!\d),|,(?!\d{{1,2}}(?!\d)))"
# Word copies its bullets as private-use characters, or as an "o" before a tab. A dash or a number with a full stop
# needs a space after it, unlike in "-40 °C" and "2.5 m".
BULLET = r"(?:[•·▪■◦●✓✔➢\uf000-\uf0ff]|o\t|\d{1,2}\)|(?:[-–—*]|\d{1,2}\.)[ \t])"
# The commas of „plieno, aliuminio ir vario suvirinimas“ separate nothing, because a genitive alone is no phrase.
GENITIVE = r"\w{3,}(?:o|ų|aus)"
LISTED_GENITIVES = rf"(?:{GENITIVE}, ){{1,5}}{GENITIVE} (?:ir|bei) "
# Official names of activities have such asides. Cut at its commas, „…, išskyrus …, …“ would offer what is excluded.
ASIDE = r"(?:išskyrus|niekur kitur) "
# A phrase is in double quotes if it could not be read back otherwise.
PHRASE = rf'\s*(?:{BULLET}\s*)?(?:"((?:[^"]|"")*)"\s*|((?:{LISTED_GENITIVES})?.*?))'
IN_RUNNING_TEXT = re.compile(rf"{PHRASE}(?:{BREAK_OR_COMMA}|\Z)")
ON_ITS_OWN_LINE = re.compile(rf"{PHRASE}(?:,?{BREAK}|,?\Z|,(?= {BULLET}))")


def split_at_commas(text: str) -> list[str]:
    """Split a text at semicolons, line breaks, vertical bars and commas other than decimal ones, and drop bullets."""
    return _split(text, IN_RUNNING_TEXT)


def split_phrases(text: str) -> list[str]:
    """Split a text as `split_at_commas` does, but keep its commas if it has lines, semicolons or an aside."""
    # A text with quotes is left out here, because it marks the phrases that have commas by itself.
    has_inner_commas = '"' not in text and bool(re.search(rf";\s*\S|, {ASIDE}", text))
    if _is_running_text(text) and not has_inner_commas:
        return split_at_commas(text)
    return _split("\n".join(_filled_lines(text)), ON_ITS_OWN_LINE)


def split_phrases_to_fit(text: str, length: int) -> list[str]:
    """Split a text as `split_phrases` does, and then a phrase over this length at its commas if all its parts fit.

    A phrase stays whole if it has quotes, an aside or a line of its own, as official names of activities do.
    """
    if '"' in text or not _is_running_text(text):
        return split_phrases(text)
    phrases = []
    for phrase in split_phrases(text):
        parts = split_at_commas(phrase)
        # An aside in brackets that have no comma survives the split.
        has_aside = re.search(rf"{ASIDE}(?![^,(]*\))", phrase)
        if len(phrase) > length and all(len(part) <= length for part in parts) and not has_aside:
            phrases += parts
        else:
            phrases.append(phrase)
    return phrases


def join_phrases(phrases: Iterable[str], mark: str = ", ") -> str:
    """Join phrases with the separator `mark`, quoting them where needed so that `split_phrases` restores them."""
    items = []
    for phrase in phrases:
        would_join_the_next = "," in mark and re.fullmatch(GENITIVE, phrase)
        # A comma needs quotes even on a line of its own, because the writer may delete the other lines.
        if would_join_the_next or re.match(rf'"|{BULLET}|{ASIDE}|.*{BREAK_OR_COMMA}', phrase):
            escaped = phrase.replace('"', '""')
            items.append(f'"{escaped}"')
        else:
            items.append(phrase)
    return mark.join(items)


def separator(phrases: Iterable[object]) -> str:
    """Return the mark that a reader needs between these phrases: a comma, or a semicolon if any of them has a comma."""
    return ";" if any("," in str(phrase) for phrase in phrases) else ","


def listed(phrases: Iterable[object]) -> str:
    """Return the phrases as one line for a reader, with their `separator` between them."""
    texts = [str(phrase) for phrase in phrases]
    return f"{separator(texts)} ".join(texts)


def _filled_lines(text: str) -> list[str]:
    return [line.strip() for line in text.splitlines() if line.strip()]


def _is_running_text(text: str) -> bool:
    lines = _filled_lines(text)
    if any(re.match(BULLET, line) for line in lines):
        return False
    # A line that ends in a comma shows that the writer separates the phrases with commas.
    return len(lines) == 1 or any(line.endswith(",") for line in lines[:-1])


def _split(text: str, pattern: re.Pattern[str]) -> list[str]:
    """Return the phrases that the pattern finds, without their quotes. Empty ones are left out."""
    phrases = (clean_line(quoted.replace('""', '"') or plain) for quoted, plain in pattern.findall(text))
    return [phrase for phrase in phrases if phrase]
