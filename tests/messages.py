"""Update the Lithuanian catalogue from the source code (`make messages`).

New messages are added untranslated. Messages that neither the source nor a third-party package uses are removed.
Nothing else changes.
"""

import subprocess
import sys
import tempfile
from collections.abc import Iterator, Set
from pathlib import Path

import allauth
import django
import phonenumber_field
import polib
from django.utils.translation.template import templatize

ROOT = Path(__file__).resolve().parent.parent
CATALOGUE = ROOT / "cluster_portal/locale/lt/LC_MESSAGES/django.po"
SOURCES = ("*.py", "*.html", "*.txt", ":!tests/")
# These are the keywords of Django's `makemessages`. That command is not used because it writes files into the work tree
# and takes half a minute.
KEYWORDS = (
    "gettext_noop",
    "gettext_lazy",
    "ngettext_lazy:1,2",
    "pgettext:1c,2",
    "npgettext:1c,2,3",
    "pgettext_lazy:1c,2",
    "npgettext_lazy:1c,2,3",
)

Key = tuple[str, str, str]


def main() -> None:
    """Update the catalogue and print what changed."""
    catalogue = read()
    before = {key(entry) for entry in catalogue}
    update(catalogue, in_source(), of_packages())
    after = {key(entry) for entry in catalogue}
    catalogue.save()
    for _context, words, _plural in sorted(after - before):
        print(f"New, to be translated in {CATALOGUE.relative_to(ROOT)}: {words!r}")
    for _context, words, _plural in sorted(before - after):
        print(f"Gone: {words!r}")


def read() -> polib.POFile:
    """Load the catalogue with line wrapping turned off."""
    return polib.pofile(str(CATALOGUE), wrapwidth=0)


def update(catalogue: polib.POFile, extracted: polib.POFile, others: Set[Key] = frozenset()) -> None:
    """Add the new `extracted` entries to the catalogue and remove the unused ones.

    A new entry is inserted after the entry that precedes it in the source. Existing entries whose keys are in `others`
    are not removed.
    """
    kept = {key(entry) for entry in extracted} | others
    catalogue[:] = [entry for entry in catalogue if key(entry) in kept]
    places = {key(entry): entry for entry in catalogue}
    before = None
    for entry in extracted:
        if key(entry) not in places:
            catalogue.insert(catalogue.index(before) + 1 if before else 0, entry)
            places[key(entry)] = entry
        before = places[key(entry)]


def in_source() -> polib.POFile:
    """Extract the messages from the source code, in source order."""
    command = ["xgettext", "--language=Python", "--from-code=UTF-8", "--no-location", "--output=-", "--files-from=-"]
    command += [f"--keyword={keyword}" for keyword in KEYWORDS]
    with tempfile.TemporaryDirectory(prefix="messages-") as folder:
        names = "\n".join(python_files(Path(folder)))
        found = subprocess.run(command, cwd=folder, input=names, capture_output=True, text=True)
    if found.returncode:
        sys.exit(found.stderr)
    return polib.pofile(found.stdout)


def of_packages() -> set[Key]:
    """Return the keys of the messages of Django, allauth and phonenumber_field.

    Our catalogue overrides the ones that users see, because the packages' translations have gaps and mistakes and put
    our nouns in the wrong grammatical case.
    """
    return {
        key(entry)
        for package in (django, allauth, phonenumber_field)
        for language in ("en", "lt")  # Neither language's catalogue has all the messages.
        for file in Path(package.__path__[0]).glob(f"**/locale/{language}/LC_MESSAGES/*.po")
        for entry in polib.pofile(str(file))
    }


def python_files(folder: Path) -> Iterator[str]:
    """Copy each source file into `folder` and yield its name there. Templates become gettext calls."""
    listed = subprocess.run(
        ["git", "ls-files", "-co", "--exclude-standard", *SOURCES],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    )
    for name in sorted(listed.stdout.splitlines()):
        if (ROOT / name).exists():
            text = (ROOT / name).read_text("utf-8")
            path = folder / f"{name}.py"
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text if name.endswith(".py") else templatize(text, origin=name), "utf-8")
            yield f"{name}.py"


def key(entry: polib.POEntry) -> Key:
    """Return the (context, msgid, plural msgid) that identifies an entry."""
    return entry.msgctxt or "", entry.msgid, entry.msgid_plural


if __name__ == "__main__":
    main()
