"""Tests that a portal set up for another cluster contains nothing that is specific to ours.

The portal is loaded from the other cluster's file, and an application is taken through to its announcement.
"""

import io
import re
from typing import Any

import pytest
from django.core.management import call_command
from django.db import connection
from django.urls import reverse
from django.utils import translation
from pypdf import PdfReader

from applications.models import Application, DecisionRule
from applications.workflow import admission
from cluster_portal.base.required import require_not_none
from cluster_portal.identity import cluster_file
from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import OutgoingMail
from members.directory import social_image
from members.models import Member, User
from tests.support import factories
from tests.support.paths import ROOT, SECOND_CLUSTER

pytestmark = pytest.mark.django_db
FORBIDDEN = re.compile(
    "Gamybos inovacij|Production Innovation|Pažangios inovacijos|Prezicika|BaltLed|Proftools|Aedilis|Inovatyvios"
    " gamybos|Innovative Manufacturing|Marijampolės"
    " LEZ|slėni|[Vv]alley|2020-04-27|14532d|e6a117|10.5H7.6L16|klasteris@example",
    re.IGNORECASE,
)


@pytest.fixture(scope="module")
def second(module_rows):
    """Create the second cluster's demo with one admitted organisation. The tests only read it."""
    with module_rows():
        return create_records()


def create_records() -> Member:
    factories.bare_portal()
    call_command("seed_demo", SECOND_CLUSTER, stdout=io.StringIO(), stderr=io.StringIO())
    founders: list[Any] = list(Member.objects.founders().order_by("number"))
    for organisation in founders:
        organisation.voter = organisation.representatives.get().user
    coordinator = User.objects.get(email="coordinator@example.org")
    applicant = factories.person("nauja@example.org", language="en")
    DecisionRule.objects.create(objection_hours=0)
    approved = factories.approved(applicant, coordinator, founders[:2], name="Uosio laiptai")
    return require_not_none(admission.admit(approved, coordinator).member)


def shown(client, path: str) -> str:
    """Return the whole response body for `path`. Bytes that are not UTF-8, as in pictures, are dropped."""
    response = client.get(path, follow=True)
    body = b"".join(response.streaming_content) if response.streaming else response.content
    return body.decode(errors="ignore")


def ours(texts: dict[str, str]) -> dict[str, str]:
    """Return the first forbidden word in each text that has one, by the text's key."""
    return {place: hit[0] for place, text in texts.items() if (hit := FORBIDDEN.search(text))}


def test_its_pages_speak_of_it(client, second):
    assert "Baltijos medienos klasteris" in shown(client, "/")
    assert "Baltic Wood cluster" in shown(client, "/en/")
    assert "„Uosio laiptai“ tapo Baltijos medienos klasterio nare" in shown(client, "/naujienos/")
    assert "Baltijos medienos klasteris" in shown(client, "/api/v1/openapi.json")
    assert "nemokama" in shown(client, "/kaip-prisijungti/")


SOURCES = "applications", "members", "news", "cluster_portal", "templates", "static"
# These are exempt: our cluster's own file, and a list of words that are common in organisations' names.
ITS_OWN = ROOT / "cluster_portal/identity/data", ROOT / "cluster_portal/country/lt/names.py"


@pytest.mark.lint
def test_no_source_does():
    texts = {
        str(path): path.read_text()
        for folder in SOURCES
        for path in (ROOT / folder).rglob("*")
        if path.suffix in (".py", ".html", ".txt", ".po", ".typ", ".js", ".css", ".svg", ".toml")
        if not {path, *path.parents} & set(ITS_OWN)
    }
    assert len(texts) > 600
    assert ours(texts) == {}


def test_no_row_of_the_database_does(second):
    """Pages and emails are built from the sources and the database, so checking both covers them."""
    texts = {}
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names():
            cursor.execute(f"SELECT rows::text FROM {connection.ops.quote_name(table)} rows")
            # Drop binary columns, because the hex digits of a PDF can match by chance.
            texts[table] = "\n".join(re.sub(r"\\+x[0-9a-f]+", "", row) for (row,) in cursor)
    assert "Baltijos medienos klasteris" in texts["identity_identity"]
    assert ours(texts) == {}


def test_no_mail_does(second):
    mails = list(OutgoingMail.objects.select_related("content"))
    texts = {
        f"{mail.key} {mail.language}": "\n".join(
            [mail.subject, *((mail.content.text, mail.content.html) if mail.content else ())]
        )
        for mail in mails
    }
    assert ours(texts) == {}
    assert {mail.language for mail in mails} == {"lt", "en"}
    wire = message_bytes(require_not_none(OutgoingMail.objects.filter(content__isnull=False).first())).decode()
    assert "From: Mediena <siuntejas@mediena.example>" in wire
    assert any("Medžio g. 1" in text for text in texts.values())


def test_no_minutes_do(second):
    texts = {}
    for application in Application.objects.all():
        for minutes in application.minutes.all():
            for language in ("lt", "en"):
                document = PdfReader(io.BytesIO(bytes(getattr(minutes, f"pdf_{language}"))))
                texts[f"{minutes} {language}"] = "\n".join(
                    [str(document.metadata), *(page.extract_text() for page in document.pages)]
                )
    assert texts
    assert ours(texts) == {}
    assert all("Baltijos medienos klasteris" in text or "Baltic Wood cluster" in text for text in texts.values())


def test_no_share_picture_does(second, monkeypatch):
    written = {}
    draw = social_image.ImageDraw.ImageDraw.text

    def noted(self: Any, at: Any, text: str, fill: str, font: Any) -> None:
        written[text] = f"{text} {fill}"
        draw(self, at, text, fill, font)

    monkeypatch.setattr(social_image.ImageDraw.ImageDraw, "text", noted)
    for language in ("lt", "en"):
        with translation.override(language):
            social_image.render_social_image(second)
    assert ours(written) == {}
    assert {"Baltijos medienos klasteris #7a1f5c", "Baltic Wood cluster #7a1f5c"} <= set(written.values())


def test_the_colours_come_from_the_second_cluster(client, second):
    with translation.override("lt"):
        page = shown(client, reverse("home"))
    sheet = require_not_none(re.search(r'href="(/colours/[^"]+)"', page))[1]
    response = client.get(sheet)
    assert "--primary:#7a1f5c;" in response.content.decode()
    assert response["Cache-Control"] == "public, max-age=31536000, immutable"
    assert cluster_file.loaded_record_pk("founders", "azuolo-namai")
