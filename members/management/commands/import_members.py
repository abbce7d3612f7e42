"""Adds or updates members from a file. If any row has an error, nothing is imported."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.management.base import BaseCommand, CommandError
from django.db import transaction
from django.urls import reverse
from django.utils import translation

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.shortening import shorten
from members.directory.export import PRIVATE_COLUMNS
from members.import_export.column_titles import COLUMNS, match_titles_to_fields
from members.import_export.importing import Importer, RowEffect
from members.import_export.reading import MemberTable, read_table
from members.import_export.ticks import ALL_COLUMNS
from members.import_export.two_people import is_unclear_who_is_who, match_titles_and_people, topic_of
from members.models import Member
from members.people.access import revoke_unanswered_invitations
from members.people.contact_persons import invitations_to_former_contacts
from members.vocabulary.english import untranslated_tags

QUOTED_LENGTH_MAX = 60
CHOOSE = "The file would change existing members. Pass --replace to change them, or --keep to add only the new ones."


class Command(BaseCommand):
    help = "Adds or updates members by company code (else by name) from a workbook or a CSV file; all or nothing."

    def add_arguments(self, parser: ArgumentParser) -> None:
        columns = f"needs the column “name”; the columns are: {', '.join(COLUMNS)}. Usual Lithuanian titles work too."
        parser.add_argument("file", type=Path, help=columns)
        parser.add_argument("--dry-run", action="store_true", help="show what would change, and change nothing")
        choice = parser.add_mutually_exclusive_group()
        choice.add_argument(
            "--replace", action="store_true", help="change existing members, and add removed records again"
        )
        choice.add_argument("--keep", action="store_true", help="leave existing members as they are")

    def handle(self, *args: Any, file: Path, dry_run: bool, replace: bool, keep: bool, **options: Any) -> None:
        """Add or update members from the file and print the changes. With `dry_run`, only print them.

        If any row has an error, import nothing, list the errors by line and column, and raise CommandError.
        """
        with translation.override("en"), transaction.atomic():
            try:
                table = read_table(file.read_bytes(), by_line=True)
            except OSError as error:
                raise CommandError(f"{file}: {error.strerror}.") from error
            except ValidationError as error:
                raise CommandError(f"{file}: {' '.join(error.messages)}") from error
            columns = match_titles_to_fields(table.titles)
            if None in columns or not set(table.titles) <= set(COLUMNS):
                columns = match_titles_and_people(table.titles, table.rows)
            self.check_header(file, table, columns)
            if not dry_run:
                lock_table(Member)
            ticks = [ALL_COLUMNS] if replace else []
            importer = Importer(table.titles, columns, table.rows, table.failed_cells, ticks=ticks, add_removed=replace)
            if replace:
                self.report_doubtful_changes(importer)
            if keep or replace:
                importer.drop_unticked_changes()
            self.report_problems(importer)
            if importer.errors:
                raise CommandError(f"Nothing was imported: {len(importer.errors)} error(s) in {file}.")
            for effect in importer.effects:
                self.stdout.write(_describe_member_change(effect))
            if not replace and any(effect.needs_tick for effect in importer.effects):
                if not dry_run:
                    raise CommandError(f"Nothing was imported. {CHOOSE}")
                self.stderr.write(CHOOSE)
            if not dry_run:
                for consequence in importer.save_members():
                    self.stderr.write(consequence)
                revoke_unanswered_invitations(invitations_to_former_contacts(importer.old_contact_emails))
            self.report_untranslated_tags()
        added, updated = len(importer.added_members), len(importer.updated_members)
        counts = f"{added} added, {updated} updated, {importer.unchanged} unchanged"
        if dry_run:
            self.stdout.write(f"Dry run, nothing was changed: {counts}.")
        else:
            self.stdout.write(f"{counts}.")

    def check_header(self, file: Path, table: MemberTable, columns: list[str | None]) -> None:
        """Raise CommandError if the file has no name column, or has values in a column without a title.

        Otherwise warn on stderr about columns and tables that are not imported, and about a guessed encoding.
        """
        if "name" not in columns:
            raise CommandError(f"{file}: the header with the column “name” is missing.")
        for index, title in enumerate(table.titles):
            if title:
                continue
            # A value without a title often comes from an unquoted comma, which shifts the rest of its row.
            for line, cells in table.rows:
                if cells[index]:
                    raise CommandError(
                        f"{file}, line {line}, column {index + 1}: the column has no name in the header."
                    )
        left_out = [title for title, column in zip(table.titles, columns, strict=True) if column is None]
        is_unclear = is_unclear_who_is_who(table.titles, table.rows)
        if doubtful := [title for title in left_out if is_unclear and topic_of(title) in PRIVATE_COLUMNS]:
            self.stderr.write(f"Columns left out, as they may not be the contact person's: {'; '.join(doubtful)}")
        if unknown := [title for title in left_out if title not in doubtful]:
            self.stderr.write(f"Columns left out, as they are unknown or repeated: {', '.join(unknown)}")
        if table.unread:
            self.stderr.write(f"Not read: {', '.join(table.unread)}")
        if table.encoding:
            self.stderr.write(f"The file is not in UTF-8; it was read as {table.encoding}.")

    def report_doubtful_changes(self, importer: Importer) -> None:
        for effect in importer.effects:
            if columns := ", ".join(importer.unticked_columns(effect)):
                reason = "left out, as it was emptied or replaced in the portal"
                self.stderr.write(f"{effect.member}: {reason}: {columns}. To change it, use the desk.")

    def report_problems(self, importer: Importer) -> None:
        """Print the ignored rows and suspensions, the leavers, the skipped cells and the errors to stderr."""
        for line, text in importer.left_out:
            self.stderr.write(f"line {line}: left out, as it does not look like a member: {_quote_and_truncate(text)}")
        for line, name, reason in importer.gone:
            quoted = f"{_quote_and_truncate(name)} ({_quote_and_truncate(reason)})"
            self.stderr.write(f"line {line}: left out, as it seems to be suspended or gone: {quoted}")
        for listed_name, name in importer.renamed:
            self.stderr.write(f"{listed_name}: known by a former name or code, and now called {name}.")
        for member in importer.members_to_suspend:
            self.stderr.write(f"{member}: suspended in the file, but active in the portal. Suspend it at the desk.")
        for name in sorted(set(importer.leavers.values())):
            self.stderr.write(f"{name}: a former representative’s details are left out.")
        for line, column in importer.skipped_cells:
            self.stderr.write(f"line {line}, column {column}: a formula error was skipped; a stored value stays.")
        refused_lines = {line for line, _column, _reason, _name in importer.errors}
        for value in importer.unreadable:
            if value.line not in refused_lines:
                self.stderr.write(f"line {value.line}, column {value.column}: {value.reason} The cell was skipped.")
        for line, column, reason, _name in importer.errors:
            self.stderr.write(f"line {line}, column {column}: {reason}")

    def report_untranslated_tags(self) -> None:
        count = untranslated_tags().count()
        if count:
            url = settings.SITE_URL + reverse("admin:members_member_translate")
            self.stdout.write(f"Offers and needs without an English name: {count}. To give them names: {url}")


def _describe_member_change(effect: RowEffect) -> str:
    """Return one line of output: "+ name" for a new member, or "~ name" and the changes for an updated one."""
    if effect.is_new:
        return f"+ {effect.member.name}"
    changes = [
        f"{column} {_quote_and_truncate(old)} → {_quote_and_truncate(new)}"
        for column, (old, new) in effect.changes.items()
    ]
    return f"~ {effect.member.name}: {', '.join(changes)}"


def _quote_and_truncate(value: object) -> str:
    if value is None:
        text = ""
    elif isinstance(value, list):
        text = "|".join(str(item) for item in value)
    else:
        text = str(value)
    text = " ".join(text.split())
    return f"“{shorten(text, QUOTED_LENGTH_MAX)}”"
