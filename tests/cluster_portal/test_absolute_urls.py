"""Tests that the portal's absolute URLs use SITE_URL, and that no request path redirects to another site."""

import re
from urllib.parse import unquote

import pytest
from django.test import Client

from cluster_portal.mail.models import OutgoingMail
from tests.support import factories

SITE = "https://klasteris.example"


@pytest.fixture
def other_host(db, settings):
    """Return a client that uses an allowed host name other than that of SITE_URL."""
    settings.SITE_URL = SITE
    settings.ALLOWED_HOSTS = ["kitas.lt"]
    return Client(headers={"host": "kitas.lt:8443"})


def addresses(text: str) -> set[str]:
    """Return the origins (scheme, host and port) of all URLs in the text."""
    return set(re.findall(r"https?://[\w.:-]+", text))


def test_what_programs_read_names_the_site_that_people_use(other_host):
    for number in range(25):
        factories.member(f"Narys {number}", logo="logos/a.png")
    for path in ("/api/v1/members", "/api/v1/members?page=2", "/api/v1/members/narys-1", "/nariai/export.json"):
        answer = other_host.get(path)
        text = b"".join(answer).decode()
        assert addresses(text) == {SITE}, path


@pytest.mark.parametrize(
    ("path", "data"),
    [
        ("/paskyra/password/reset/", {"email": "petras@example.org"}),
        ("/paskyra/password/reset/", {"email": "nepazistamas@example.org"}),
    ],
)
def test_links_in_emails_about_accounts_lead_to_the_site_that_people_use(other_host, path, data):
    factories.person("petras@example.org")
    other_host.post(path, {**data, "password1": "slenio-kalnai-7"})
    mail = OutgoingMail.objects.get()
    assert addresses(mail.text) == {SITE}


@pytest.mark.parametrize(
    "path",
    ["//evil.example/", "//evil.example/%2e%2e", "/%2Fevil.example/", "/%5Cevil.example", "/%09/evil.example/", "//"],
)
@pytest.mark.parametrize("method", ["get", "post"])
def test_a_path_that_leads_to_another_site_is_refused(client, db, path, method):
    answer = getattr(client, method)("/", PATH_INFO=unquote(path))
    assert (answer.status_code, "evil.example" in answer.content.decode()) == (400, False)
    assert "default-src 'self'" in answer["Content-Security-Policy"]


def test_the_way_to_https_leads_to_the_site_that_people_use(settings, db):
    settings.SECURE_SSL_REDIRECT = True
    settings.SECURE_SSL_HOST = "klasteris.example"
    settings.ALLOWED_HOSTS = ["*"]
    assert Client(headers={"host": "kitas.lt"}).get("/nariai/")["Location"] == f"{SITE}/nariai/"
