"""Tests of the settings: which configurations production refuses, and the values that it runs with."""

import os
import re
import runpy
import ssl
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from allauth.account.adapter import get_adapter
from django.apps import apps
from django.contrib.staticfiles.finders import get_finders
from django.core.mail import mailers
from django.db import connection, transaction
from django.test import Client, RequestFactory
from kombu import Connection
from pytest_django import Settings

from cluster_portal.base.requests.messages import MessagesCookie
from cluster_portal.local_services.folder import ROOT
from tests.support import factories
from tests.support.markup import markup

PRODUCTION = {
    "SECRET_KEY": "".join(chr(33 + number % 90) for number in range(0, 360, 5)),
    "DATABASE_URL": "postgres://portal@127.0.0.1:1/portal",
    "REDIS_URL": "redis://127.0.0.1:1/0",
    "ALLOWED_HOSTS": "klasteris.example.org",
    "SITE_URL": "https://klasteris.example.org",
}


NOT_IN_PRODUCTION = ("DEMO", "DEBUG", "DJANGO_ALLOW_ASYNC_UNSAFE")


def loaded(monkeypatch: pytest.MonkeyPatch, **environment: str) -> dict[str, Any]:
    """Load and return the settings with the given environment variables in place of the test run's."""
    others = ("DEBUG", "DEMO", "TRUSTED_PROXY_COUNT", "STORAGE_URL", "EMAIL_URL", "SENTRY_DSN", "ENCRYPTION_KEYS")
    for name in (*PRODUCTION, *others):
        monkeypatch.delenv(name, raising=False)
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    return runpy.run_path(str(ROOT / "cluster_portal" / "settings.py"))


@pytest.mark.parametrize("empty", [True, False])
@pytest.mark.parametrize("name", ["SECRET_KEY", "DATABASE_URL", "REDIS_URL", "ALLOWED_HOSTS"])
def test_production_does_not_start_without(name: str, empty: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    environment = {key: value for key, value in PRODUCTION.items() if key != name}
    if empty:
        environment[name] = ""
    with pytest.raises(SystemExit) as refusal:
        loaded(monkeypatch, **environment)
    assert refusal.value.code == (f"The portal does not start: set {name} in the environment (see .env.example).")


def test_production_names_everything_that_is_missing_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(SystemExit, match="set SECRET_KEY, DATABASE_URL, REDIS_URL, ALLOWED_HOSTS in"):
        loaded(monkeypatch)


def test_a_wrong_value_stops_the_start_with_one_sentence_that_does_not_repeat_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with pytest.raises(SystemExit) as refusal:
        loaded(monkeypatch, **PRODUCTION, DEBUG="maybe", STORAGE_URL="s3://key:se/cret@host")
    assert refusal.value.code == (
        "The portal does not start: DEBUG must be 1 or 0; STORAGE_URL must be s3://KEY:SECRET@HOST/BUCKET,"
        " key and secret percent-encoded (see .env.example)."
    )


def test_what_is_set_to_nothing_is_not_set(monkeypatch: pytest.MonkeyPatch) -> None:
    settings = loaded(monkeypatch, **PRODUCTION, MAIL_RATE="", PAGE_CACHE="", EMAIL_URL="", STORAGE_URL="")
    assert (settings["MAIL_RATE"], settings["PAGE_CACHE"], settings["EMAIL_URL"]) == (0, True, "")


@pytest.mark.parametrize(
    ("url", "port", "encryption"),
    [
        ("", 25, []),
        ("smtp://mail.example.org", 25, []),
        ("smtp+tls://mail.example.org", 25, ["tls"]),
        ("smtp+tls://mail.example.org:587", 587, ["tls"]),
        ("smtps://mail.example.org", 465, ["ssl"]),
        ("smtps://portal:secret@mail.example.org:465", 465, ["ssl"]),
        ("smtps://mail.example.org:587", 587, ["tls"]),
        ("smtp+ssl://mail.example.org", 465, ["ssl"]),
    ],
)
def test_the_mail_server_is_spoken_to_as_it_expects(
    url: str, port: int, encryption: list[str], settings: Settings, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings.MAILERS = loaded(monkeypatch, **PRODUCTION, EMAIL_URL=url)["MAILERS"]
    mailer = mailers.default
    assert mailer.port == port
    assert [name for name in ("ssl", "tls") if getattr(mailer, f"use_{name}")] == encryption


def test_the_mailer_gets_the_log_in_and_the_timeout(settings: Settings, monkeypatch: pytest.MonkeyPatch) -> None:
    url = "smtp+tls://portal%40example.org:a%2Fb@mail.example.org:587"
    settings.MAILERS = loaded(monkeypatch, **PRODUCTION, EMAIL_URL=url, EMAIL_TIMEOUT="7")["MAILERS"]
    mailer = mailers.default
    assert mailer.host == "mail.example.org"
    assert mailer.username == "portal@example.org"
    assert mailer.password == "a/b"
    assert mailer.timeout == 7


@pytest.mark.parametrize("options", ["", "?ssl_ca_certs=/etc/ssl/ours.pem"])
def test_the_queue_asks_for_a_valid_certificate(options: str, monkeypatch: pytest.MonkeyPatch) -> None:
    settings = loaded(monkeypatch, **PRODUCTION | {"REDIS_URL": f"rediss://:secret@redis.example.org:6380/0{options}"})
    broker = Connection(settings["CELERY_BROKER_URL"], ssl=settings["CELERY_BROKER_USE_SSL"])
    client = broker.transport.Channel.connection_class_ssl(**broker.ssl)
    assert (client.cert_reqs, client.check_hostname) == (ssl.CERT_REQUIRED, True)


def test_a_developer_names_the_services_or_runs_them(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(SystemExit, match="set REDIS_URL in the environment"):
        loaded(monkeypatch, DEBUG="1", DATABASE_URL=PRODUCTION["DATABASE_URL"])


def test_production_begins_without_a_warning_and_without_the_local_services() -> None:
    """One subprocess checks three things, because starting one takes seconds.

    These are what the settings import, Django's deployment check, and that only the web server cancels slow statements
    after the configured time.
    """
    code = """
import sys, django
django.setup()
from django.core.management import call_command
from psycopg2.extensions import get_wait_callback
from cluster_portal.mail.tasks import deliver
print(deliver.app.main, [name for name in sys.modules if "local_services" in name])
call_command("check", deploy=True, fail_level="DEBUG")
print(get_wait_callback())
import cluster_portal.wsgi
print(get_wait_callback().seconds)
"""
    kept = {name: value for name, value in os.environ.items() if name not in NOT_IN_PRODUCTION}
    environment = {
        **kept,
        **PRODUCTION,
        "DJANGO_SETTINGS_MODULE": "cluster_portal.settings",
        "STATEMENT_TIMEOUT": "7",
    }
    said = subprocess.run([sys.executable, "-c", code], cwd=ROOT, env=environment, capture_output=True, text=True)
    assert said.stderr == ""
    assert said.stdout.splitlines() == [
        "cluster_portal []",
        "System check identified no issues (2 silenced).",
        "None",
        "7",
    ]


def test_the_secrets_of_second_factors_have_keys_of_their_own_where_some_are_given(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    assert loaded(monkeypatch, **PRODUCTION, ENCRYPTION_KEYS="new,old")["ENCRYPTION_KEYS"] == ["new", "old"]
    assert loaded(monkeypatch, **PRODUCTION)["ENCRYPTION_KEYS"] == [PRODUCTION["SECRET_KEY"]]


def test_each_worker_of_the_tests_has_a_broker_database_and_a_folder_of_its_own(settings) -> None:
    assert os.environ["REDIS_URL"] == settings.REDIS_URL
    assert Path(os.environ["DATA_DIR"]) == settings.DATA_DIR
    if worker := os.environ.get("PYTEST_XDIST_WORKER"):
        assert settings.REDIS_URL.endswith(f"/{int(worker.removeprefix('gw')) + 1}")


def test_what_is_collected_is_what_pages_name() -> None:
    collected = {
        "/".join(filter(None, [getattr(storage, "prefix", ""), path]))
        for finder in get_finders()
        for path, storage in finder.list(apps.get_app_config("staticfiles").ignore_patterns)
    }
    named = set()
    for template in (ROOT / "templates").rglob("*.html"):
        named |= set(re.findall(r"""{% static ["']([^"']+)["']""", template.read_text()))
    assert "bootstrap/css/bootstrap.min.css" in named
    assert named - collected == set()
    assert "bootstrap/css/bootstrap.rtl.css" not in collected


def test_https_brings_secure_cookies_hsts_and_a_proxy(monkeypatch: pytest.MonkeyPatch) -> None:
    names = (
        "SESSION_COOKIE_SECURE",
        "CSRF_COOKIE_SECURE",
        "SECURE_SSL_REDIRECT",
        "SECURE_SSL_HOST",
        "SECURE_HSTS_SECONDS",
        "DEMO",
        "DEBUG",
        "ALLAUTH_TRUSTED_PROXY_COUNT",
    )
    settings = loaded(monkeypatch, **PRODUCTION)
    assert [settings[name] for name in names] == [True, True, True, "klasteris.example.org", 3600, False, False, 1]
    settings = loaded(monkeypatch, **{**PRODUCTION, "SITE_URL": "http://127.0.0.1:8000"})
    assert [settings[name] for name in names] == [False, False, False, None, 0, False, False, 0]
    assert loaded(monkeypatch, **PRODUCTION, HSTS_SECONDS="31536000")["SECURE_HSTS_SECONDS"] == 31536000
    assert loaded(monkeypatch, **PRODUCTION, TRUSTED_PROXY_COUNT="2")["ALLAUTH_TRUSTED_PROXY_COUNT"] == 2


@pytest.mark.django_db
def test_every_cookie_under_https_is_this_hosts_alone(monkeypatch, settings, client):
    https = loaded(monkeypatch, **PRODUCTION)
    for name in https:
        if "COOKIE" in name or name == "HTTPS":
            setattr(settings, name, https[name])
    monkeypatch.setattr(MessagesCookie, "cookie_name", f"{https['COOKIE_PREFIX']}messages")
    person = factories.person()
    client.get("/paskyra/login/", secure=True)
    client.post("/paskyra/login/", {"login": person.email, "password": factories.PASSWORD}, secure=True)
    assert client.get("/paskyra/mano-duomenys/", secure=True).status_code == 200
    client.post("/paskyra/mano-duomenys/", {"first_name": "A", "last_name": "B", "language": "lt"}, secure=True)
    found = {(name, cookie["secure"], cookie["path"], cookie["domain"]) for name, cookie in client.cookies.items()}
    names = ("sessionid", "csrftoken", "device", "messages")
    assert found == {(f"__Host-{name}", True, "/", "") for name in names}


@pytest.mark.parametrize(
    ("proxies", "forwarded", "client"),
    [
        (0, "203.0.113.7", "192.0.2.1"),  # No proxy is trusted, so the header is ignored.
        (1, None, "192.0.2.1"),
        (1, "203.0.113.7", "203.0.113.7"),
        (1, "10.9.9.9, 203.0.113.7", "203.0.113.7"),  # The client forged the first IP address.
        (2, "10.9.9.9, 203.0.113.7, 198.51.100.4", "203.0.113.7"),
        (2, "203.0.113.7", "203.0.113.7"),  # The installer's nginx replaces the header.
        (3, "10.9.9.9, 203.0.113.7", "203.0.113.7"),  # The client went round two proxies, and forged an address.
        (1, "2001:db8::7", "2001:db8::7"),
    ],
)
def test_the_clients_address_is_what_our_own_proxy_saw(proxies, forwarded, client, settings) -> None:
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = proxies
    headers = {"X-Forwarded-For": forwarded} if forwarded else {}
    request = RequestFactory().get("/", headers=headers, REMOTE_ADDR="192.0.2.1")
    assert get_adapter().get_client_ip(request) == client


def test_log_in_limits_count_each_client_behind_the_proxy(client, settings, db) -> None:
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = 1
    settings.ACCOUNT_RATE_LIMITS = {"login": "2/m/ip"}

    def status(address: str) -> int:
        form = {"login": "nera@example.org", "password": "wrong"}
        return client.post("/paskyra/login/", form, headers={"X-Forwarded-For": address}).status_code

    assert [status("203.0.113.7") for _ in range(3)] == [200, 200, 429]
    assert status("203.0.113.8") == 200


def test_a_bucket_is_named_by_one_url_and_never_overwrites_a_file(monkeypatch: pytest.MonkeyPatch) -> None:
    url = "s3://key:se%2Fcr%2Bet@s3.example.org:9000/portal?region=lt-1"
    settings = loaded(monkeypatch, **PRODUCTION, STORAGE_URL=url)
    assert settings["STORAGES"]["private"] == {
        "BACKEND": "cluster_portal.base.uploads.bucket.Bucket",
        "OPTIONS": {
            "bucket_name": "portal",
            "location": "private",
            "endpoint_url": "https://s3.example.org:9000",
            "region_name": "lt-1",
            "access_key": "key",
            "secret_key": "se/cr+et",
            "default_acl": None,
            "file_overwrite": False,
        },
    }
    plain = loaded(monkeypatch, **PRODUCTION, STORAGE_URL="s3://k:s@127.0.0.1:9000/portal?tls=0")["STORAGES"]
    assert plain["default"]["OPTIONS"]["endpoint_url"] == "http://127.0.0.1:9000"
    assert plain["default"]["OPTIONS"]["location"] == "media"


@pytest.mark.django_db
def test_what_took_too_long_is_told_in_a_readable_page(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    def slow(*_args: object) -> None:
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("SET LOCAL statement_timeout = '50ms'")
            cursor.execute("SELECT pg_sleep(5)")

    monkeypatch.setattr("members.directory.views.has_enough_needs_covered", slow)
    client.raise_request_exception = False
    response = client.get("/nariai/?q=metalas")
    assert (response.status_code, "Pabandykite dar kartą" in markup(response)) == (503, True)


def test_dbshell_aims_at_the_socket_that_the_url_names(monkeypatch):
    environment = PRODUCTION | {"DATABASE_URL": "postgres://portal@/portal?host=/nowhere/sockets"}
    database = loaded(monkeypatch, **environment)["DATABASES"]["default"]
    arguments, _variables = connection.client.settings_to_cmd_args_env(database, [])
    assert arguments == ["psql", "-U", "portal", "-h", "/nowhere/sockets", "portal"]
