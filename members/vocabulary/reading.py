"""Reading and validating a vocabulary file. The comment at the top of the default file describes the format."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import ClassVar

from django.db import connection
from django.utils.translation import gettext as _
from lucide import IconDoesNotExist

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk.templatetags.components import icon
from cluster_portal.identity.cluster_file import OWN_FILE, Fault, File, FileRefused, Table, as_list, read_file
from members.models import Tag, TagGroup
from members.models.organisation import TAG_LENGTH

DEFAULT_FILE = OWN_FILE.with_name("vocabulary.toml")


@dataclass(frozen=True)
class GroupEntry:
    """An entry of the file's `[groups]`."""

    name_lt: str
    name_en: str
    icon: str


@dataclass(frozen=True)
class TermEntry:
    """An entry of the file's `[terms]`. `group` and `broader` hold keys of other entries."""

    group: str
    name_lt: str
    name_en: str
    same: list[str]
    broader: list[str]
    related: list[str]

    @property
    def names(self) -> list[str]:
        """Return every name that means exactly this term."""
        return [self.name_lt, self.name_en, *self.same]


@dataclass(frozen=True)
class Vocabulary:
    """The content of a valid vocabulary file, by the keys of its entries."""

    groups: dict[str, GroupEntry] = field(default_factory=dict)
    terms: dict[str, TermEntry] = field(default_factory=dict)


class _NamesTable(Table):
    """A table whose entries hold short texts."""

    required: ClassVar[tuple[str, ...]]

    def value_faults(self, key: str, entry: File, file: File) -> Iterator[Fault]:
        """Yield an error for each missing field, and for each name that is too long or has no word in it."""
        for name in self.required:
            if name not in entry:
                yield Fault(f"{self.entry_path(key)}.{name}", _("This field is required."))
        for name in ("name_lt", "name_en", "same", "related"):
            for text in map(clean_line, as_list(entry.get(name, []))):
                if len(text) > TAG_LENGTH or not any(letter.isalnum() for letter in text):
                    message = _("A name needs a letter or a digit, and has at most %(max)d characters.")
                    yield Fault(f"{self.entry_path(key)}.{name}", message % {"max": TAG_LENGTH})


class _GroupsTable(_NamesTable):
    name = "groups"
    model = TagGroup
    fields = required = ("name_lt", "name_en", "icon")

    def value_faults(self, key: str, entry: File, file: File) -> Iterator[Fault]:
        yield from super().value_faults(key, entry, file)
        if "icon" not in entry:
            return
        try:
            icon(entry["icon"])
        except IconDoesNotExist:
            yield Fault(f"{self.entry_path(key)}.icon", _("Must be the name of a Lucide icon, such as “factory”."))


class _TermsTable(_NamesTable):
    name = "terms"
    model = Tag
    fields = required = ("group", "name_lt", "name_en")
    notes: ClassVar[dict[str, type]] = {"same": list, "broader": list, "related": list}
    refers_to = {"group": ("groups",), "broader": ("terms",)}


def read_vocabulary(path: Path) -> Vocabulary:
    """Return the content of a vocabulary file. Raise FileRefused with all its errors if it has any."""
    file = read_file(path)
    faults = [Fault(name, _("There is no such table.")) for name in file if name not in ("groups", "terms")]
    faults += [*_GroupsTable().find_faults(file), *_TermsTable().find_faults(file)]
    # An empty file would remove the vocabulary without anybody meaning to.
    if not file.get("terms"):
        faults.append(Fault("terms", _("The file needs at least one term.")))
    if faults:
        raise FileRefused(*faults)
    groups = {key: _parse_group(entry) for key, entry in file["groups"].items()}
    terms = {key: _parse_term(entry) for key, entry in file["terms"].items()}
    if faults := list(_duplicate_name_errors(terms)):
        raise FileRefused(*faults)
    return Vocabulary(groups, terms)


def normalise_term_names(terms: Iterable[TermEntry]) -> dict[str, str]:
    """Return a dictionary from every name of the terms to the form in which `TagName` stores it."""
    names = [name for term in terms for name in term.names]
    with connection.cursor() as cursor:
        cursor.execute("SELECT name, tag_key(name) FROM unnest(%s::text[]) AS name", [names])
        return dict(cursor.fetchall())


def _parse_group(entry: File) -> GroupEntry:
    return GroupEntry(clean_line(entry["name_lt"]), clean_line(entry["name_en"]), entry["icon"])


def _parse_term(entry: File) -> TermEntry:
    return TermEntry(
        group=entry["group"],
        name_lt=clean_line(entry["name_lt"]),
        name_en=clean_line(entry["name_en"]),
        same=[clean_line(name) for name in entry.get("same", [])],
        broader=entry.get("broader", []),
        related=[clean_line(name) for name in entry.get("related", [])],
    )


def _duplicate_name_errors(terms: dict[str, TermEntry]) -> Iterator[Fault]:
    """Yield an error for each name that an earlier term has too."""
    keys = normalise_term_names(terms.values())
    owners: dict[str, str] = {}
    for key, term in terms.items():
        for name in term.names:
            owner = owners.setdefault(keys[name], key)
            if owner != key:
                message = _("“%(name)s” is already a name of the term “%(key)s”.")
                yield Fault(f"terms.{key}", message % {"name": name, "key": owner})
