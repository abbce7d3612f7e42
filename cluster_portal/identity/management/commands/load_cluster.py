"""Sets a cluster up from a TOML file."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand

from cluster_portal.identity.cluster_file import load, read_file
from cluster_portal.identity.management.refusals import print_faults_and_exit


class Command(BaseCommand):
    help = (
        "Sets a cluster up from a TOML file: identity, founders, coordinator, areas, first posts. All of it or nothing;"
        " run again it makes what is new in the file and leaves all else as people made it."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path)

    def handle(self, *args: Any, file: Path, **options: Any) -> None:
        """Create the cluster's records from the TOML file, skipping the entries that were loaded before.

        If the file has errors, print them, save nothing and exit with status 1.
        """
        with print_faults_and_exit(self, file):
            counts = load(read_file(file), file.parent)
        summary = ", ".join(f"{count} in [{table}]" for table, count in counts.items() if count)
        if summary:
            self.stdout.write(f"Saved: {summary}.")
        else:
            self.stdout.write("The cluster has been set up already; nothing was changed. Change it at the desk.")
