"""How a command reports the errors of a TOML file."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from django.core.management.base import BaseCommand, CommandError
from django.utils import translation

from cluster_portal.identity.cluster_file import FileRefused


@contextmanager
def print_faults_and_exit(command: BaseCommand, file: Path) -> Iterator[None]:
    """If the block refuses the file, print each error in English and end the command with status 1."""
    with translation.override("en"):
        try:
            yield
        except FileRefused as refusal:
            for fault in refusal.faults:
                command.stderr.write(str(fault))
            raise CommandError(f"Nothing was saved: {len(refusal.faults)} fault(s) in {file}.") from refusal
