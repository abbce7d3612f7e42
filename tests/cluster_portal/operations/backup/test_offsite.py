"""Tests of `portal offsite`, with a real S3 server and `age`."""

import json
import os
import shutil
import sys
from datetime import timedelta
from io import StringIO

import pytest
from allauth.mfa.totp.internal.auth import TOTP, generate_totp_secret
from django.core.management import CommandError, call_command
from django.utils import timezone

from cluster_portal.base.models import RestoredCopy
from cluster_portal.operations.backup import archive, making, offsite
from cluster_portal.operations.backup.offsite import make_age_key
from cluster_portal.operations.management.commands import offsite as command
from cluster_portal.operations.models import OffsiteCopy
from deploy.offsite import KEY_NAMES, KEYS_PIPE, SETTINGS_FILE
from tests.support import factories
from tests.support.processes import s3_bucket
from tests.support.restorable_portal import state

pytestmark = pytest.mark.skipif(
    sys.platform != "linux" or not shutil.which("age"), reason="copies need Linux and the program age"
)


class Server:
    """A live portal with an empty bucket, and its administrator, who pastes `age_key` when asked."""

    def __init__(self, url, settings, monkeypatch):
        self.url = url
        self.copies = offsite.Copies(url)
        self.settings = settings
        self.monkeypatch = monkeypatch
        self.age_key = offsite.make_age_key()
        monkeypatch.setattr(offsite, "make_age_key", lambda: self.age_key)
        self.use_keys("signing", "encrypting")

    def use_keys(self, secret_key, *encryption_keys):
        self.settings.SECRET_KEY = secret_key
        self.settings.ENCRYPTION_KEYS = list(encryption_keys)

    def run(self, *words, answers=()):
        self.monkeypatch.setattr("sys.stdin", StringIO("".join(f"{answer}\n" for answer in answers)))
        call_command("offsite", *words)

    def set_up(self):
        self.run("setup", answers=[self.url, self.age_key])

    def restore(self, *options, which="", newer=""):
        """Return the keys that root gets."""
        reading, writing = os.pipe()
        self.monkeypatch.setenv(KEYS_PIPE, str(writing))
        with open(reading) as pipe:
            with open(writing, "w"):
                self.run("restore", "--replace", *options, answers=[self.url, self.age_key, which, newer])
            return json.load(pipe)

    def objects(self):
        return {found.key for found in self.copies.bucket.objects.all()}


@pytest.fixture
def server(portal, settings, monkeypatch, tmp_path):
    assert command.SETTINGS_FILE == SETTINGS_FILE
    monkeypatch.setattr(command, "SETTINGS_FILE", tmp_path / "offsite")
    command.SETTINGS_FILE.touch()
    RestoredCopy.objects.all().delete()
    OffsiteCopy.objects.all().delete()
    with s3_bucket() as url:
        yield Server(url, settings, monkeypatch)


def test_the_bucket_and_the_key_bring_the_portal_back_on_a_new_server(server, capsys):
    TOTP.activate(factories.person("su.programele@example.org"), generate_totp_secret())
    server.run("setup", answers=[server.url, "mistyped", f" {server.age_key[:30]} {server.age_key[30:]} "])
    assert f"\n{server.age_key}\n" in capsys.readouterr().out
    saved = command.SETTINGS_FILE.read_text()
    assert server.age_key not in saved
    before = state()

    server.use_keys("after-a-leak", "encrypting")
    factories.member("Po kopijos")
    server.run("copy")
    copied = server.objects()
    server.copies.bucket.put_object(Key="portal-2999-01-01-000000.tar.age", Body=b"damaged")
    command.SETTINGS_FILE.write_text("")
    server.use_keys("new", "other")
    with pytest.raises(CommandError, match=r"another portal.+portal offsite restore"):
        server.set_up()
    assert len(server.objects() - copied) == 1

    keys = server.restore("--stood-still", which="3")
    assert keys == dict(zip(KEY_NAMES, ["after-a-leak", "new", "encrypting,other"], strict=True))
    assert state() == before
    assert "Warning" not in capsys.readouterr().out
    assert command.SETTINGS_FILE.read_text() == saved
    assert OffsiteCopy.objects.get().copied_at


def test_a_drill_on_the_same_portal_keeps_its_rotated_keys_and_never_writes_to_the_bucket(server):
    server.set_up()
    saved = command.SETTINGS_FILE.read_text()
    command.SETTINGS_FILE.write_text("")
    copied = server.objects()
    server.use_keys("rotated", "newer", "encrypting")
    with pytest.raises(CommandError, match="No copy has that number"):
        server.restore(which="2")
    with pytest.raises(CommandError, match="neither"):
        server.restore()
    keys = server.restore("--drill", which="1", newer="server")
    assert keys == dict(zip(KEY_NAMES, ["rotated", "", "newer,encrypting"], strict=True))
    assert command.SETTINGS_FILE.read_text() == ""
    with pytest.raises(CommandError, match="makes no copies"):
        server.set_up()
    command.SETTINGS_FILE.write_text(saved)
    with pytest.raises(CommandError, match="makes no copies"):
        server.run("copy")
    assert server.objects() == copied


def test_a_restore_leaves_the_servers_bucket_and_its_record_of_copies(server):
    server.set_up()
    command.SETTINGS_FILE.write_text("another bucket")
    OffsiteCopy.objects.update(failure="It is full.")
    server.use_keys("outdated", "encrypting")
    assert server.restore(newer="copy") == dict(zip(KEY_NAMES, ["signing", "", "encrypting"], strict=True))
    assert command.SETTINGS_FILE.read_text() == "another bucket"
    assert OffsiteCopy.objects.get().failure == "It is full."


def test_only_a_copy_has_the_keys_and_it_opens_by_hand(server, portal, settings, tmp_path):
    settings.BACKUP_AGE_RECIPIENT = offsite.derive_recipient(server.age_key)
    server.set_up()
    [name] = server.objects()
    server.copies.bucket.download_file(name, tmp_path / name)
    (tmp_path / "key").write_text(server.age_key)
    with archive.open_archive_for_reading(tmp_path / name, str(tmp_path / "key")) as opened:
        assert archive.KEYS in archive.verify_archive(opened).parts
    with archive.open_archive_for_reading(portal.back_up(), str(tmp_path / "key")) as opened:
        assert archive.KEYS not in archive.verify_archive(opened).parts


def test_a_failed_set_up_changes_nothing(server, settings, monkeypatch):
    command.SETTINGS_FILE.write_text("earlier")
    for answers, refusal in (
        (["s3://key:[secret]@127.0.0.1/portal"], "It must be s3:"),
        ([server.url], "No answer"),
        ([server.url, make_age_key()], "No answer"),
        ([server.url.replace("/portal", "/gone")], "Check that it exists"),
    ):
        with pytest.raises(CommandError, match=refusal):
            server.run("setup", answers=answers)

    def interrupt(*arguments):
        raise KeyboardInterrupt

    monkeypatch.setattr(offsite.Copies, "fetch_keys", interrupt)
    with pytest.raises(SystemExit):
        server.set_up()
    settings.STORAGE_URL = server.url.replace("key:", "other:")
    with pytest.raises(CommandError, match="bucket of STORAGE_URL"):
        server.set_up()
    assert server.objects() == set()
    assert command.SETTINGS_FILE.read_text() == "earlier"
    assert not OffsiteCopy.objects.exists()


def test_new_credentials_need_the_key_of_the_copies(server):
    server.set_up()
    server.url = server.url.replace(":secret@", ":renewed@")
    with pytest.raises(CommandError, match="mistyped"):
        server.run("setup", answers=[server.url, server.age_key[:-1]])
    with pytest.raises(CommandError, match="does not open"):
        server.run("setup", answers=[server.url, make_age_key()])
    server.set_up()
    assert json.loads(command.SETTINGS_FILE.read_text())["url"] == server.url
    assert len(server.objects()) == 2


def test_old_copies_go_only_after_a_new_one_has_arrived(server):
    def name(days):
        return f"{timezone.localtime() - timedelta(days=days):{making.NAME}}.age"

    old = name(41)
    twice = name(20)[:18]
    kept = {name(39), f"{twice}230000.tar.age", f"{old}.kept", old.removesuffix(".age"), f"other/{old}"}
    expired = {old, f"{twice}010000.tar.age"}
    for key in kept | expired:
        server.copies.bucket.put_object(Key=key, Body=b"")
    recipient = offsite.derive_recipient(server.age_key)
    command.SETTINGS_FILE.write_text(json.dumps({"url": server.url, "recipient": "age1wrong"}))
    with pytest.raises(CommandError):
        server.run("copy")
    assert server.objects() == kept | expired
    command.SETTINGS_FILE.write_text(json.dumps({"url": server.url, "recipient": recipient}))
    server.run("copy")
    [new] = server.objects() - kept
    assert new not in expired
    assert kept < server.objects()
    assert OffsiteCopy.objects.get().failure == ""


def test_a_failure_is_recorded_and_another_program_hides_it_only_once_the_bucket_is_given_up(server):
    command.SETTINGS_FILE.write_text(json.dumps({"url": server.url.replace("/portal", "/gone"), "recipient": ""}))
    with pytest.raises(CommandError, match="NoSuchBucket"):
        server.run("copy")
    server.run("done")
    assert "NoSuchBucket" in OffsiteCopy.objects.get().failure
    assert "secret" not in OffsiteCopy.objects.get().failure
    command.SETTINGS_FILE.unlink()
    with pytest.raises(CommandError, match="No bucket is set up"):
        server.run("copy")
    server.run("done")
    assert OffsiteCopy.objects.get().failure == ""
    assert OffsiteCopy.objects.get().copied_at
