"""Moves the uploaded files between the local disk and a bucket."""

import re
import sys
from argparse import ArgumentParser
from pathlib import Path
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.core.files.storage import storages
from django.core.management import CommandError

from cluster_portal.base import environment
from cluster_portal.base.uploads.storages import storage_settings
from cluster_portal.operations.backup.files import PRIVATE, PUBLIC, Uploads, referenced_file_paths, upload_storages
from cluster_portal.operations.command import ServerCommand

SAME_PLACE = "That is where the portal keeps its files now: name the other place."


class Command(ServerCommand):
    help = (
        "Moves the uploaded files between this machine's disk and a bucket, in two steps: copy them --to the new place;"
        " set STORAGE_URL to it and restart the portal; then fetch what was uploaded meanwhile --from the old place,"
        " which is emptied. Each step can be repeated, and goes on where it was interrupted. The STORAGE_URL of a"
        " bucket is asked for: everybody on this machine can read a command line, and it has a secret in it."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        place = parser.add_mutually_exclusive_group(required=True)
        places = ("disk", "bucket")
        place.add_argument("--to", choices=places, help="where the files are to be")
        place.add_argument("--from", choices=places, dest="old", help="where they were")

    def handle(self, *args: Any, to: str | None, old: str | None, **options: Any) -> None:
        """Copy the uploaded files between the configured storage and another one, "disk" or "bucket".

        With `to`, copy them to that other storage. With `old` (--from), copy them from it and then delete all its
        files. Raise CommandError, and delete nothing, if a file is in neither storage.
        """
        # An empty STORAGE_URL means the local disk.
        url = ""
        if "bucket" in (to, old):
            url = prompt_for_bucket_url("STORAGE_URL of the bucket: ")
        if url == settings.STORAGE_URL:
            raise CommandError(SAME_PLACE)
        current = upload_storages()
        other = upload_storages_at(url)
        if to:
            source = current
            target = other
        else:
            source = other
            target = current
        names = referenced_file_paths()
        lost = []
        for name in sorted(names):
            if not copy_file(name, source, target):
                lost.append(name)
        if lost:
            raise CommandError(f"{len(lost)} files are in neither place, the first is {lost[0]}; nothing was deleted.")
        self.stdout.write(f"All {len(names)} files are there.")
        if to:
            present = "bucket" if settings.STORAGE_URL else "disk"
            self.stdout.write(
                f"Now set STORAGE_URL to that place, and run: portal reload; portal move-files --from {present}"
            )
            return
        if is_same_place(source, target):
            raise CommandError(SAME_PLACE)
        for name in list(source.all()):
            source.delete(name)
        self.stdout.write("The old place is empty.")


def prompt_for_bucket_url(question: str) -> str:
    """Read a bucket's STORAGE_URL from standard input. Raise CommandError if it is malformed."""
    print(question, end="", flush=True)
    url = sys.stdin.readline().strip()
    pattern, expected_format = environment.WANTED["STORAGE_URL"]
    # Python's URL parser would refuse these characters with an error that quotes the secret.
    if not re.fullmatch(pattern, url) or not url.isascii() or re.search(r"[\[\]].*@", url):
        raise CommandError(f"It must be {expected_format}.")
    return url


def copy_file(name: str, source: Uploads, target: Uploads) -> bool:
    """Copy an uploaded file from `source` to `target` if `source` has it. Return whether `target` then has it.

    A file that was uploaded after STORAGE_URL changed exists only in the target, which is fine.
    """
    content = source.read(name)
    if content is None:
        return target.exists(name)
    target.put(name, content)
    return True


def is_same_place(source: Uploads, target: Uploads) -> bool:
    """Find out with a test file, because one bucket can have several URLs, such as with an old key and a new one."""
    path = f"{PRIVATE}/{uuid4().hex}"
    target.put(path, b"test")
    is_same = source.exists(path)
    target.delete(path)
    return is_same


def upload_storages_at(url: str) -> Uploads:
    """Return an object for accessing the uploaded files in the bucket at `url`, or on disk if `url` is empty."""
    return Uploads(
        {
            folder: storages.create_storage(storage_settings(url, Path(settings.DATA_DIR, folder)))
            for folder in (PUBLIC, PRIVATE)
        }
    )
