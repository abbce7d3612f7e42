"""Keeps encrypted copies of the portal in a bucket, and restores them."""

import json
import os
import sys
from pathlib import Path
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError
from django.conf import settings
from django.core.management import CommandError, CommandParser, call_command
from django.utils import timezone

from cluster_portal.base.database import connect_as_table_owner
from cluster_portal.base.restored import restored_copy
from cluster_portal.operations.backup import offsite
from cluster_portal.operations.backup.making import time_in_name
from cluster_portal.operations.command import ServerCommand, describe_failure
from cluster_portal.operations.management.commands import move_files, restore
from cluster_portal.operations.models import OffsiteCopy

# `deploy/offsite.py` creates this file, which the web server cannot read, and opens the pipe that this variable names.
SETTINGS_FILE = Path("/etc/cluster-portal.offsite")
KEYS_PIPE = "PORTAL_KEYS_PIPE"
NEEDS_ROOT = "This works only on a server that the installer has set up, and as root: sudo portal offsite …"
PAUSED = "This is a restored portal that has not been resumed, so it makes no copies."


class Command(ServerCommand):
    help = "Keeps encrypted copies of the portal, with its secret keys, in an S3-compatible bucket."

    def add_arguments(self, parser: CommandParser) -> None:
        actions = parser.add_subparsers(dest="action", required=True)
        actions.add_parser("setup", help="choose the bucket, or change its credentials, and make a first copy")
        actions.add_parser("copy", help="make a copy now, as every night")
        restore.add_restore_options(actions.add_parser("restore", help="put a copy in the place of the portal"))
        actions.add_parser("done", help="record that another program has copied the backups off the server")

    def handle(self, *args: Any, action: str, **options: Any) -> None:
        try:
            with connect_as_table_owner():
                match action:
                    case "setup":
                        self.set_up()
                    case "copy":
                        self.copy()
                    case "restore":
                        self.restore(options["replace"], options["drill"], options["stood_still"])
                    case "done":
                        self.record_other_program()
        except KeyboardInterrupt:
            sys.exit(130)

    def set_up(self) -> None:
        if not os.access(SETTINGS_FILE, os.W_OK):
            raise CommandError(NEEDS_ROOT)
        if restored_copy():
            raise CommandError(PAUSED)
        url = _ask_for_bucket()
        copies = offsite.Copies(url)
        if copies.list_sizes():
            self.stdout.write("This bucket holds copies already. If their key is lost, use an empty bucket.")
            age_key = _ask_for_key()
            if not copies.fetch_newest_keys(age_key).are_of_this_portal():
                raise CommandError(
                    "These are the copies of another portal, so nothing was changed. To bring that portal to this"
                    " server, run “portal offsite restore --replace”. Otherwise use an empty bucket."
                )
        else:
            age_key = offsite.make_age_key()
            self.stdout.write("Only this key opens the copies, and the server does not keep it.")
            self.stdout.write("Save it with the URL where two people can find them. It replaces any unconfirmed key.")
            self.stdout.write(f"\n{age_key}\n")
            while _ask("\nPaste the key from where you saved it: ") != age_key:
                self.stdout.write("That is not the key above. Save it again.")
        recipient = offsite.derive_recipient(age_key)
        self.stdout.write("Making a copy, and fetching it back …")
        with copies.adding(recipient) as name:
            copies.fetch_keys(name, age_key)
            _save_settings(url, recipient)
        _record(copied_at=timezone.now(), failure="")
        self.stdout.write(f"{name} came back whole. From now on, a copy goes to the bucket every night.")

    def copy(self) -> None:
        if not _has_settings():
            raise CommandError("No bucket is set up, so no copy was made. “portal offsite setup” does that.")
        if restored_copy():
            raise CommandError(PAUSED)
        try:
            saved = json.loads(SETTINGS_FILE.read_text())
            copies = offsite.Copies(saved["url"])
            with copies.adding(saved["recipient"]) as name:
                self.stdout.write(f"{name} is in the bucket.")
            _record(copied_at=timezone.now(), failure="")
            copies.prune()
        except Exception as error:
            _record(failure=describe_failure(error))
            raise

    def restore(self, replace: bool, drill: bool, stood_still: bool) -> None:
        if KEYS_PIPE not in os.environ:
            raise CommandError(NEEDS_ROOT)
        url = _ask_for_bucket()
        copies = offsite.Copies(url)
        sizes = copies.list_sizes()
        if not sizes:
            raise CommandError("This bucket holds no copies.")
        age_key = _ask_for_key()
        name = self.ask_which(sizes)
        self.stdout.write(f"Fetching {name} …")
        keys = _combine_keys(copies.fetch_newest_keys(age_key))
        # The restore checks that they fit the authenticator apps.
        settings.ENCRYPTION_KEYS = keys.encrypting
        with copies.downloading(name, age_key) as (file, identity):
            call_command("restore", file, identity=identity, replace=replace, drill=drill, stood_still=stood_still)
        os.write(int(os.environ[KEYS_PIPE]), json.dumps(keys.as_variables()).encode())
        # A server that has a bucket keeps it, because this one may have been given up.
        if not drill and not _has_settings():
            _save_settings(url, offsite.derive_recipient(age_key))
            _record(copied_at=time_in_name(next(iter(sizes))), failure="")
            self.stdout.write("Once the portal has resumed, its nightly copies go to this bucket.")

    def ask_which(self, sizes: dict[str, int]) -> str:
        names = {str(number): name for number, name in enumerate(sizes, start=1)}
        for number, name in names.items():
            self.stdout.write(f"{number:>3}. {time_in_name(name):%Y-%m-%d %H:%M}  {sizes[name] / 1_000_000:.1f} MB")
        answer = _ask("Which copy? Type its number, or press Enter for the newest: ") or "1"
        if answer not in names:
            raise CommandError("No copy has that number, so nothing was changed.")
        return names[answer]

    def record_other_program(self) -> None:
        _record(copied_at=timezone.now())
        # The other program must not hide the failures of a bucket that is still in use.
        if not _has_settings():
            _record(failure="")
        self.stdout.write("The copy is on record.")


def _combine_keys(theirs: offsite.SecretKeys) -> offsite.SecretKeys:
    """Return the keys for the restored portal. This server's own stay valid for its replaced database and backups."""
    own = offsite.SecretKeys.of_this_portal()
    if not theirs.are_of_this_portal():
        return offsite.SecretKeys(theirs.signing + own.signing, theirs.encrypting + own.encrypting)
    signing = own.signing
    if theirs.signing[0] != own.signing[0]:
        # One of the two was rotated, and the earlier key may have leaked.
        answer = _ask("This server’s SECRET_KEY differs from the newest copy’s. Which is newer? Type server or copy: ")
        if answer not in ("server", "copy"):
            raise CommandError("That is neither, so nothing was changed.")
        if answer == "copy":
            signing = theirs.signing
    return offsite.SecretKeys(signing, own.encrypting + theirs.encrypting)


def _ask(question: str) -> str:
    """Return the answer without any spaces, which come along with pasted text."""
    try:
        return "".join(input(question).split())
    except EOFError:
        raise CommandError("No answer came, so nothing was changed.") from None


def _ask_for_key() -> str:
    age_key = _ask("The key of the copies: ")
    offsite.derive_recipient(age_key)
    return age_key


def _ask_for_bucket() -> str:
    url = move_files.prompt_for_bucket_url("The bucket’s URL (s3://KEY:SECRET@HOST/BUCKET): ")
    if settings.STORAGE_URL:
        uploads = move_files.upload_storages_at(settings.STORAGE_URL)
        if move_files.is_same_place(move_files.upload_storages_at(url), uploads):
            raise CommandError("That is the bucket of STORAGE_URL, which the web server can empty: use another one.")
    try:
        offsite.Copies(url).list_sizes()
    except (BotoCoreError, ClientError) as error:
        reason = describe_failure(error)
        raise CommandError(f"The bucket cannot be read: {reason}. Check that it exists, and check its URL.") from None
    return url


def _has_settings() -> bool:
    return SETTINGS_FILE.exists() and SETTINGS_FILE.stat().st_size > 0


def _save_settings(url: str, recipient: str) -> None:
    SETTINGS_FILE.write_text(json.dumps({"url": url, "recipient": recipient}))


def _record(**fields: object) -> None:
    OffsiteCopy.objects.update_or_create(pk=1, defaults=fields)
