"""Loads the cluster file included with the code."""

from typing import Any

from django.core.management import call_command
from django.core.management.base import BaseCommand

from cluster_portal.identity.cluster_file import OWN_FILE


class Command(BaseCommand):
    help = "Loads this cluster: load_cluster with its own file; safe to run again."

    def handle(self, *args: Any, **options: Any) -> None:
        """Run `load_cluster` with the TOML file that is included with the code."""
        call_command("load_cluster", OWN_FILE, stdout=self.stdout, stderr=self.stderr)
