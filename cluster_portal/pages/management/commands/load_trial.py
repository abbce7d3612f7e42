"""Sets an empty portal up from a trial's file."""

from argparse import ArgumentParser
from pathlib import Path

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.management import CommandError
from django.utils import translation

from cluster_portal.operations.command import ServerCommand, check_readable
from cluster_portal.pages.moving.file import BYTES_MAX, TrialFile, moving_uploads
from cluster_portal.pages.moving.loading import load, refuse_unless_empty
from members.models import User


class Command(ServerCommand):
    help = (
        f"Sets an empty portal up from the file of a trial’s page “Move to a server”, of up to {BYTES_MAX // 1024**2}"
        " MB. It saves all or nothing, and emails nobody."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path)

    def handle(self, *args: str, file: Path, **options: object) -> None:
        check_readable(file, settings.DATA_DIR)
        coordinator = User.objects.filter(is_superuser=True, is_active=True).order_by("pk").first()
        if coordinator is None:
            raise CommandError("The portal has no administrator yet. Run “create_coordinator ADDRESS” first.")
        with file.open("rb") as content, translation.override("en"):
            try:
                refuse_unless_empty()
                trial = TrialFile(content)
                self.stdout.write(f"Checking the pictures and documents: {len(moving_uploads(trial.records))} …")
                summary = load(trial, coordinator)
            except ValidationError as refusal:
                raise CommandError(" ".join(["Nothing was saved.", *refusal.messages])) from refusal
        self.stdout.write(f"The portal is open. {summary} Delete {file}: it has personal data.")
