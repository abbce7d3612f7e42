"""Compile each given .po file to a .mo file next to it: `python deploy/catalogues.py FILE.po …`.

A language's `board.po` instead yields its catalogues in `locale/board/` and `locale/council/`. They have every message
that names the founders, in the words of that body.
"""

import sys
from pathlib import Path

import polib

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from cluster_portal.base.admitting_body import BOARD, COUNCIL, name_body, rename_board


def save_compiled(catalogue: polib.POFile, target: Path) -> None:
    plural_entries = [entry for entry in catalogue.translated_entries() if entry.msgid_plural]
    for entry in plural_entries:
        # On Debian 12's Python, gettext("founder") does not find the singular of an entry that has plural forms.
        # A separate singular entry makes it work.
        catalogue.append(polib.POEntry(msgctxt=entry.msgctxt, msgid=entry.msgid, msgstr=entry.msgstr_plural[0]))
    target.parent.mkdir(parents=True, exist_ok=True)
    catalogue.save_as_mofile(str(target))


def usual_forms(entry: polib.POEntry, language: str) -> list[str]:
    """Return the text of an entry of the Lithuanian catalogue in this language, or its plural forms."""
    if language == "en":
        return [text for text in (entry.msgid, entry.msgid_plural) if text]
    return list(entry.msgstr_plural.values()) or [entry.msgstr]


def derive_catalogue(messages: polib.POFile, overrides: polib.POFile, body: str) -> polib.POFile:
    """Return those of the messages that read differently for this body, in the language of the overrides."""
    derived = polib.POFile()
    derived.metadata = overrides.metadata
    by_hand = {entry.msgid_with_context: entry.msgstr for entry in overrides}
    for entry in messages:
        usual = usual_forms(entry, overrides.metadata["Language"])
        if entry.msgid_with_context in by_hand:
            forms = [rename_board(by_hand[entry.msgid_with_context], body)]
        else:
            forms = [name_body(text, body) for text in usual]
        if forms == usual:
            continue
        changed = polib.POEntry(msgctxt=entry.msgctxt, msgid=entry.msgid, msgid_plural=entry.msgid_plural)
        if entry.msgid_plural:
            changed.msgstr_plural = dict(enumerate(forms))
        else:
            changed.msgstr = forms[0]
        derived.append(changed)
    return derived


def compile_file(path: Path) -> None:
    catalogue = polib.pofile(str(path))
    if path.name != "board.po":
        save_compiled(catalogue, path.with_suffix(".mo"))
        return
    locale = path.resolve().parents[2]
    messages = polib.pofile(str(locale / "lt/LC_MESSAGES/django.po"))
    for body in (BOARD, COUNCIL):
        target = locale / body / catalogue.metadata["Language"] / "LC_MESSAGES/django.mo"
        save_compiled(derive_catalogue(messages, catalogue, body), target)


if __name__ == "__main__":
    for name in sys.argv[1:]:
        compile_file(Path(name))
