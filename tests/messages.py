"""The messages of the source beside their Lithuanian catalogue: `make messages` adds the new ones, untranslated, takes
out those that neither the source nor a package has any longer, and changes nothing else.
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
# Those of Django's own `makemessages`, which writes its files into the work tree and takes half a minute.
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
    """Brings the catalogue up to date, and says what changed."""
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
    """The catalogue; its lines stay as long as they are."""
    return polib.pofile(str(CATALOGUE), wrapwidth=0)


def update(catalogue: polib.POFile, extracted: polib.POFile, others: Set[Key] = frozenset()) -> None:
    """Gives the catalogue the entries of the source; a new one comes after the one that it follows there. Of the
    `others` it keeps what it has.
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
    """The messages of the source, in its order."""
    command = ["xgettext", "--language=Python", "--from-code=UTF-8", "--no-location", "--output=-", "--files-from=-"]
    command += [f"--keyword={keyword}" for keyword in KEYWORDS]
    with tempfile.TemporaryDirectory(prefix="messages-") as folder:
        names = "\n".join(python_files(Path(folder)))
        found = subprocess.run(command, cwd=folder, input=names, capture_output=True, text=True)
    if found.returncode:
        sys.exit(found.stderr)
    return polib.pofile(found.stdout)


def of_packages() -> set[Key]:
    """The messages of Django and others. What people meet of them here is in our catalogue, which wins over theirs:
    those have gaps, mistakes, and our nouns in the wrong case.
    """
    return {
        key(entry)
        for package in (django, allauth, phonenumber_field)
        for language in ("en", "lt")  # neither has all of them
        for file in Path(package.__path__[0]).glob(f"**/locale/{language}/LC_MESSAGES/*.po")
        for entry in polib.pofile(str(file))
    }


def python_files(folder: Path) -> Iterator[str]:
    """Writes each source into the folder, a template as the calls that it makes, and gives its name there."""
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
    """By what gettext tells messages apart, and whether there is a plural."""
    return entry.msgctxt or "", entry.msgid, entry.msgid_plural


if __name__ == "__main__":
    main()
