"""Tests of the files that an empty portal refuses, and of what it makes of their uploads."""

import json
import lzma
from base64 import b64encode
from contextlib import suppress
from io import BytesIO
from random import Random
from zipfile import ZIP_DEFLATED, ZipFile

import pytest
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext

from cluster_portal.base.database import reserve_primary_keys
from cluster_portal.identity.models import Identity
from cluster_portal.pages.moving import checking, file, loading
from cluster_portal.pages.moving.tables import MOVING
from members.models import Member
from news.models import Document, Picture
from tests.support import factories
from tests.support.paths import ROOT
from tests.support.uploads import PDF, jpeg, zipped

pytestmark = pytest.mark.usefixtures("bare", "tiny_default_vocabulary")
PHOTO = "news/0123456789abcdef-90x60.webp"
THEN = "2020-01-01 10:00:00+00:00"
TIMES = {"created_at": THEN, "updated_at": THEN}
ROWS = {
    "identity.identity": {"name_lt": "A", "name_genitive_lt": "A", "name_en": "A", "updated_at": THEN},
    "members.member": {"name": "Alfa", "slug": "alfa", "number": 1, "logo": "logo", **TIMES},
    "news.picture": {"file": PHOTO, "created_at": THEN},
    "news.post": {"slug": "a", "title_lt": "Žinia", **TIMES},
    "news.document": {
        "post": 1,
        "file": "../pdf",
        "name": "a.html",
        "content_type": "text/html",
        "size": 1,
        "uploaded_at": THEN,
    },
}
FALSE_LOGO = (
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1 1"><image width="1" height="1"'
    f' href="data:image/png;base64,{b64encode(b"no picture").decode()}"/></svg>'
)


def trial_file(changes=None, uploads=None, member_key=1, **about) -> bytes:
    changes = changes or {}
    rows = [
        {"model": model, "pk": 1, "fields": ROWS.get(model, {}) | changes.get(model, {})} for model in ROWS | changes
    ]
    rows[1]["pk"] = member_key
    picture = jpeg("navy").read() + b"<script>"
    parts = {
        "contents.json": json.dumps({"version": "1.6.0", "site_url": "http://127.0.0.1:8000", "rows": rows} | about),
        "logo": picture,
        PHOTO: picture,
        "../pdf": PDF,
    }
    content = BytesIO()
    with ZipFile(content, "w", ZIP_DEFLATED) as archive:
        for name, part in (parts | (uploads or {})).items():
            archive.writestr(name, part)
    return content.getvalue()


@pytest.fixture
def upload(client, superuser):
    client.force_login(superuser)
    return lambda content: client.post("/admin/move/in/", {"file": SimpleUploadedFile("a", content)}, follow=True).text


def start_of_backup() -> bytes:
    with lzma.open(ROOT / "tests/released/1.6.0.tar.xz") as backup:
        return backup.read(10_000)


REFUSED = {
    "empty": (b"", "sugadintas"),
    "cut short": (trial_file()[:-30], "sugadintas"),
    "another archive": (zipped({"a": "b"}), "sugadintas"),
    "backup": (start_of_backup(), "Tai atsarginė kopija"),
    "encrypted backup": (b"age-encryption.org/v1", "Tai atsarginė kopija"),
    "newer": (trial_file(version="10.0.0"), "naujesnės versijos"),
    "account": (trial_file({"members.user": {"email": "a@example.org"}}), "naujesnės versijos"),
    "safeguard": (trial_file({"identity.identity": {"second_factor": "offered"}}), "naujesnės versijos"),
    "no rows": (trial_file(rows=[]), "sugadintas"),
    "huge key": (trial_file(member_key=10**12), "sugadintas"),
    "missing upload": (trial_file({"members.member": {"logo": "nera"}}), "sugadintas"),
    "missing row": (trial_file({"news.document": {"post": 2}}), "sugadintas"),
    "script as a link": (trial_file({"members.member": {"website": "javascript:a()"}}), "„Alfa“"),
    "empty slug": (trial_file({"members.member": {"slug": ""}}), "„Alfa“"),
    "slug with a space": (trial_file({"news.post": {"slug": "a b"}}), "„Žinia“"),
    "empty threshold": (
        trial_file({"applications.decisionrule": {"threshold": "", "created_at": THEN}}),
        "priėmimo tvarka",
    ),
    "member's logo": (trial_file(uploads={"logo": b"<script>"}), "„Alfa“"),
    "cluster's logo": (trial_file({"identity.identity": {"mark": FALSE_LOGO}}), "PNG"),
    "photograph": (trial_file(uploads={PHOTO: b"<script>"}), "PNG"),
    "photograph's name": (trial_file({"news.picture": {"file": "logo"}}), "sugadintas"),
    "document": (trial_file(uploads={"../pdf": b"<script>"}), "„a.html“"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_a_refused_file_leaves_no_row(upload, case):
    content, words = REFUSED[case]
    page = upload(content)
    assert words in page.partition("Nieko neišsaugota.")[2].partition("<")[0]
    assert 'name="file"' in page
    assert not any(model.objects.exists() for model in MOVING)


def test_a_changed_byte_is_refused_or_changes_nothing():
    def read(content):
        trial = file.TrialFile(BytesIO(content))
        return [trial.read(name) for name in ("contents.json", "logo", PHOTO, "../pdf")]

    whole = trial_file()
    parts = read(whole)
    random = Random(1)
    for place in range(0, len(whole), 3):
        with suppress(ValidationError):
            assert read(whole[:place] + random.randbytes(1) + whole[place + 1 :]) == parts


@pytest.mark.parametrize("limit", ["BYTES_MAX", "PART_BYTES_MAX"])
def test_the_unpacked_size_is_limited(upload, monkeypatch, limit):
    monkeypatch.setattr(file, limit, 10_000)
    assert "Nieko neišsaugota. Failas per didelis." in upload(trial_file(uploads={"../pdf": PDF + bytes(10_000)}))


def test_uploads_are_cleaned_and_replace_what_a_killed_attempt_left(upload):
    default_storage.save(PHOTO, ContentFile(b"half"))
    upload(trial_file())
    assert Picture.objects.get().name == PHOTO
    for picture, signature in ((Picture.objects.get().file, b"RIFF"), (Member.objects.get().logo, b"\x89PNG")):
        with picture.open():
            assert picture.read(4) == signature
            assert b"<script>" not in picture.read()
    assert Document.objects.values_list("name", "content_type", "size").get() == ("a.pdf", "application/pdf", len(PDF))


def test_uploads_are_checked_before_the_lock_and_a_portal_that_was_filled_meanwhile_is_kept(upload, monkeypatch):
    def check_while_somebody_works(*arguments):
        assert not [query for query in queries if "LOCK" in query["sql"]]
        factories.member()
        return checking.check_upload(*arguments)

    monkeypatch.setattr(loading, "check_upload", check_while_somebody_works)
    with CaptureQueriesContext(connection) as queries:
        assert "jau parengtas" in upload(trial_file())
    assert not Identity.objects.exists()


def test_new_rows_get_later_keys(upload, monkeypatch):
    monkeypatch.setattr(loading, "KEYS_AT_ONCE", 4)
    key = reserve_primary_keys(Member, 1)[0] + 10
    upload(trial_file(member_key=key))
    assert factories.member().pk == key + 1


def test_the_command_loads_what_is_too_much_for_a_request_once(upload, settings, tmp_path):
    settings.PICTURE_MAX_BYTES = checking.ROWS_BYTES
    assert "Nieko neišsaugota. Failas per didelis, kad" in upload(trial_file())
    path = tmp_path / "klasteris.portal"
    path.write_bytes(trial_file())
    call_command("load_trial", path)
    assert Member.objects.get().name == "Alfa"
    with pytest.raises(CommandError, match="already been set up"):
        call_command("load_trial", path)
    assert "jau parengtas" in upload(trial_file())
