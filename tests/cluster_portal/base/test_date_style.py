"""English writes every date as 5 March 2021. Lithuanian keeps ISO dates in tables."""

import re
from datetime import UTC, date, datetime

import pytest
from django.conf import settings
from django.urls import reverse
from django.utils import translation

from applications.models import Application
from cluster_portal.base import folders
from cluster_portal.base.dates import localize_stored_date, short_date
from cluster_portal.mail import words
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, User
from news.models import Post
from tests.support.desk_pages import listed_pages

# This matches ISO dates and Django's American dates and times.
OTHER_STYLE = re.compile(r".{0,40}(?:\b\d{4}-\d\d-\d\d\b|\b[A-Z][a-z]+\.? \d{1,2}, \d{4}|\d [ap]\.m\.)")
# Scripts, fields and tag attributes may use machine formats.
NOT_READ = re.compile(r"<(script|textarea)\b.*?</\1>|<[^>]*>", re.S)
ATTRIBUTE = re.compile(r'\b(?:datetime|value|min|max)="[^>]*')


def _dates_in_other_styles(client, urls):
    found = {}
    for url in urls:
        page = client.get(url, follow=True)
        assert page.status_code == 200, url
        assert '<html lang="en' in page.text, url
        if dates := OTHER_STYLE.findall(NOT_READ.sub(" ", page.text)):
            found[url] = dates
    return found


def _log_in(client, email):
    User.objects.filter(email=email).update(language="en")
    person = User.objects.get(email=email)
    client.force_login(person)
    client.cookies[settings.LANGUAGE_COOKIE_NAME] = "en"
    return person


@pytest.mark.parametrize(
    ("language", "day", "moment"),
    [("en", "5 March 2021", "6 March 2021, 01:05"), ("lt", "2021-03-05", "2021-03-06 01:05")],
)
def test_a_date_is_written_in_the_readers_language_and_in_local_time(language, day, moment):
    with translation.override(language):
        assert short_date(date(2021, 3, 5)) == day
        assert short_date(datetime(2021, 3, 5, 23, 5, tzinfo=UTC)) == moment


@pytest.mark.parametrize(
    ("stored", "shown"),
    [
        ("2021-03-05: The price was wrong.", "5 March 2021: The price was wrong."),
        ("2021-03-05, letter no. 14", "5 March 2021, letter no. 14"),
        ("Report 2020-12-31.pdf (2021-03-05 14:05)", "Report 2020-12-31.pdf (5 March 2021, 14:05)"),
        ("2021-02-31: A typo.", "2021-02-31: A typo."),
    ],
)
def test_only_the_date_that_the_portal_stored_with_a_text_is_localized(stored, shown):
    with translation.override("en"):
        assert localize_stored_date(stored) == shown


@pytest.mark.lint
def test_templates_use_the_iso_format_only_in_attributes():
    templates = (folders.ROOT / "templates").rglob("*.html")
    assert [path for path in templates if "Y-m-d" in ATTRIBUTE.sub("", path.read_text("utf-8"))] == []


@pytest.mark.django_db
def test_the_english_portal_has_one_style(client, demo):
    _log_in(client, "aedilis@example.org")
    with translation.override("en"):
        urls = [reverse(name) for name in ("home", "about", "news:list", "events:list", "ballots:list", "log-ins")]
        urls += [reverse("search") + "?q=cluster"]
        urls += [post.get_absolute_url() for post in Post.objects.published()]
        urls += [reverse("ballots:detail", args=[one.pk]) for one in Application.objects.filter(status="voting")]
        assert _dates_in_other_styles(client, urls) == {}


@pytest.mark.django_db
def test_the_english_desk_has_one_style(client, demo):
    coordinator = _log_in(client, "coordinator@example.org")
    records = [*Application.objects.exclude(status="draft"), *Post.objects.all(), Member.objects.founders()[0]]
    with translation.override("en"):
        urls = listed_pages(coordinator)
        urls += [
            reverse(f"admin:{one._meta.app_label}_{one._meta.model_name}_change", args=[one.pk]) for one in records
        ]
        assert _dates_in_other_styles(client, urls) == {}


@pytest.mark.django_db
def test_english_emails_and_their_examples_have_one_style(demo):
    texts = [mail.text for mail in OutgoingMail.objects.filter(language="en")]
    texts += [
        words.render_example_email(kind, "en", words.default_wording(kind, "en"))["text"] for kind in KINDS.values()
    ]
    assert OTHER_STYLE.findall("\n".join(texts)) == []
