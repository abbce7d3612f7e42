"""Tests of several hosts that share only PostgreSQL, Valkey and a bucket, as docs/operations.md describes."""

import io
import os
import signal
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

import pytest
import requests
from django.conf import settings as portal_settings
from django.test import Client
from django.urls import reverse
from mechanicalsoup import StatefulBrowser
from PIL import Image

from cluster_portal.identity.models import Identity, SecondFactor
from cluster_portal.local_services.processes import Child, stop, wait_until
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.tasks import deliver
from members.models import Member, Municipality, Representative, User
from tests.support import factories
from tests.support.processes import (
    as_the_portal,
    database_url,
    eventually,
    free_port,
    in_procfile,
    s3_bucket,
    smtp_server,
)

PDF = b"%PDF-1.4\n1 0 obj<</Type/Catalog>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"
ANNOUNCED = 400  # This many emails are queued when a host dies.
MAILS_AT_ONCE = 2  # A worker can have this many emails in flight, whose delivery is then uncertain.
AFTERWARDS = 2  # Each person saves this many times after a host has died.


class Host:
    """A web server and a worker as in the Procfile, with their own folder.

    The web server has only one process, so that it starts faster.
    """

    def __init__(self, folder: Path, environment: dict[str, str]) -> None:
        port = free_port()
        self.url = f"http://127.0.0.1:{port}"
        (folder / "static").mkdir(parents=True)
        environment = {**environment, "PORT": str(port), "DATA_DIR": str(folder)}
        self.web = Child("web", in_procfile("web", "--workers", "1"), folder, env=environment)
        self.worker = Child("worker", in_procfile("worker", "--hostname", f"{folder.name}@%h"), folder, env=environment)

    def is_there(self) -> bool:
        return "Listening at" in self.web.log.read_text() and " ready." in self.worker.log.read_text()

    def turns(self) -> int:
        """Return how many times the delivery task appears in the worker's log."""
        return self.worker.log.read_text().count("mail.tasks.deliver[")

    def die(self) -> None:
        """Kill the host's processes without any clean-up, as a power cut would."""
        for child in (self.web, self.worker):
            os.killpg(child.process.pid, signal.SIGKILL)
            child.process.wait()


@pytest.fixture
def hosts(transactional_db, tmp_path, inbox) -> Iterator[list[Host]]:
    with as_the_portal(), s3_bucket() as storage_url, smtp_server(inbox) as email_url:
        environment = {
            **os.environ,
            "DJANGO_SETTINGS_MODULE": "tests.support.task_log_settings",
            "DATABASE_URL": database_url(),
            "STORAGE_URL": storage_url,
            "EMAIL_URL": email_url,
            "DEMO": "0",
            # Generous timeouts keep the results the same on a machine under load.
            "EMAIL_TIMEOUT": "60",
            "STATEMENT_TIMEOUT": "60",
        }
        both = [Host(tmp_path / name, environment) for name in ("first", "second")]
        children = [child for host in both for child in (host.web, host.worker)]
        try:
            wait_until(lambda: all(host.is_there() for host in both), children, 120, "the hosts")
            yield both
        finally:
            stop(children, 1)


class Person(StatefulBrowser):
    """A logged-in browser whose cookies are valid on both hosts."""

    def __init__(self, user: User) -> None:
        super().__init__()
        client = Client()
        client.force_login(user)
        self.session.cookies.set(portal_settings.SESSION_COOKIE_NAME, client.session.session_key, domain="127.0.0.1")

    def fill_in(self, address: str, **typed) -> requests.Response:
        """Open the URL, fill in and submit its form, and return the response."""
        opened = self.open(address)
        assert opened.status_code == 200, opened.text
        self.select_form("main form[method=post]")
        for name, value in typed.items():
            self[name] = value
        answer = self.submit_selected()
        assert answer.status_code == 200, answer.text
        return answer


def file(name: str, content: bytes) -> io.BytesIO:
    """Return an in-memory file for upload."""
    chosen = io.BytesIO(content)
    chosen.name = name
    return chosen


def picture() -> bytes:
    content = io.BytesIO()
    Image.new("RGB", (300, 200), "green").save(content, "PNG")
    return content.getvalue()


def keep_saving(browser: Person, page: str, hosts: list[str], has_died: Event) -> str:
    """Save an organisation's page repeatedly, moving to the next host when one does not respond.

    Return the last summary whose saving was confirmed.
    """
    number = afterwards = 0
    while afterwards < AFTERWARDS:
        one_more = has_died.is_set()
        number = number + 1
        try:
            answer = browser.fill_in(hosts[0] + page, summary_lt=f"Santrauka {number}")
        except requests.RequestException:
            hosts = hosts[1:]
            continue
        assert f"Santrauka {number}" in answer.text
        afterwards += one_more
    return f"Santrauka {number}"


def test_two_hosts_are_one_portal_and_one_of_them_may_die(hosts, inbox, settings):
    first, second = hosts
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    coordinator = factories.person("coordinator@example.org", is_staff=True, is_superuser=True)
    applicant = factories.person("applicant@example.org")
    draft = factories.application(applicant)
    members = [factories.member(municipality=Municipality.objects.first(), summary_lt="Sena") for _ in range(3)]
    owners = [factories.person() for _ in members]
    for member, owner in zip(members, owners, strict=True):
        Representative.objects.create(member=member, user=owner, role="owner")
    page = f"/nariai/{members[0].slug}/"
    assert {requests.get(host.url + page).status_code for host in hosts} == {200}

    # A session is valid on both hosts, and a change on one host is visible on the other within a second.
    desk = reverse("admin:members_member_change", args=[members[0].pk])
    Person(coordinator).fill_in(second.url + desk, summary_lt="Nauja", logo=file("logo.png", picture()))
    time.sleep(1)
    logo = Member.objects.get(pk=members[0].pk).logo.url
    seen = requests.get(first.url + page).text
    assert "Nauja" in seen
    assert logo in seen
    assert requests.get(first.url + logo).headers["Content-Type"].startswith("image/")
    person = Person(applicant)
    attachments = f"/prasymai/{draft.pk}/attachments/"
    person.fill_in(first.url + attachments, file=file("planas.pdf", PDF))
    assert person.open(f"{second.url}{attachments}{draft.attachments.get().pk}/").content == PDF

    # One host dies under load. Only the people it was serving notice, and they move to the other host, which has all
    # the data.
    turns = first.turns()
    has_died = Event()
    pages = [f"/mano-organizacija/{member.slug}/" for member in members]
    ways = [[first.url, second.url], [first.url, second.url], [second.url]]
    with ThreadPoolExecutor(len(members)) as at_once:
        saving = [
            at_once.submit(keep_saving, Person(owner), page, way, has_died)
            for owner, page, way in zip(owners, pages, ways, strict=True)
        ]
        queue_mails(
            key="announced",
            recipients=[Recipient(f"narys{number}@example.org", "lt") for number in range(ANNOUNCED)],
            template="account/email/login_code",
            context={"code": "1"},
        )
        try:
            eventually(lambda: first.turns() > turns)
            first.die()
        finally:
            has_died.set()
    saved = Member.objects.in_bulk([member.pk for member in members])
    assert [saved[member.pk].summary_lt for member in members] == [last.result() for last in saving]

    def all_went() -> bool:
        deliver.delay(sweep=True)  # Celery beat would send this task.
        return not OutgoingMail.objects.filter(status="queued").exists()

    eventually(all_went)
    eventually(lambda: OutgoingMail.objects.exclude(status="sent").count() <= MAILS_AT_ONCE)
    mails = OutgoingMail.objects.count()
    unknown = OutgoingMail.objects.exclude(status="sent").count()
    copies = Counter(message["Message-ID"] for _recipient, message in inbox.mails)
    assert set(copies.values()) == {1}
    assert mails - unknown <= len(copies) <= mails
