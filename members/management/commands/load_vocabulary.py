"""Loads the vocabulary of what members make from a TOML file."""

from argparse import ArgumentParser
from pathlib import Path

from django.core.management.base import BaseCommand

from cluster_portal.identity.management.refusals import print_faults_and_exit
from members.vocabulary.loading import load_vocabulary
from members.vocabulary.reading import DEFAULT_FILE


class Command(BaseCommand):
    help = (
        "Loads a vocabulary of products and services in place of the present one; without a file, the default one."
        " All of it or nothing. Terms that somebody uses or has edited stay, and no member's wording changes."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path, nargs="?", default=DEFAULT_FILE)

    def handle(self, *args: object, file: Path, **options: object) -> None:
        """Load the file. If it has errors, print them, save nothing and exit with status 1."""
        with print_faults_and_exit(self, file):
            count = load_vocabulary(file)
        self.stdout.write(f"The portal has the vocabulary of {file}: {count} new term(s).")
