"""Validating and loading a cluster file, the TOML file from which a new portal is set up.

The whole file is validated first, and then each entry becomes a database record. Each app has `Table` classes for its
parts of the file, which `contents.py` registers. The `LaidOut` model remembers the loaded entries, so loading a file
again adds only new entries and never overwrites later edits.
"""

import re
import tomllib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Any, ClassVar

from django.contrib.postgres.fields import ArrayField
from django.core.exceptions import NON_FIELD_ERRORS, ValidationError
from django.core.validators import ProhibitNullCharactersValidator
from django.db import models, transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.database import lock_table
from cluster_portal.identity.models import Identity, LaidOut

# The content of a cluster file, as `tomllib` parses it.
File = dict[str, Any]
OWN_FILE = Path(__file__).parent / "data" / "gamybos-inovaciju-slenis.toml"
KEY = re.compile(r"[a-z0-9]+(?:-[a-z0-9]+)*")
# This is the `max_length` of `LaidOut.key`.
KEY_LENGTH = 120
# These fields of the identity cannot be set. A file brings no picture, and a new portal has no yearly figures.
NOT_IN_A_FILE = ("id", "updated_at", "picture", "small_picture", "picture_alt_lt", "picture_alt_en", "totals_year")
# The TOML type that each class of model field requires. The first match applies, and all other fields take strings.
FIELD_TYPES = {models.DateField: date, models.IntegerField: int, ArrayField: list}
TYPE_FAULTS = {
    str: gettext_lazy("Must be a text in quotation marks."),
    int: gettext_lazy("Must be a whole number."),
    date: gettext_lazy("Must be a day, such as 2026-01-31."),
    list: gettext_lazy("Must be a list of texts in square brackets."),
}


@dataclass(frozen=True)
class Fault:
    """An error in a cluster file. `place` is the dotted path to it, such as `founders.alfa.email`."""

    place: str
    message: str

    def __str__(self) -> str:
        return f"{self.place}: {self.message}"


class FileRefused(Exception):
    """Raised when a cluster file has errors. Nothing from the file has been saved."""

    def __init__(self, *faults: Fault) -> None:
        super().__init__("\n".join(map(str, faults)))
        self.faults = faults


class Table:
    """Base class that validates one TOML table of a cluster file and turns its entries into records."""

    name: ClassVar[str]
    model: ClassVar[type[models.Model]]
    # The model fields that an entry may set, under the same names.
    fields: ClassVar[tuple[str, ...]]
    # Further keys that an entry may have, with their types. The subclass interprets them.
    notes: ClassVar[dict[str, type]] = {}
    # For each field or note that refers to other entries, the tables in which those entries are looked up.
    refers_to: ClassVar[dict[str, tuple[str, ...]]] = {}
    # Fields that get their values only in `save`, so the validation of the file skips them.
    filled_in: ClassVar[tuple[str, ...]] = ()
    # Top-level keys of the file that this class also reads.
    of_file: ClassVar[tuple[str, ...]] = ()
    # If true, a later load may not add entries to this table.
    comes_whole = False

    def entries(self, file: File) -> dict[str, dict[str, Any]]:
        """Return the entries of this TOML table, by key, from the parsed file that sets up a cluster."""
        return file.get(self.name, {})

    def entry_path(self, key: str) -> str:
        """Return the dotted path of an entry in the TOML file, such as "founders.alfa", for error messages."""
        return f"{self.name}.{key}"

    def build_record(self, key: str, entry: dict[str, Any], file: File) -> Any:
        """Build an unsaved model instance from an entry of the TOML file, stripping strings as a form would."""
        values = {}
        for name, value in entry.items():
            if name not in self.fields:
                continue
            if isinstance(value, str):
                value = value.strip()
            values[name] = value
        return self.model(**values)

    def save(self, record: Any, key: str, entry: dict[str, Any], loaded: dict[str, int]) -> None:
        """Validate and save `record`, the model instance built from the TOML entry `entry`.

        Subclasses also set generated fields and relations here. `loaded` maps "table.key" to the primary key of every
        entry that has been loaded so far.
        """
        record.full_clean()
        record.save()

    def find_faults(self, file: File) -> Iterator[Fault]:
        """Yield the errors in this table of the parsed TOML file that can be found without saving anything."""
        entries = self.entries(file)
        if not isinstance(entries, dict):
            yield Fault(self.name, _("Must be a table of tables."))
            return
        for key, entry in entries.items():
            structure_faults = list(self.structure_faults(key, entry, file))
            if structure_faults:
                yield from structure_faults
            else:
                yield from self.value_faults(key, entry, file)

    def structure_faults(self, key: str, entry: object, file: File) -> Iterator[Fault]:
        """Yield a TOML entry's errors of structure: an invalid key, unknown fields, wrong types, broken references."""
        if not is_valid_key(key):
            message = _("A key has small letters a–z, digits and hyphens only, and at most %(max)d characters.")
            yield Fault(self.entry_path(key), message % {"max": KEY_LENGTH})
        if not isinstance(entry, dict):
            yield Fault(self.entry_path(key), _("Must be a table."))
            return
        for name, value in entry.items():
            place = f"{self.entry_path(key)}.{name}"
            if name not in self.fields and name not in self.notes:
                yield Fault(place, _("There is no such field."))
            elif message := type_error_message(value, self.expected_type(name)):
                yield Fault(place, message)
            elif tables := self.refers_to.get(name):
                yield from reference_faults(place, as_list(value), tables, file)

    def expected_type(self, name: str) -> type:
        if name in self.notes:
            return self.notes[name]
        field = self.model._meta.get_field(name)
        for field_class, value_type in FIELD_TYPES.items():
            if isinstance(field, field_class):
                return value_type
        return str

    def value_faults(self, key: str, entry: dict[str, Any], file: File) -> Iterator[Fault]:
        """Yield the model's validation errors for an entry, without checking uniqueness and constraints."""
        try:
            record = self.build_record(key, entry, file)
            record.full_clean(exclude=self.filled_in, validate_unique=False, validate_constraints=False)
        except ValidationError as error:
            yield from validation_faults(error, self.entry_path(key))

    def referenced_pks(self, name: str, entry: dict[str, Any], loaded: dict[str, int]) -> list[int]:
        """Return the primary keys of the records that `entry[name]` refers to by their keys in the TOML file.

        `loaded` maps "table.key" to the primary key of every entry that has been loaded so far.
        """
        primary_keys = []
        for key in as_list(entry.get(name, [])):
            places = [f"{table}.{key}" for table in self.refers_to[name]]
            primary_keys.append(next(loaded[place] for place in places if place in loaded))
        return primary_keys


def is_valid_key(text: str) -> bool:
    """Return whether the text may be a key in the TOML file that sets up a cluster.

    It must be lower-case letters and digits, joined by single hyphens, and at most KEY_LENGTH characters long.
    """
    return len(text) <= KEY_LENGTH and KEY.fullmatch(text) is not None


def type_error_message(value: object, expected_type: type) -> str:
    """Return an error message if a TOML value has the wrong type or contains a null character, or else "".

    The type must match exactly, so a boolean is not an integer and a datetime is not a date. Lists may contain only
    strings.
    """
    if type(value) is not expected_type:
        return str(TYPE_FAULTS[expected_type])
    if not isinstance(value, str | list):
        return ""
    texts = as_list(value)
    if not all(isinstance(text, str) for text in texts):
        return str(TYPE_FAULTS[expected_type])
    if any("\0" in text for text in texts):
        return str(ProhibitNullCharactersValidator.message)
    return ""


def reference_faults(place: str, keys: list[str], tables: tuple[str, ...], file: File) -> Iterator[Fault]:
    """Yield an error for each of the `keys` that is not an entry in any of the TOML file's `tables`.

    `place` is the dotted path of the value that refers to the keys. The errors are reported there.
    """
    known_keys: list[str] = []
    for table in tables:
        if isinstance(file.get(table), dict):
            known_keys.extend(file[table])
    table_names = ", ".join(f"[{table}]" for table in tables)
    for key in keys:
        if key not in known_keys:
            message = ngettext(
                "There is no “%(key)s” in %(tables)s.",
                "There is no “%(key)s” in any of %(tables)s.",
                len(tables),
            )
            yield Fault(place, message % {"key": key, "tables": table_names})


def as_list(value: Any) -> list[Any]:
    if isinstance(value, list):
        return value
    return [value]


class IdentityTable(Table):
    """The `[identity]` table. It is a single entry, whose key is the top-level `key` of the file."""

    name = "identity"
    model = Identity
    fields = tuple(field.name for field in Identity._meta.concrete_fields if field.name not in NOT_IN_A_FILE)

    def entries(self, file: File) -> dict[str, dict[str, Any]]:
        return {file["key"]: file.get("identity", {})}

    def entry_path(self, key: str) -> str:
        return self.name


# Tables are loaded in this order, so each must come after those that it refers to. `contents.py` adds the rest.
TABLES: dict[str, Table] = {"identity": IdentityTable()}
# Top-level keys that name another file, each with the function that loads it before the tables. The function takes the
# key's value, or None, and the folder of the cluster file. It returns the number of new entries.
NAMED_FILES: dict[str, Callable[[object, Path], int]] = {}


def read_file(path: Path) -> File:
    """Parse the TOML file that sets up a cluster. Raise FileRefused if it cannot be read or is not valid TOML."""
    try:
        return tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except OSError as error:
        raise FileRefused(Fault(str(path), error.strerror or str(error))) from error
    except UnicodeDecodeError as error:
        line = error.object[: error.start].count(b"\n") + 1
        message = _("Line %(line)d has letters in another encoding. Save the file as UTF-8.")
        raise FileRefused(Fault(str(path), message % {"line": line})) from error
    except ValueError as error:
        # The TOML is invalid, or it contains a number with thousands of digits.
        raise FileRefused(Fault(str(path), str(error))) from error
    except RecursionError as error:
        raise FileRefused(Fault(str(path), _("Its lists and tables are nested too deeply."))) from error


def _validate_cluster_file(file: File) -> list[Fault]:
    """Validate the parsed TOML file that sets up a cluster, and return all its errors. Nothing is saved."""
    key = file.get("key")
    if not isinstance(key, str) or not is_valid_key(key):
        message = _(
            "The file needs a key of its own: small letters a–z, digits and hyphens, and at most %(max)d characters."
        )
        return [Fault("key", message % {"max": KEY_LENGTH})]
    known_names = {"key", *TABLES, *NAMED_FILES}
    for table in TABLES.values():
        known_names.update(table.of_file)
    faults = [Fault(name, _("There is no such table.")) for name in file if name not in known_names]
    for table in TABLES.values():
        faults += table.find_faults(file)
    return faults


@transaction.atomic
def load(file: File, folder: Path = Path()) -> dict[str, int]:
    """Create database records from the parsed TOML file that sets up a cluster, and return their number per table.

    Entries that were loaded before are skipped. Raise FileRefused, and save nothing, if the file has any error or the
    portal was set up from another file. The other files that it names are in `folder`.
    """
    if faults := _validate_cluster_file(file):
        raise FileRefused(*faults)
    lock_table(LaidOut)
    loaded = {str(entry): entry.record for entry in LaidOut.objects.all()}
    if f"identity.{file['key']}" not in loaded:
        existing = Identity.objects.first()
        if existing:
            message = _("This portal has already been set up as “%(name)s”, not from this file.")
            raise FileRefused(Fault("key", message % {"name": existing}))
    counts = {name: load_named(file.get(name), folder) for name, load_named in NAMED_FILES.items()}
    return counts | {table.name: load_table(table, file, loaded) for table in TABLES.values()}


def load_table(table: Table, file: File, loaded: dict[str, int]) -> int:
    """Create database records for the entries of one TOML table that were not loaded before, and return how many.

    `loaded` maps "table.key" to the primary key of each entry loaded so far. The new entries are added to it. Raise
    FileRefused if an entry is invalid, or if it was added later to a table that may be loaded only once.
    """
    new = {key: entry for key, entry in table.entries(file).items() if f"{table.name}.{key}" not in loaded}
    was_loaded_before = any(place.startswith(f"{table.name}.") for place in loaded)
    if new and table.comes_whole and was_loaded_before:
        message = _(
            "This was not in the file when the portal was set up. Add it at the desk, or remove it from the file."
        )
        raise FileRefused(*(Fault(table.entry_path(key), message) for key in new))
    for key, entry in new.items():
        record = table.build_record(key, entry, file)
        try:
            table.save(record, key, entry, loaded)
        except ValidationError as error:
            raise FileRefused(*validation_faults(error, table.entry_path(key))) from error
        LaidOut.objects.create(table=table.name, key=key, record=record.pk)
        loaded[f"{table.name}.{key}"] = record.pk
    return len(new)


def loaded_record_pk(table: str, key: str) -> int | None:
    """Return the primary key of the record that was created from the entry `[table.key]` of the set-up TOML file.

    Return None if that entry was never loaded. The record may have been deleted since.
    """
    return LaidOut.objects.filter(table=table, key=key).values_list("record", flat=True).first()


def validation_faults(error: ValidationError, place: str) -> Iterator[Fault]:
    """Yield a `Fault` (an error in the set-up TOML file) for each field in a model's ValidationError.

    `place` is the dotted path of the invalid entry in the file, such as "founders.alfa".
    """
    if not hasattr(error, "error_dict"):
        yield Fault(place, " ".join(error.messages))
        return
    for name, messages in error.message_dict.items():
        if name == NON_FIELD_ERRORS:
            yield Fault(place, " ".join(messages))
        else:
            yield Fault(f"{place}.{name}", " ".join(messages))
