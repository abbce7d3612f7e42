"""Check the portal's texts: `python -m tests.catalogue`, part of `make lint`.

It checks the catalogues under locale/lt, the Lithuanian templates (`*_lt.*`) and guide, the cluster files and the demo
texts. Each fault is printed as "file:entry: reason", and any fault makes the exit status 1. A check whose tool is not
installed is skipped with a notice.
"""

import ast
import os
import re
import shutil
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import polib

from tests import messages, wording

ROOT = Path(__file__).resolve().parent.parent
CATALOGUE = Path("cluster_portal/locale/lt/LC_MESSAGES/django.po")
GUIDE = Path("docs/guide.lt.md")
WORDS = ROOT / "tests" / "words_lt.txt"
DICTIONARY = Path("/usr/share/hunspell")
SKIPPED_FOLDERS = {".venv", ".local", ".local-own", ".git", "node_modules"}

PLACEHOLDER = re.compile(r"%\(\w+\)[a-z]|%[sd]|\{\w*\}")
NOT_PROSE = re.compile(
    r"<code>.*?</code>|"
    r"\{%.*?%\}|\{\{.*?\}\}|\{#.*?#\}|\{\w+\}|<[^>]*>|&\w+;|`[^`]*`|\]\([^)]*\)|https?://\S+|\S+@\S+|"
    r"[\w.-]+\.(?:lt|org|com|xml|csv)\b",
    re.S,
)
# These placeholders hold Lithuanian dates, which already end in „d.“, so a full stop after them would be doubled.
DOUBLED_STOP = re.compile(r"(?:%\((?:day|date)\)s|\{(?:day|deadline)\})\.(?!\.)")
TAG = re.compile(r"</?\w+")
WORD = re.compile(r"[^\W\d_]+")
LITHUANIAN_LETTER = re.compile("[ąčęėįšųūž„]", re.IGNORECASE)
LITHUANIAN_ENDING = re.compile(r"(?:[iy]mas|ai|ija|ika|inis|[a-z]{3}os)\b")
# Messages with these contexts are not prose, so their wording and spelling are not checked.
TECHNICAL_CONTEXTS = {"url", "date format", "file name"}


def main() -> int:
    """Run all checks and return the exit status."""
    faults = []
    texts = []
    for path in project_files("*.po"):
        if "/locale/lt/" in f"/{path}":
            catalogue = polib.pofile(str(ROOT / path))
            faults += [f"{path}:{fault}" for entry in catalogue for fault in entry_faults(entry)]
            texts += [(f"{path}:{entry.msgid!r}", text) for entry in catalogue for text in prose(entry)]
    faults += [f"{CATALOGUE}:{fault}" for fault in stale_entries()]
    texts += [(f"{path}:{number}", text) for path, number, text in lithuanian_files()]
    faults += [f"{where}: {reason}" for where, text in texts for reason in typography_faults(text)]
    faults += [f"{where}: {reason}" for where, text in texts for reason in wording.faults(wording.LITHUANIAN, text)]
    faults += [f"{where}: {reason}" for where, text in english() for reason in wording.faults(wording.ENGLISH, text)]
    faults += [f"{where}: two full stops after the day" for where, text in texts if DOUBLED_STOP.search(text)]
    faults += spelling_faults(texts)
    for fault in faults:
        print(fault)
    print(f"Lithuanian texts: {len(texts)} checked, {len(faults)} faults.")
    return 1 if faults else 0


def project_files(pattern: str) -> list[Path]:
    """Return the relative paths that match `pattern`, skipping installed packages and local data."""
    found = []
    for folder, folders, names in os.walk(ROOT):
        folders[:] = sorted(set(folders) - SKIPPED_FOLDERS)
        found += [(Path(folder) / name).relative_to(ROOT) for name in sorted(names)]
    return [path for path in found if path.match(pattern)]


def translations(entry: polib.POEntry) -> list[str]:
    """Return the entry's translation, or its three plural forms, as a list."""
    return list(entry.msgstr_plural.values()) if entry.msgid_plural else [entry.msgstr]


def prose(entry: polib.POEntry) -> list[str]:
    """Return the entry's translations with placeholders masked. Technical and obsolete entries have none."""
    if entry.msgctxt in TECHNICAL_CONTEXTS or entry.obsolete:
        return []
    return [PLACEHOLDER.sub("\N{OBJECT REPLACEMENT CHARACTER}", text) for text in translations(entry) if text]


def entry_faults(entry: polib.POEntry) -> Iterator[str]:
    """Yield the entry's structural faults, such as mismatched placeholders, as "<msgid>: reason"."""
    name = f"{entry.msgid!r}"
    texts = translations(entry)
    if entry.obsolete:
        yield f"{name}: obsolete"
        return
    if "fuzzy" in entry.flags:
        yield f"{name}: fuzzy"
    if entry.msgid_plural and set(entry.msgstr_plural) != {0, 1, 2}:
        yield f"{name}: Lithuanian has three plural forms"
    if not all(texts):
        yield f"{name}: untranslated"
        return
    # The first plural form is also used for 21 and 31, so every form is compared with the English plural.
    source = entry.msgid_plural or entry.msgid
    for text in texts:
        if set(PLACEHOLDER.findall(text)) != set(PLACEHOLDER.findall(source)):
            yield f"{name}: other placeholders in {text!r}"
        if DOUBLED_STOP.search(text):
            yield f"{name}: two full stops after the day in {text!r}"
        if sorted(TAG.findall(text)) != sorted(TAG.findall(source)):
            yield f"{name}: other tags in {text!r}"
        if [text[:1].isspace(), text[-1:].isspace()] != [source[:1].isspace(), source[-1:].isspace()]:
            yield f"{name}: other blanks at the ends of {text!r}"


def stale_entries() -> Iterator[str]:
    """Yield a fault for each message that is only in the source or only in the catalogue."""
    if not shutil.which("xgettext"):
        print("The catalogue is not compared with the source: there is no xgettext (apt-get install gettext).")
        return
    source = {messages.key(entry) for entry in messages.in_source()}
    catalogue = {messages.key(entry) for entry in polib.pofile(str(ROOT / CATALOGUE)) if not entry.obsolete}
    for missing in sorted(source - catalogue):
        yield f"{missing[1]!r}: in the source, not in the catalogue (`make messages`)"
    for left in sorted(catalogue - source - messages.of_packages()):
        yield f"{left[1]!r}: in the catalogue, not in the source (`make messages`)"


def lithuanian_files() -> Iterator[tuple[Path, str, str]]:
    """Yield (file, line or key, text) for the Lithuanian-only templates and guide, the cluster files and the demo."""
    for path in project_files("*_lt.*"):
        if path.parts[0] == "templates":
            for number, line in enumerate((ROOT / path).read_text("utf-8").splitlines(), 1):
                yield path, str(number), line.strip()
    # The guide is checked by paragraphs, because a quotation may continue on the next line.
    for number, paragraph in enumerate((ROOT / GUIDE).read_text("utf-8").split("\n\n"), 1):
        yield GUIDE, f"paragraph {number}", re.sub(r"\n *", " ", paragraph)
    for path, data in cluster_files():
        yield from ((path, *pair) for pair in values(data, "_lt"))
        yield from ((path, *pair) for pair in lithuanian_synonyms(data))
    for path in project_files("commands/seed_*.py"):
        tree = ast.parse((ROOT / path).read_text("utf-8"))
        pieces = {piece for node in ast.walk(tree) if isinstance(node, ast.JoinedStr) for piece in node.values}
        for node in ast.walk(tree):
            if isinstance(node, ast.Constant) and node not in pieces and LITHUANIAN_LETTER.search(str(node.value)):
                yield path, str(node.lineno), str(node.value)


def lithuanian_synonyms(data: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (dotted key, text) for the Lithuanian entries in a vocabulary's lists `same` and `related`.

    These lists mix both languages, so an entry counts as Lithuanian by its letters or by the ending of a word.
    """
    for key, term in data.get("terms", {}).items():
        for text in " = ".join(term.get("same", []) + term.get("related", [])).split(" = "):
            if LITHUANIAN_LETTER.search(text) or LITHUANIAN_ENDING.search(text):
                yield f"terms.{key}", text


def cluster_files() -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield the path and parsed content of the cluster files (docs/identity.md), vocabularies and demo files."""
    for path in project_files("*.toml"):
        if {"identity", "commands"} & set(path.parts):
            yield path, tomllib.loads((ROOT / path).read_text("utf-8"))


def english() -> Iterator[tuple[str, str]]:
    """Yield (location, text) for the English texts.

    These are the message ids, our English wording of allauth's messages, the English emails and the cluster files.
    """
    for entry in polib.pofile(str(ROOT / CATALOGUE)):
        if entry.msgctxt not in TECHNICAL_CONTEXTS:
            yield from ((f"{entry.msgid!r}", text) for text in (entry.msgid, entry.msgid_plural) if text)
    for entry in polib.pofile(str(ROOT / "cluster_portal/locale/en/LC_MESSAGES/django.po")):
        yield f"{entry.msgid!r}", entry.msgstr
    for path in project_files("*_en.*"):
        if path.parts[0] == "templates":
            yield str(path), (ROOT / path).read_text("utf-8")
    for path, data in cluster_files():
        yield from ((f"{path}:{name}", text) for name, text in values(data, "_en"))


def values(data: object, ending: str, name: str = "") -> Iterator[tuple[str, str]]:
    """Yield (dotted key, text) for each string in nested dictionaries whose key ends with `ending`."""
    if isinstance(data, dict):
        for inner, value in data.items():
            yield from values(value, ending, f"{name}.{inner}".strip("."))
    elif isinstance(data, str) and name.endswith(ending):
        yield name, data


def typography_faults(text: str) -> Iterator[str]:
    """Yield faults for wrong quotation marks, double spaces and hyphens used as dashes."""
    plain = NOT_PROSE.sub("\N{OBJECT REPLACEMENT CHARACTER}", text)
    if re.search(r"[\"”«»]", plain):
        yield f"quotation marks other than „ “ in {text!r}"
    depth = 0
    for mark in re.findall(r"[„“]", plain):
        depth += 1 if mark == "„" else -1
        if depth < 0:
            break
    if depth:
        yield f"unpaired quotation marks in {text!r}"
    if re.search(r"\S[ \N{NO-BREAK SPACE}]{2,}", plain):
        yield f"double blank in {text!r}"
    if re.search(r"\S - \S", plain):
        yield f"a hyphen for a dash in {text!r}"


def spelling_faults(texts: list[tuple[str, str]]) -> list[str]:
    """Return a fault for each word that is in neither Debian's dictionary nor tests/words_lt.txt."""
    if not (DICTIONARY / "lt_LT.dic").exists():
        print("The spelling is not checked: there is no Lithuanian dictionary (apt-get install hunspell-lt).")
        return []
    try:
        from hunspell import Hunspell
    except ImportError:
        print("The spelling is not checked: there is no hunspell for Python (pip install -r requirements-dev.txt).")
        return []
    speller = Hunspell("lt_LT", hunspell_data_dir=str(DICTIONARY))
    known = project_words()
    faults = []
    for where, text in texts:
        for word in WORD.findall(NOT_PROSE.sub(" ", text).replace("\N{SOFT HYPHEN}", "")):
            # Dictionaries do not list single letters or abbreviations in capitals.
            if len(word) > 1 and not word.isupper() and word.lower() not in known and not speller.spell(word):
                faults.append(f"{where}: unknown word {word}")
    return faults


def project_words() -> set[str]:
    """Return the correct words that the dictionary lacks, in lower case.

    The file has one word per line, and "#" starts a comment.
    """
    lines = (line.partition("#")[0].strip().lower() for line in WORDS.read_text("utf-8").splitlines())
    return {line for line in lines if line}


if __name__ == "__main__":
    sys.exit(main())
