"""Tests that an invalid value of an environment variable is reported with the variable's name."""

import re

import pytest

from cluster_portal.base import environment
from cluster_portal.local_services.folder import ROOT

NAMES = re.findall(r"^(\w+)=(.*)", (ROOT / ".env.example").read_text(), re.M)


def test_every_variable_of_the_example_is_known_and_its_example_right():
    assert {name for name, _value in NAMES} == set(environment.WANTED)
    assert environment.invalid_variables(dict(NAMES)) == {}


@pytest.mark.parametrize(
    ("name", "values"),
    [
        ("SECRET_KEY", ["$ecret"]),
        (
            "DATABASE_URL",
            [
                "nothing",
                "mysql://portal@db/portal",
                "postgres://portal@db",
                "postgres://a:p@ss@db/portal",
                "postgres://a:p/ss@db/portal",
                "postgres://portal@db:port/portal",
            ],
        ),
        ("REDIS_URL", ["127.0.0.1:6379", "redis://127.0.0.1:port", "redis://:a#b@host/0", "redis://host/one"]),
        ("STATEMENT_TIMEOUT", ["-1", "10s", "0.5"]),
        ("PAGE_CACHE", ["off please", "2"]),
        ("ALLOWED_HOSTS", ["https://klasteris.example.org", "a.lt, b.lt", "a.lt:8000", "a.lt b.lt", "a.lt/"]),
        ("SITE_URL", ["klasteris.example.org", "https://", "https://klasteris.example.org/portalas"]),
        ("CSRF_TRUSTED_ORIGINS", ["klasteris.example.org", "https://a.lt, https://b.lt"]),
        ("DEBUG", ["maybe", '"0"', " 1"]),
        ("DEMO", ["never"]),
        ("EMAIL_URL", ["mail.example.org", "smtp://name:pass#word@host:587", "imap://host", "smtp://host:smtp"]),
        ("EMAIL_OAUTH_TENANT", ["a/b", "..", "a b"]),
        ("EMAIL_OAUTH_CLIENT_SECRET", ["$ecret", "a b"]),
        ("EMAIL_OAUTH_TOKEN_URL", ["http://a.example/t", "http://localhost.example/t", "http://localhost@a.example"]),
        ("DEFAULT_FROM_EMAIL", ["portal", "Portal <portal>", "a b@example.org"]),
        ("EMAIL_TIMEOUT", ["0", "-5"]),
        ("MAIL_RATE", ["-5", "ten"]),
        ("MAIL_KEEP_DAYS", ["0"]),
        ("SENTRY_DSN", ["sentry.example.org", "https://sentry.example.org/1"]),
        ("STORAGE_URL", ["/var/files", "s3://host/bucket", "s3://key:se/cret@host/bucket", "s3://key:secret@host"]),
        ("BACKUP_AGE_RECIPIENT", ["AGE-SECRET-KEY-1QQQ", "somebody@example.org"]),
        ("PORT", ["http", "0", "123456"]),
    ],
)
def test_a_value_that_nobody_can_have_meant_is_named(name, values):
    assert [value for value in values if set(environment.invalid_variables({name: value})) != {name}] == []


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("DATABASE_URL", "postgres://portal@/portal?host=/var/run/postgresql"),
        ("DATABASE_URL", "postgresql://portal:p%40ss@[::1]:5432/portal?sslmode=require"),
        ("REDIS_URL", "rediss://:secret@redis.example.org:6380"),
        ("ALLOWED_HOSTS", "localhost,127.0.0.1,[::1],.example.org,*"),
        ("SITE_URL", "http://127.0.0.1:8000/"),
        ("DEBUG", "False"),
        ("EMAIL_URL", "smtp://127.0.0.1"),
        ("DEFAULT_FROM_EMAIL", "Klasterio portalas <portalas@example.org>"),
        ("SENTRY_DSN", "https://0123456789abcdef@o1.ingest.sentry.io/42"),
        ("STORAGE_URL", "s3://key:se%2Fcret@127.0.0.1:9000/portal?tls=0&region=lt-1"),
    ],
)
def test_what_is_meant_is_taken(name, value):
    assert environment.invalid_variables({name: value}) == {}


def test_a_log_in_with_a_token_needs_all_its_variables_a_mailbox_and_encryption():
    some = {**environment.NOWHERE, "EMAIL_OAUTH_CLIENT_ID": "1"}
    assert environment.missing_variables(some) == ["EMAIL_OAUTH_TENANT", "EMAIL_OAUTH_CLIENT_SECRET"]
    assert environment.sanitise_environment(some) == some
    right = ["smtp+tls://a%40b.example@mail.example:587", "smtps://a:old@mail.example", "smtp://a@127.0.0.1:25"]
    wrong = ["smtp://a@mail.example:587", "smtp+tls://mail.example:587", "smtp+tls://:a@mail.example"]
    assert [url for url in right + wrong if environment.invalid_variables({**some, "EMAIL_URL": url})] == wrong


def test_the_doctor_goes_on_without_what_is_wrong_or_missing():
    given = {"DATABASE_URL": "nothing", "SECRET_KEY": "x", "MAIL_RATE": "-5", "DEMO": "", "PATH": "/bin"}
    usable = environment.sanitise_environment(given)
    assert usable == {**environment.NOWHERE, "SECRET_KEY": "x", "PATH": "/bin"}
    assert environment.describe_bad_variables(usable) == ""
