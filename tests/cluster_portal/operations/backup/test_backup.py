"""Tests of what a backup contains, which archives are rejected and what a restored portal contains."""

import json
import os
import re
import resource
import shutil
import sys
import tarfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import datetime, timedelta
from io import BytesIO
from pathlib import Path
from tempfile import TemporaryFile
from unittest.mock import Mock, call

import psycopg2
import pytest
import yaml
from allauth.mfa.totp.internal.auth import TOTP, generate_totp_secret
from django.core.files.base import ContentFile
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from cluster_portal.base.database import connect_as_table_owner, override_connection_settings
from cluster_portal.local_services.processes import Child, stop, wait_until
from cluster_portal.operations.backup import archive, files, making
from cluster_portal.operations.checks import history
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.models import Backup
from members.models import Member
from tests.support import factories
from tests.support.processes import database_url
from tests.support.restorable_portal import Portal, on_server, state


def test_a_restored_portal_has_all_that_was_backed_up(portal):
    """An owner who is not a superuser restores the rows, files, history guards and the runtime role's privileges."""
    assert state() == portal.state
    assert [check().state for check in (history.roles, history.guards, history.record)] == [State.OK] * 3
    assert portal.archive.stat().st_mode & 0o777 == 0o600
    assert factories.member("Po atkūrimo").number  # The sequences were restored too.


def test_the_backup_service_of_the_containers_makes_an_archive_that_restores(portal, settings, tmp_path):
    services = yaml.safe_load((settings.BASE_DIR / "deploy/compose.yaml").read_text())["services"]
    # Compose reads two dollar signs as one.
    command = [word.replace("$$", "$") for word in services["backup"]["command"]]
    variables = {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "DATABASE_URL": database_url(),
        "DATABASE_OWNER_URL": settings.DATABASE_OWNER_URL,
        "DATA_DIR": str(portal.folder),
        "BACKUP_DIR": str(tmp_path / "volume"),
    }
    before = state()
    service = Child("backup", command, tmp_path, env=os.environ | variables)
    try:
        wait_until(lambda: "read back and whole" in service.log.read_text(), [service], 120, "the backup")
    finally:
        stop([service], 1)
    factories.member("Po naktinės kopijos")
    [made] = (tmp_path / "volume").iterdir()
    call_command("restore", made, "--replace", "--stood-still")
    assert state() == before


def test_a_restore_without_the_old_keys_says_who_is_locked_out_and_what_to_do(portal, settings, capsys):
    person = factories.person("su.programele@example.org")
    TOTP.activate(person, generate_totp_secret())
    made = portal.back_up()
    settings.ENCRYPTION_KEYS = ["a new one"]
    call_command("restore", made, "--replace", "--stood-still")
    assert re.search(f"{person.email} do not work.+add the old server’s ENCRYPTION_KEYS", capsys.readouterr().out)


def test_a_backup_from_after_a_rollback_is_fit_for_the_version_that_made_it(portal):
    """After a rollback, the database still records a migration of the newer version."""
    with connect_as_table_owner():
        MigrationRecorder(connection).record_applied("news", "9999_newer")
    with archive.open_archive_for_reading(portal.back_up()) as opened:
        migrations = archive.verify_archive(opened).migrations
    assert "news.0001_initial" in migrations
    assert "news.9999_newer" not in migrations
    with connect_as_table_owner():
        MigrationRecorder(connection).record_unapplied("news", "9999_newer")


def refusal(portal: Portal, path: Path, *arguments: str) -> str:
    """Return the error with which `restore` rejects the archive, after checking that nothing changed."""
    before = state()
    databases = portal.databases()
    with pytest.raises(CommandError) as refused:
        call_command("restore", path, *arguments)
    assert (state(), portal.databases()) == (before, databases)
    return str(refused.value)


def test_a_cut_archive_is_refused(portal, tmp_path):
    whole = portal.archive.read_bytes()
    cut = tmp_path / "cut.tar"
    for tenth in range(10):
        cut.write_bytes(whole[: len(whole) * tenth // 10])
        with (
            archive.open_archive_for_reading(cut) as opened,
            pytest.raises(CommandError, match="cut short or was changed"),
        ):
            archive.verify_archive(opened)
    assert "cut short or was changed, at database.dump" in refusal(portal, cut, "--replace")


def test_a_changed_archive_is_refused_by_the_name_of_the_part(portal, tmp_path):
    whole = portal.archive.read_bytes()
    changed = tmp_path / "changed.tar"
    with tarfile.open(portal.archive) as tar:
        parts = {part.name: part.offset_data + part.size // 2 for part in tar}
    assert len(parts) == 6  # Four of the parts are a logo, an attachment, a scan and a question's file.
    for name, offset in parts.items():
        changed.write_bytes(whole[:offset] + bytes([whole[offset] ^ 1]) + whole[offset + 1 :])
        with (
            archive.open_archive_for_reading(changed) as opened,
            pytest.raises(CommandError, match=f"was changed, at {name}:"),
        ):
            archive.verify_archive(opened)


def saying(path: Path, copy: Path, **words) -> Path:
    """Copy the archive to `copy`, overriding the manifest entries given in `words`."""
    with (
        archive.open_archive_for_reading(path) as opened,
        copy.open("wb") as target,
        archive.open_archive_for_writing(target) as written,
    ):
        for part, content in archive.iter_archive_files(opened):
            if part.name == archive.MANIFEST:
                said = json.loads(content.read())
                del said["parts"]
                written.write_manifest(**said | words)
            else:
                written.add(part.name, BytesIO(content.read()))
    return copy


def test_what_does_not_fit_is_refused_in_one_sentence(portal, tmp_path):
    newer = saying(portal.archive, tmp_path / "a.tar", version="9.0", migrations=["members.9999_later"])
    assert "newer version, 9.0" in refusal(portal, newer, "--replace")
    assert "of PostgreSQL 99" in refusal(portal, saying(portal.archive, tmp_path / "b.tar", postgres=99), "--replace")
    fewer = saying(portal.archive, tmp_path / "c.tar", rows={"members_member": 1})
    assert "Not as many rows" in refusal(portal, fewer, "--replace")
    other = saying(portal.archive, tmp_path / "d.tar", cluster="Kitas klasteris")
    assert "of another cluster, “Kitas klasteris”" in refusal(portal, other)
    assert "add --replace" in refusal(portal, portal.archive)
    assert "No such file" in refusal(portal, tmp_path / "none.tar")


@pytest.mark.parametrize(
    ("revoking", "granting"),
    [
        ('ALTER ROLE "{}" NOCREATEDB', 'ALTER ROLE "{}" CREATEDB'),
        ('REVOKE pg_signal_backend FROM "{}"', 'GRANT pg_signal_backend TO "{}"'),
    ],
)
def test_who_lacks_a_right_to_restore_is_told_the_statement_that_gives_it(portal, revoking, granting):
    owner = f"{portal.database}_owner"
    on_server(revoking.format(owner))
    try:
        with closing(psycopg2.connect(database_url())):  # This stands in for a web server's connection.
            assert granting.format(owner) in refusal(portal, portal.archive, "--replace")
    finally:
        on_server(granting.format(owner))


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")
def test_a_backup_that_root_has_fetched_says_how_its_owner_gets_it(tmp_path, monkeypatch):
    """On a new machine the backup is in root's home directory, which the database owner cannot read."""
    (tmp_path / "a.tar").touch(0o600)
    monkeypatch.setenv("USER", "portal-owner")
    os.seteuid(65534)
    try:
        with pytest.raises(CommandError, match=f"install --owner=portal-owner --mode=600 {tmp_path}/a.tar /"):
            call_command("restore", tmp_path / "a.tar")
    finally:
        os.seteuid(0)


def test_people_may_change_files_during_a_backup(portal, monkeypatch):
    """New uploads are included, and only files that are really lost are reported as missing."""
    gone, stays, lost = (factories.member(name) for name in ("Išeina", "Lieka", "Dingsta"))
    for member in (gone, stays, lost):
        member.logo.save(f"{member.slug}.png", ContentFile(member.slug.encode()))
    files.upload_storages().delete(f"media/{lost.logo.name}")
    read = files.Uploads.read
    database = connection.settings_dict["NAME"]

    def change() -> None:
        """Change the files on another connection while the backup reads its first file."""
        monkeypatch.setattr(files.Uploads, "read", read)
        with override_connection_settings(NAME=database):
            Member.objects.get(pk=gone.pk).logo.delete()
            Member.objects.get(pk=stays.pk).logo.save("new.png", ContentFile(b"new"))

    def read_first(uploads, path):
        with ThreadPoolExecutor(1) as other:
            other.submit(change).result()
        return read(uploads, path)

    monkeypatch.setattr(files.Uploads, "read", read_first)
    backup, missing = making.make_backup_and_prune(portal.folder / "backups")
    with archive.open_archive_for_reading(Path(backup.path)) as opened:
        there = archive.verify_archive(opened).parts.keys()
    assert missing == {f"media/{lost.logo.name}"}
    assert files.referenced_file_paths() - there == missing
    assert "media/logos/new.png" in there
    lost.delete()


@pytest.mark.parametrize("plant", [os.mkfifo, lambda path: path.symlink_to("/etc/passwd")])
def test_what_was_planted_among_the_files_is_neither_waited_for_nor_followed(portal, plant):
    """An intruder in the web server could plant such a file, and the backup runs as a user who can read more."""
    member = factories.member("Su vamzdžiu")
    member.logo.save("planted.png", ContentFile(b"logo"))
    planted = Path(member.logo.path)
    planted.unlink()
    plant(planted)
    with pytest.raises(CommandError, match=f"{planted} is .*no upload"):
        portal.back_up()
    planted.unlink()
    folder = planted.parent
    elsewhere = portal.folder / "elsewhere"
    folder.rename(elsewhere)
    folder.symlink_to(elsewhere)
    before = sorted(elsewhere.iterdir())
    with pytest.raises(CommandError, match="no upload"):
        call_command("restore", portal.archive, "--replace")
    assert sorted(elsewhere.iterdir()) == before
    folder.unlink()
    elsewhere.rename(folder)
    member.delete()


def test_a_full_disk_leaves_nothing_behind(portal):
    member = factories.member("Su dideliu ženklu")
    # The logo exceeds the size limit, but the dump does not.
    member.logo.save("large.png", ContentFile(b"logo" * 5000))
    before = sorted(portal.folder.glob("backups/*"))
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (10_000, hard))
    try:
        with pytest.raises(CommandError, match="File too large"):
            portal.back_up()
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))
    assert sorted(portal.folder.glob("backups/*")) == before
    portal.back_up()
    assert Backup.objects.latest().size > 100_000
    member.delete()


def test_a_backup_deletes_what_a_restore_has_replaced_a_month_ago(portal):
    before = portal.databases()
    assert any("_replaced_" in name for name in before)
    on_server(f'CREATE DATABASE "{portal.database}_replaced_20200101_000000" OWNER "{portal.database}_owner"')
    portal.back_up()
    assert portal.databases() == before


@pytest.mark.skipif(not shutil.which("age"), reason="the program age is not installed")
def test_an_encrypted_backup_opens_with_its_key_alone(portal, settings, tmp_path, monkeypatch):
    with making.running_subprocess(["age-keygen", "--output", str(tmp_path / "key")]):
        pass
    settings.BACKUP_AGE_RECIPIENT = (tmp_path / "key").read_text().split("public key: ")[1].split()[0]
    beside = Mock(side_effect=TemporaryFile)
    monkeypatch.setattr(making, "TemporaryFile", beside)
    encrypted = portal.back_up()
    assert encrypted.name.endswith(".tar.age")
    assert call(dir=encrypted.parent) not in beside.mock_calls  # The backup folder may be on another machine.
    assert "--identity" in refusal(portal, encrypted, "--replace")
    with making.running_subprocess(["age-keygen", "--output", str(tmp_path / "other")]):
        pass
    assert "does not open" in refusal(portal, encrypted, "--replace", "--identity", str(tmp_path / "other"))
    with archive.open_archive_for_reading(encrypted, str(tmp_path / "key")) as opened:
        assert archive.verify_archive(opened).rows["members_member"] == Member.objects.count()


def test_seven_days_and_four_weeks_are_kept(tmp_path):
    now = timezone.make_aware(datetime(2027, 5, 30, 12))  # This is a Sunday.
    made = [now - timedelta(hours=6 * number) for number in range(200)]
    for moment in made:
        (tmp_path / f"{moment:{making.NAME}}").touch()
    (tmp_path / "portal-2027-04-20-120000.tar.kept").touch()  # Someone renamed this backup to keep it.
    for old in making.expired_backups(os.listdir(tmp_path), now):
        (tmp_path / old).unlink()
    kept = sorted((path.name[7:20] for path in tmp_path.iterdir()), reverse=True)
    assert kept == [
        "2027-05-30-12",
        "2027-05-30-06",
        "2027-05-30-00",
        "2027-05-29-18",
        "2027-05-29-12",
        *(f"2027-05-{day}-18" for day in (28, 27, 26, 25, 24, 23, 16)),
        "2027-05-09-18",
        "2027-04-20-12",
    ]


def test_a_backup_is_dated_by_its_data_however_long_the_files_take(portal, clock, monkeypatch):
    later = timezone.now() + timedelta(days=1)

    def read_slowly(uploads, path):
        clock.set_to(later)
        return b"file"

    monkeypatch.setattr(files.Uploads, "read", read_slowly)
    with archive.open_archive_for_reading(portal.back_up()) as opened:
        assert archive.verify_archive(opened).backup_time < later
