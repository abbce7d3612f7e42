"""Adds or updates members from a file: all of it, or nothing."""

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
from members.files.importing import Importer
from members.files.reading import MemberTable, read_table
from members.files.titles import recognised
from members.models import Member, Tag


class Command(BaseCommand):
    help = "Adds or updates members by company code (else by name) from a workbook or a CSV file; all or nothing."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path)
        parser.add_argument("--dry-run", action="store_true", help="show what would change, and change nothing")

    def handle(self, *args: Any, file: Path, dry_run: bool, **options: Any) -> None:
        """Exit status 1 with every bad row named by line, column and reason; nothing is imported then."""
        with translation.override("en"), transaction.atomic():
            try:
                table = read_table(file.read_bytes(), by_line=True)
            except OSError as error:
                raise CommandError(f"{file}: {error.strerror}.") from error
            except ValidationError as error:
                raise CommandError(f"{file}: {' '.join(error.messages)}") from error
            columns = recognised(table.titles)
            self.tell_what_is_left_out(file, table, columns)
            if not dry_run:
                lock_table(Member)
            importer = Importer(table.titles, columns, table.rows, table.failed_cells)
            for line, text in importer.left_out:
                self.stderr.write(f"line {line}: left out, as it is not about a member: {in_words(text)}")
            for line, column in importer.skipped_cells:
                self.stderr.write(f"line {line}, column {column}: a formula error was skipped; a stored value stays.")
            for line, column, reason, _name in importer.errors:
                self.stderr.write(f"line {line}, column {column}: {reason}")
            if importer.errors:
                raise CommandError(f"Nothing was imported: {len(importer.errors)} error(s) in {file}.")
            for effect in importer.effects:
                changes = (f"{name} {in_words(old)} → {in_words(new)}" for name, (old, new) in effect.changes.items())
                self.stdout.write(
                    f"+ {effect.member.name}" if effect.is_new else f"~ {effect.member.name}: {', '.join(changes)}"
                )
            if not dry_run:
                importer.write()
            if nameless := Tag.objects.filter(name_en="").count():
                page = settings.SITE_URL + reverse("admin:members_tag_changelist") + "?name_en__isempty=1"
                self.stdout.write(f"Offers and needs without an English name: {nameless}. To give them names: {page}")
        counts = f"{len(importer.added)} added, {len(importer.updated)} updated, {importer.unchanged} unchanged"
        self.stdout.write(f"{'Dry run, nothing was changed: ' if dry_run else ''}{counts}.")

    def tell_what_is_left_out(self, file: Path, table: MemberTable, columns: list[str | None]) -> None:
        """Raises CommandError where names or a title are missing."""
        if "name" not in columns:
            raise CommandError(f"{file}: the header with the column “name” is missing.")
        for place, title in enumerate(table.titles):
            line = next((line for line, cells in table.rows if cells[place]), "")
            if not title and line:  # perhaps a comma in a text without quotation marks, which moves all that follows
                raise CommandError(f"{file}, line {line}, column {place + 1}: the column has no name in the header.")
        if left_out := [title for title, column in zip(table.titles, columns, strict=True) if column is None]:
            self.stderr.write(f"Columns left out, as they are unknown or repeated: {', '.join(left_out)}")
        if table.unread:
            self.stderr.write(f"Not read: {', '.join(table.unread)}")
        if table.encoding:
            self.stderr.write(f"The file is not in UTF-8; it was read as {table.encoding}.")


def in_words(value: Any) -> str:
    """A value for the report, on one line and not too long."""
    text = "|".join(map(str, value)) if isinstance(value, list) else str("" if value is None else value)
    text = " ".join(text.split())
    return f"“{text[:60]}…”" if len(text) > 60 else f"“{text}”"
