"""Tests of uploads that cannot be stored: the form shows an error, keeps its input and leaves no partial file."""

import random
import resource
from contextlib import contextmanager
from io import BytesIO

import pytest
from botocore.awsrequest import AWSResponse
from django.core.files.base import ContentFile
from django.core.files.storage import storages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from PIL import Image
from urllib3 import HTTPResponse

from applications.models import Attachment, Scan
from cluster_portal.base.uploads.bucket import Bucket
from cluster_portal.base.uploads.files import NoStorage
from members.models import Representative
from tests.support import factories
from tests.support.applications.desk import record_votes_url, votes_form_data
from tests.support.members.admin_forms import record
from tests.support.members.record_changes import RECORD, opened
from tests.support.news.posts import ADD
from tests.support.processes import free_port
from tests.support.uploads import PDF, encoded

pytestmark = pytest.mark.django_db
ROOM = 100_000  # This limit in bytes is below the size of the uploads and above the size of the tests' log.
# A picture of the size of a small copy would be compressed to less than ROOM.
PICTURE = Image.frombytes("RGB", (750, 750), random.Random(1).randbytes(750 * 750 * 3))
SENTENCE = "Portalas šiuo metu negali išsaugoti failų."


@contextmanager
def full_disk(settings, tmp_path):
    """Simulate a full disk by making writes fail once a file reaches ROOM bytes."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (ROOM, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


@contextmanager
def no_folder(settings, tmp_path):
    """Use a storage folder that cannot be created, as on a read-only or missing disk."""
    (tmp_path / "file").touch()
    place = {"location": tmp_path / "file" / "media", "base_url": "/media/"}
    settings.STORAGES = {
        name: {**storage, "OPTIONS": place} if name != "staticfiles" else storage
        for name, storage in settings.STORAGES.items()
    }
    yield


@contextmanager
def no_bucket(settings, tmp_path):
    """Use an S3 bucket whose server is unreachable."""
    options = {
        "bucket_name": "b",
        "endpoint_url": f"http://127.0.0.1:{free_port()}",
        "access_key": "k",
        "secret_key": "s",
    }
    bucket = {"BACKEND": "cluster_portal.base.uploads.bucket.Bucket", "OPTIONS": options}
    settings.STORAGES = {**settings.STORAGES, "default": bucket, "private": bucket}
    yield


def picture() -> SimpleUploadedFile:
    return SimpleUploadedFile("nuotrauka.png", encoded(PICTURE, "PNG"), "image/png")


def document() -> SimpleUploadedFile:
    return SimpleUploadedFile(
        "planas.pdf", PDF.replace(b"1 0 obj", b"%" + b"x" * 2 * ROOM + b"\n1 0 obj"), "application/pdf"
    )


@pytest.mark.parametrize("fault", [full_disk, no_folder, no_bucket])
def test_what_cannot_be_stored_is_told_at_its_file(
    fault, client, applicant, coordinator, founders, settings, tmp_path, monkeypatch
):
    application = factories.voting(applicant, coordinator)
    draft = factories.application(applicant, company_code=factories.company_code(7))
    member = factories.member("Alfa", company_code="121215434", kind="company")
    Representative.objects.create(member=member, user=applicant, role="owner")
    asked = opened(client, applicant) | {"name": "Alfa Nova"}
    client.force_login(coordinator)
    changed = record(client, member, summary_lt="Dar rašoma")
    votes = votes_form_data({founders[0]: "for"})
    by_coordinator = [
        (reverse("admin:members_member_change", args=[member.pk]), {**changed, "logo": picture()}, "Dar rašoma"),
        (record_votes_url(application), {**votes, "scan": document()}, "Protokolas Nr. 7"),
        (ADD, {"title_lt": "A", "body_lt": "A", "picture": picture(), "picture_alt_lt": "Stendas"}, "Stendas"),
    ]
    by_applicant = [
        (RECORD, {**asked, "logo": picture()}, "Alfa Nova"),
        (f"/prasymai/{draft.pk}/attachments/", {"file": document()}, ""),
    ]
    with fault(settings, tmp_path):
        for model in (Attachment, Scan):  # These fields chose their storage when the models were loaded.
            monkeypatch.setattr(model._meta.get_field("file"), "storage", storages["private"])
        answers = [(path, client.post(path, sent), typed) for path, sent, typed in by_coordinator]
        client.force_login(applicant)
        answers += [(path, client.post(path, sent), typed) for path, sent, typed in by_applicant]
    for path, answer, typed in answers:
        page = answer.content.decode()
        assert (path, answer.status_code in (200, 422), SENTENCE in page, typed in page) == (path, True, True, True)
    assert [file for file in tmp_path.rglob("*") if file.is_file() and file.name != "file"] == []


def test_a_picture_in_a_bucket_that_is_away_is_told_by_a_page(client, settings, tmp_path):
    client.raise_request_exception = False
    with no_bucket(settings, tmp_path):
        answer = client.get("/media/logos/alfa.png")
    assert (answer.status_code, answer["Retry-After"]) == (503, "600")
    assert "Failai trumpam nepasiekiami" in answer.content.decode()


def another_makers_bucket(**statuses: int) -> tuple[Bucket, list]:
    """Return a bucket that answers each HTTP method with the given status, and the list of its requests.

    It imitates other S3 providers, which refuse some requests that moto accepts. PyPI has no such server.
    """
    bucket = Bucket(bucket_name="b", endpoint_url="http://127.0.0.1:1", access_key="k", secret_key="s")
    asked = []

    def answer(request, **_event):
        asked.append(request)
        return AWSResponse(request.url, statuses[request.method], {"Content-Length": "1"}, HTTPResponse(BytesIO(b"a")))

    bucket.connection.meta.client.meta.events.register("before-send.s3", answer)
    return bucket, asked


@pytest.mark.parametrize("statuses", [{"HEAD": 403}, {"HEAD": 501}, {"HEAD": 200, "GET": 403}])
def test_a_bucket_that_refuses_to_give_a_file_is_away(statuses):
    bucket, _asked = another_makers_bucket(**statuses)
    with pytest.raises(NoStorage):
        bucket.open("logos/alfa.png")


def test_a_file_goes_to_a_bucket_without_what_only_amazon_knows():
    bucket, asked = another_makers_bucket(PUT=200)
    bucket.save("logos/alfa.png", ContentFile(b"a"))
    [request] = asked
    assert [name for name in request.headers if "checksum" in name or "trailer" in name] == []
