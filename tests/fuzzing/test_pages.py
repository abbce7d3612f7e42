"""Crawl the portal and fuzz every page and form that is found.

The tests use the demo data, which has records in every stage. Markup is inserted into every text that users can write,
to detect missing escaping.
"""

import logging
import re
import traceback
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from copy import copy
from io import StringIO
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.db import Error, transaction
from django.db.models import F, Value
from django.db.models.functions import Concat, Left
from django.test import Client
from django.urls import NoReverseMatch, get_resolver, reverse
from hypothesis import given
from hypothesis import strategies as st

from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.base.text.cleaning import LineField, LongTextField
from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from cluster_portal.mail.models import OutgoingMail
from members.models import Tag, TagName, User
from members.models.tags import normalised_name_expression
from tests.support import factories
from tests.support.applications import questions
from tests.support.hostile_values import ANYTHING, MARK, encoded, tries
from tests.support.malformed_files import FILES
from tests.support.page_parser import Form, Page
from tests.support.savepoints import taken_back
from tests.support.urls import addresses, name_of

# These are the crawling users and their start pages. "" is an anonymous visitor.
VISITORS = {
    "": "/",
    "applicant": "/paskyra/email/",
    "member": "/mano-organizacija/",
    "aedilis": "/balsavimai/",
    "root": "/admin/",
    **{f"example{number}": "/prasymai/" for number in range(1, 9)},
}
EACH = 1  # Visit this many pages per URL name. STAGES allows more, to cover each stage of an application.
STAGES = {"applications:detail": 8, "ballots:detail": 8, "admin:applications_application_overview": 8}
# A page's own parameters are read from its links and forms. These generic and unknown ones are tried everywhere.
PARAMETERS = {"q", "p", "o", "e", "all", "page", "next", "lang", "_popup", "_to_field", "_changelist_filters", "x[]"}
URLENCODED = "application/x-www-form-urlencoded"
# These URL names serve uploaded files, which must have one of the HARMLESS content types.
HANDED_OUT = {"media", "news:file", "applications:attachment"}
HARMLESS = {"application/pdf", "image/png", "image/jpeg", "image/webp", *OFFICE_KINDS.values()}
SAID = 'invalid-feedback|errorlist|role="status">[^<]|name="_edit"'
RUNS = re.compile(r"<q-fuzz|\b(href|action|formaction)\s*=\s*[\"']?\s*(javascript|data|vbscript):", re.IGNORECASE)


@pytest.fixture(scope="module")
def demo(module_rows):
    with module_rows():
        call_command("seed_demo", stdout=StringIO(), stderr=StringIO())
        root = factories.person("root@example.org", is_staff=True, is_superuser=True)
        # The database refuses to change a question's text afterwards.
        questions.opened(root, title=MARK, text=MARK, last_day=questions.in_days(1), files=[questions.pdf()])
        Client().post(reverse("account_reset_password"), {"email": "applicant@example.org"})
        Client().post(reverse("news:subscribe"), {"email": "skaitytoja@example.org"})
        write_markup_everywhere()


def write_markup_everywhere() -> None:
    """Prepend MARK to every user-written text field, unless the database refuses the change."""
    for model in apps.get_models():
        for field in model._meta.local_concrete_fields:
            if isinstance(field, LineField | LongTextField):
                text = Concat(Value(MARK), F(field.name))
                try:
                    with transaction.atomic(), allow_ballot_writes():
                        model._base_manager.update(**{field.name: Left(text, field.max_length or 10_000)})
                except Error:
                    pass
    # Renaming a tag also stores its new name. Each save of a member would otherwise do so, and rework the vocabulary.
    names = [TagName(key=normalised_name_expression(tag.name_lt), tag=tag) for tag in Tag.objects.all()]
    TagName.objects.bulk_create(names, ignore_conflicts=True)


class Visitor:
    """A crawler for one user that fuzzes each page, form and upload that no other visitor has tried."""

    def __init__(self, who: str, seen: Counter[str], tried: set[Any]) -> None:
        self.who = who
        self.seen = seen
        self.tried = tried
        self.faults: list[str] = []
        self.client = Client()
        if who:
            person = User.objects.get(email=f"{who}@example.org")
            self.client.force_login(person)

    def look_around(self, home: str, waiting: list[str]) -> None:
        """Crawl from `home` and the URLs in `waiting`, fuzzing each new page."""
        been: set[str] = set()
        self.seen[name_of(home)] = 0
        waiting = [home, *waiting]
        while waiting:
            path = urlsplit(waiting.pop(0)).path
            name = name_of(path)
            if path in been or not name or "logout" in name or self.seen[name] >= STAGES.get(name, EACH):
                continue
            been.add(path)
            with self.faults_noted(path):
                answer = self.client.get(path)
                if answer.status_code in (301, 302):
                    waiting.append(answer["Location"])
                elif answer.status_code == 200:
                    self.seen[name] += 1
                    page = Page(path, checked(answer), MARK)
                    waiting += page.links
                    self.ask(name, path, page)
                    for form in page.forms:
                        self.send(form)

    def ask(self, name: str, path: str, page: Page) -> None:
        """Request the page with fuzzed query parameters."""
        if self.is_new("get", name):
            names = {name for link in page.links for name, _value in parse_qsl(urlsplit(link).query, True)}
            names |= {name for form in page.forms if form.method == "get" for name in form.fields} | PARAMETERS
            pairs = st.lists(st.tuples(st.sampled_from(sorted(names)), ANYTHING), min_size=2, max_size=8)
            self.attempt(path, 1, pairs, lambda pairs: self.client.get(f"{path}?{encoded(pairs)}"))

    def send(self, form: Form) -> None:
        """Submit the form with fuzzed values, with invalid choices and with malformed files."""
        if form.method != "post" or not self.is_new(name_of(form.address), *form.fields):
            return
        filled_in = [(name, value.encode()) for name, value in form.fields.items()]
        changes = st.dictionaries(st.sampled_from([*form.fields, "x"]), st.lists(ANYTHING, max_size=2), max_size=3)

        def answer(changes: dict[str, list[bytes]]) -> Any:
            pairs = [pair for pair in filled_in if pair[0] not in changes]
            pairs += [(name, value) for name, values in changes.items() for value in values]
            return self.client.post(form.address, encoded(pairs), URLENCODED)

        self.attempt(form.address, 2, changes, answer)
        for name in sorted(form.choices):
            for values in ([], [b""], [b"x"]):  # Try no choice, an empty one and one that is not offered.
                with self.faults_noted(form.address, name, values), taken_back():
                    checked(answer({name: values}))
        for name in form.files:
            for file, content in FILES if self.is_new("upload", name) else FILES[:1]:
                with self.faults_noted(form.address, file, content[:60]), taken_back():
                    upload = SimpleUploadedFile("a", content)
                    upload.name = file
                    self.upload(form, name, upload)

    def upload(self, form: Form, name: str, file: SimpleUploadedFile) -> None:
        """Upload the file, and assert that it is either refused with a message or served harmlessly.

        Uploading a post's picture does not redirect, so a status message also counts as a response. So does a
        question's preview, which has the button `_edit`.
        """
        answer = self.client.post(form.address, {**form.fields, name: file}, follow=True)
        page = Page(form.address, checked(answer), MARK)
        assert answer.redirect_chain or re.search(SAID, answer.content.decode())
        for path in {urlsplit(link).path for link in page.links}:
            if name_of(path) in HANDED_OUT:
                served = self.client.get(path)
                assert served["Content-Type"] in HARMLESS
                assert served["X-Content-Type-Options"] == "nosniff"
                assert re.search("default-src '(none|self)'", served["Content-Security-Policy"])
                assert b"<script" not in b"".join(served) or served["Content-Type"] == "application/pdf"

    def is_new(self, *what: str) -> bool:
        """Record `what` as tried, and return whether this is the first time."""
        before = len(self.tried)
        self.tried.add(what)
        return len(self.tried) > before

    def attempt(self, address: str, times: int, values: st.SearchStrategy, answer: Callable[[Any], Any]) -> None:
        """Call `answer` with `times` generated values, checking each response and rolling back its writes."""
        sent: list[Any] = []
        cookies = self.client.cookies

        @given(values=values)
        @tries(times)
        def is_answered(values: Any) -> None:
            sent[:] = [values]
            self.client.cookies = copy(cookies)  # The previous attempt may have logged the client out.
            with taken_back():
                checked(answer(values))

        with self.faults_noted(address, sent):
            is_answered()
        self.client.cookies = cookies

    @contextmanager
    def faults_noted(self, address: str, *sent: Any) -> Iterator[None]:
        """Record an exception and continue, so that the test can report all failures at once."""
        try:
            yield
        except Exception as error:
            where = traceback.extract_tb(error.__traceback__)[-1]
            words = (
                f"{self.who or 'anybody'} at {address} with {sent}:\n  {error!r:.500} ({where.filename}:{where.lineno})"
            )
            self.faults.append(words)


def checked(answer: Any) -> str:
    """Assert that the response is not a server error and has no injected markup, and return its HTML or XML."""
    assert answer.status_code < 500
    content = b"".join(answer) if answer.streaming else answer.content
    if not re.search("html|[/+]xml", answer.get("Content-Type", "")):
        return ""
    text = content.decode()
    found = RUNS.search(text)
    assert found is None, text[max(found.start() - 200, 0) : found.end() + 50]
    return text


@pytest.fixture
def no_log():
    """Turn logging off, because the many expected refusals would flood the log."""
    logging.disable()
    yield
    logging.disable(logging.NOTSET)


def test_nothing_asked_or_sent_fails_or_comes_back_as_markup(demo, db, no_log):
    emailed = "\n".join(mail.text for mail in OutgoingMail.objects.all())
    start = re.findall(r"https?://[^/\s]+(/\S*)", emailed)
    for name, _pattern, _path in addresses(get_resolver()):
        with suppress(NoReverseMatch):  # URLs with arguments are reached through links instead.
            start.append(reverse(name))
    seen: Counter[str] = Counter()
    tried: set[Any] = set()
    faults = []
    for who, home in VISITORS.items():
        visitor = Visitor(who, seen, tried)
        visitor.look_around(home, start if who in ("", "root") else [])
        faults += visitor.faults
    assert "\n".join(faults) == ""
    # Check that each user reached their main pages.
    assert {"account_email", "edit-organisation", "ballots:detail", "applications:section", "admin:index"} <= set(seen)


# These URL arguments match no record. They are grouped by path converter.
NO_RECORDS: dict[str, list[Any]] = {
    "int": [0, 9**19, 9**30],
    "slug": ["-", "x" * 300, "0"],
    "string": ["\0", "{{x}}", "ž" * 300, MARK],
    "path": ["../../etc/passwd", "\0", "_5F/_", MARK, "9" * 40, "a\n"],
}


@pytest.mark.parametrize("who", ["", "root"])
def test_an_address_of_no_record_is_answered(demo, db, no_log, identity_read_once, who):
    visitor = Visitor(who, Counter(), set())
    for name, pattern, _path in addresses(get_resolver()):
        kinds = {
            key: type(kind).__name__.removesuffix("Converter").lower()
            for key, kind in pattern.pattern.converters.items()
        }
        for values in zip(*(NO_RECORDS[kind] for kind in kinds.values()), strict=False):
            with suppress(NoReverseMatch):
                path = reverse(name, kwargs=dict(zip(kinds, values, strict=True)))
                with visitor.faults_noted(path):
                    checked(visitor.client.get(path))
    assert "\n".join(visitor.faults) == ""
