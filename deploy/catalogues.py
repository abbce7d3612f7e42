"""Compile each given .po file to a .mo file next to it: `python deploy/catalogues.py FILE.po …`."""

import sys

import polib

for name in sys.argv[1:]:
    catalogue = polib.pofile(name)
    plural_entries = [entry for entry in catalogue.translated_entries() if entry.msgid_plural]
    for entry in plural_entries:
        # On Debian 12's Python, gettext("founder") does not find the singular of an entry that has plural forms.
        # A separate singular entry makes it work.
        catalogue.append(polib.POEntry(msgctxt=entry.msgctxt, msgid=entry.msgid, msgstr=entry.msgstr_plural[0]))
    catalogue.save_as_mofile(name[:-2] + "mo")
