"""Tests that stored files change only when their database rows do."""

import logging
from pathlib import Path

import pytest
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage, storages
from django.db import IntegrityError, OperationalError, connection, transaction

from applications.models import Attachment
from cluster_portal.base.required import require_not_none
from members.models import Member
from members.privacy.erasure import anonymise
from tests.support import factories

pytestmark = pytest.mark.django_db(transaction=True)


def logos() -> list[str]:
    folder = Path(default_storage.path("logos"))
    return sorted(file.name for file in folder.iterdir()) if folder.exists() else []


@pytest.fixture
def member():
    member = factories.member("Alfa")
    member.logo.save("first.png", ContentFile(b"1"))
    return member


def test_a_replaced_file_goes_with_the_commit(member):
    with transaction.atomic():
        member.logo.save("second.png", ContentFile(b"2"))
        assert logos() == ["first.png", "second.png"]
    assert logos() == ["second.png"]
    member.logo = ""
    member.save()
    assert logos() == []


def test_a_replaced_file_stays_after_a_rollback(member):
    with transaction.atomic():
        member.logo.save("second.png", ContentFile(b"2"))
        transaction.set_rollback(True)
    assert Member.objects.get().logo.name == "logos/first.png"
    assert "first.png" in logos()


def test_a_new_file_stays_if_the_reply_to_its_commit_is_lost(member, monkeypatch):
    def commit_without_reply():
        connection.connection.commit()
        raise OperationalError("server closed the connection unexpectedly")

    with monkeypatch.context() as patch:
        patch.setattr(connection, "commit", commit_without_reply)
        with pytest.raises(OperationalError), transaction.atomic():
            member.logo.save("second.png", ContentFile(b"2"))
    assert Member.objects.get().logo.name == "logos/second.png"
    assert "second.png" in logos()


def test_a_replaced_file_stays_if_the_database_refuses_a_row_outside_a_transaction(member):
    member.slug = factories.member("Beta").slug
    member.logo = ""
    with pytest.raises(IntegrityError):
        member.save()
    assert logos() == ["first.png"]


def test_saving_something_else_moves_no_file(member):
    member = Member.objects.get()
    member.name = "Beta"
    member.save()
    member.save(update_fields=["name"])
    assert logos() == ["first.png"]


def test_a_form_that_is_not_saved_changes_no_file(client, coordinator, member):
    """The desk's form builds its instance even if one of its fields is invalid."""
    client.force_login(coordinator)
    page = f"/admin/members/member/{member.pk}/change/"
    form = client.get(page).context["adminform"].form
    data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
    answer = client.post(page, {**data, "founded": "99", "logo-clear": "on"})
    assert list(answer.context["adminform"].form.errors) == ["founded"]
    assert (Member.objects.get().logo.name, logos()) == ("logos/first.png", ["first.png"])
    assert client.post(page, {**data, "logo-clear": "on"}).status_code == 302
    assert (Member.objects.get().logo.name, logos()) == ("", [])


def test_attachments_go_with_their_rows_at_erasure_too(applicant):
    draft = factories.application(applicant)
    attachment = Attachment(application=draft, name="a.pdf", content_type="application/pdf", size=1)
    attachment.file.save("a.pdf", ContentFile(b"1"))
    storage = attachment.file.storage
    name = require_not_none(attachment.file.name)
    with transaction.atomic():
        anonymise(applicant)
        transaction.set_rollback(True)
    assert storage.exists(name)
    anonymise(applicant)
    assert not storage.exists(name)


def test_a_storage_that_is_away_fails_no_change_that_is_committed(member, monkeypatch, caplog):
    def away(_storage, _name):
        raise OSError("away")

    monkeypatch.setattr(type(storages["default"]), "delete", away)
    with caplog.at_level(logging.ERROR):
        member.logo = ""
        member.save()
    assert "logos/first.png is named by no row" in caplog.text
    assert Member.objects.get().logo.name == ""
