"""Tests of the commands that move files between the disk and a bucket and that erase an email address."""

import pytest
from django.core.management import CommandError, call_command

from applications.models import Attachment
from cluster_portal.desk.models import Note
from cluster_portal.mail.models import OutgoingMail, Subscription
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.operations.management.commands import move_files
from members.models import Member
from tests.support import factories
from tests.support.processes import s3_bucket

pytestmark = pytest.mark.django_db


def test_files_move_to_a_bucket_and_back(settings, tmp_path, monkeypatch, applicant):
    """Uploads continue during the move. Nothing is deleted until all is copied, and every step can be repeated."""
    settings.DATA_DIR = tmp_path
    # The model fields keep the storages that were configured when this process started.
    monkeypatch.setattr(move_files, "upload_storages", lambda: move_files.upload_storages_at(settings.STORAGE_URL))
    Attachment.objects.create(application=factories.application(applicant), file="b.pdf", name="b.pdf", size=1)
    member = factories.member(logo="logos/a.png")
    first = {"media/logos/a.png": b"a", "private/b.pdf": b"b"}
    with s3_bucket() as bucket:
        places = {"disk": "", "bucket": bucket}
        # The bucket URL is read from stdin, because every user of the machine can see command lines.
        monkeypatch.setattr("sys.stdin.readline", lambda: f"{bucket}\n", raising=False)
        disk = move_files.upload_storages_at("")
        in_bucket = move_files.upload_storages_at(bucket)
        for path, content in first.items():
            disk.put(path, content)
        for old, new, source, target in (
            ("disk", "bucket", disk, in_bucket),
            ("bucket", "disk", in_bucket, disk),
        ):
            for _time in range(2):
                call_command("move_files", "--to", new)
            assert {path: target.read(path) for path in target.all()} == first
            source.put("media/logos/later.png", b"later")
            target.put("private/b.pdf", b"a part of b")  # An interrupted run left this partial file.
            Member.objects.filter(pk=member.pk).update(logo="logos/later.png")

            settings.STORAGE_URL = places[new]
            call_command("move_files", "--from", old)
            assert list(source.all()) == []
            assert {path: target.read(path) for path in target.all()} == {**first, "media/logos/later.png": b"later"}
            call_command("move_files", "--from", old)
            target.delete("media/logos/later.png")
            Member.objects.filter(pk=member.pk).update(logo="logos/a.png")

        in_bucket.put("media/logos/a.png", b"a")
        disk.delete("private/b.pdf")
        with pytest.raises(CommandError, match="in neither place, the first is private/b"):
            call_command("move_files", "--from", "bucket")
        assert in_bucket.read("media/logos/a.png") == b"a"

        # Another URL of the portal's own bucket does not make it an old place.
        settings.STORAGE_URL = f"{bucket}&region=us-east-1"
        in_bucket.put("private/b.pdf", b"b")
        with pytest.raises(CommandError, match="where the portal keeps its files now"):
            call_command("move_files", "--from", "bucket")
        assert {path: in_bucket.read(path) for path in in_bucket.all()} == first


def test_an_address_without_an_account_is_forgotten(capsys):
    address = "Skaitytoja@example.org"
    Subscription.objects.choose(address, "news", True, "lt")
    queue_mails(
        key="test",
        recipients=[Recipient(address, "lt")],
        template="account/email/login_code",
        context={"code": "ABCDEF"},
    )
    call_command("forget", address.lower())
    assert (OutgoingMail.objects.get().to, Subscription.objects.count()) == ("forgotten@anonymised.invalid", 0)
    with pytest.raises(CommandError, match="erase the person at the desk"):
        call_command("forget", factories.person("narys@example.org").email.upper())


def test_the_notes_that_hold_a_forgotten_address_are_named_and_stay(capsys, coordinator):
    texts = {"Alfa": "Vadovė: O.na+x@example.org.", "Beta": "ilo.na+x@example.org, o.na+x@example.org.uk"}
    for name, text in texts.items():
        Note.objects.create(record=factories.member(name), text=text, author=coordinator)
    call_command("forget", "o.na+x@example.org")
    _done, line = capsys.readouterr().out.splitlines()
    assert "Alfa" in line
    assert line.endswith(f"/admin/desk/note/{Note.objects.get(text=texts['Alfa']).pk}/change/")
