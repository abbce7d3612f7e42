"""Tests that the benchmarks run, compare correctly and write a complete bench.json. Speed is not tested."""

import json
import os
import subprocess
import sys
import tempfile
import threading
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import urlsplit

import django
import pytest
from django.core.management import call_command
from django.urls import resolve

from cluster_portal.local_services.folder import ROOT
from cluster_portal.mail import delivery, outbox
from members.directory.query import PAGE_SIZE
from members.models import Member
from tests.benchmarks import (
    account_forms,
    actions,
    backups,
    bench,
    catalogue,
    desk_visits,
    directory,
    exports,
    growth,
    load,
    logged_in,
    mail_work,
    prepare,
    queries,
    questions,
    soak,
    statement,
    waiting,
)
from tests.benchmarks.figures import Figure, table, write
from tests.benchmarks.visit import Browser
from tests.released import COMMITS, PREVIOUS_VERSION
from tests.support.mail.sink import point_mailer_at
from tests.support.processes import Inbox, database_url, smtp_server
from tests.support.savepoints import taken_back
from tests.support.sql_statements import writing

KEYS = ["name", "value", "unit", "reference", "reference_value", "ratio", "goal", "ok"]


@pytest.fixture
def short_folder():
    """Provide a temporary folder with a short path, because Chromium's socket path is limited to 108 bytes."""
    with tempfile.TemporaryDirectory(prefix="b-") as folder:
        yield Path(folder)


def test_a_quick_run_writes_every_figure_and_leaves_nothing_behind(tmp_path, short_folder):
    run = subprocess.run(
        [sys.executable, "-m", "tests.benchmarks", "--quick", "--output", "bench.json", "visit"],
        cwd=tmp_path,
        env={**os.environ, "TMPDIR": str(short_folder), "PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
        timeout=900,
    )
    assert run.returncode == 0, run.stderr
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert [list(figure) for figure in figures] == [KEYS] * len(figures)
    names = [figure["name"] for figure in figures]
    assert len(set(names)) == len(names) >= 3
    assert [name for name in names if name not in run.stdout] == []
    assert [figure["name"] for figure in figures if figure["reference"] and figure["value"] <= 0] == []
    assert list(short_folder.glob("portal-bench-*")) == []


@pytest.fixture
def portal(transactional_db, monkeypatch, settings):
    """Make the suites use the test database, with a few extra members, and send emails immediately."""
    for module in (prepare, catalogue, desk_visits, logged_in, queries, questions, statement):
        for name in ("copy", "use"):
            monkeypatch.setattr(module, name, lambda *databases: None, raising=False)
    monkeypatch.setattr(django, "setup", lambda: None)
    monkeypatch.setattr(outbox, "trigger_delivery", delivery.deliver_due)
    call_command("seed_cluster")
    call_command("make_members", 4)
    with smtp_server(Inbox()) as url:
        point_mailer_at(settings, urlsplit(url).port)
        yield


@pytest.mark.parametrize(
    ("program", "arguments"),
    [
        (account_forms.main, [1]),
        (mail_work.main, ["queue", 2]),
        (mail_work.main, ["bulk_create", 2]),
        (mail_work.main, ["deliver", 2]),
        (mail_work.main, ["reference", 2]),
        (catalogue.create_records, [[10]]),
        (desk_visits.main, [["10:1"]]),
        (questions.main, [1, [10]]),
        (statement.main, [10, 1, [10]]),
        (backups.create_records, [6, 11, 1]),
        (queries.main, [[*dict(directory.PAGES).values(), *exports.FILES, *exports.PAGES], ["one"]]),
    ],
)
def test_what_a_suite_does_in_the_portal_works(program, arguments, portal):
    program(*arguments)


def test_every_action_that_people_wait_for_is_timed(portal, monkeypatch):
    monkeypatch.setattr(actions, "IMPORTED", 2)
    monkeypatch.setattr(actions, "CREDITS_OF_A_MONTH", 10)
    monkeypatch.setattr(actions, "PHOTOGRAPHS", 1)
    stopwatch = actions.Stopwatch()
    for action in actions.TO_ALL_MEMBERS:
        with taken_back():
            action(stopwatch)
    for action in actions.EVERYDAY:
        action(stopwatch)
    assert len(stopwatch.times) == 12
    assert waiting.GOALS.keys() - stopwatch.times.keys() == {"the first start", waiting.MEMORY, *waiting.PAGES}


def test_the_coordinators_recurring_work_is_timed(portal, monkeypatch):
    monkeypatch.setattr(growth, "SUBSCRIBERS", 3)
    stopwatch = actions.Stopwatch()
    for action in growth.MOST_MS:
        action(stopwatch)
    growth.import_again(stopwatch)
    assert len(stopwatch.times) == 25


def test_only_a_guarded_time_is_behind_when_it_is_slower_than_in_the_previous_release():
    times = {
        "ours": {"a log-in": 116, "the first start": 115, "a vote": 200},
        "previous": {"a log-in": 100, "the first start": 100, "a vote": 100},
    }
    figures = list(waiting.compare(times.get, "ours", "previous", rounds=1))
    assert [(figure.ratio, figure.ok) for figure in figures] == [(1.16, False), (1.15, True), (2, True)]
    assert figures[0].reference == f"version {PREVIOUS_VERSION}"


def test_without_the_previous_releases_commit_the_times_stand_alone(monkeypatch):
    monkeypatch.setitem(COMMITS, PREVIOUS_VERSION, "1" * 40)
    monkeypatch.setattr(waiting, "measure_demo", lambda _bench: {waiting.MEMORY: 400})
    monkeypatch.setattr(waiting, "measure_actions", lambda _bench: {"a log-in": 200})
    monkeypatch.setattr(waiting, "measure_pages", lambda _bench: {})
    figures = waiting.measure(SimpleNamespace(effort=bench.QUICK, note=print))
    assert list(figures) == [Figure(waiting.MEMORY, 400, "MB"), Figure("a log-in", 200, "ms")]


def test_what_the_portal_is_compared_with_reads_its_tables(portal):
    member = Member.objects.first()
    asks = (
        "import sys; from tests.benchmarks.reference import application; from django.test import Client;"
        "print(*[Client().get(path, headers={'host': '127.0.0.1'}).status_code for path in sys.argv[1:]])"
    )
    answers = subprocess.run(
        [sys.executable, "-c", asks, "/", f"/{member.slug}/"],
        env={**os.environ, "DATABASE_URL": database_url()},
        cwd=ROOT,
        capture_output=True,
        text=True,
    )
    assert answers.stdout.split() == 2 * ["200"], answers.stderr


def test_the_pages_for_a_member_are_measured_logged_in(portal, live_server):
    session = logged_in.create_records(10)
    paths = [path for _name, its_paths, _share in logged_in.PAGES for path in its_paths]
    port = urlsplit(live_server.url).port
    assert len(load.run(port, paths, 1, count=len(paths), seconds=0, session=session).latencies) == len(paths)
    with pytest.raises(load.WrongAnswer, match="302"):
        load.run(port, ["/nariams/"], 1, count=1, seconds=0)


def test_a_soak_finds_its_pages_and_forms(portal, live_server):
    """Each view is visited once for each kind of visit, in Lithuanian."""
    visits = {
        (kind, resolve(urlsplit(path).path).view_name): (session, path)
        for kind, pages in soak.create_records(1, 1).items()
        for session, path in pages
        if not path.startswith("/en/")
    }
    visitor = soak.Portal.__new__(soak.Portal)  # without the processes that it starts
    visitor.port, visitor.times, visitor.errors = urlsplit(live_server.url).port, defaultdict(list), []
    for number, ((kind, _view), (session, path)) in enumerate(visits.items()):
        visitor.visit(kind, session, path, number, 0)
    assert {kind for kind, _view in visits} == visitor.times.keys() == soak.SHARES.keys()
    assert visitor.errors == []


@pytest.mark.parametrize(
    ("value", "reference", "limits", "ratio", "goal", "ok"),
    [
        (70, 100, {"ratio_at_least": 0.7}, 0.7, "at least 0.7 of it", True),
        (69, 100, {"ratio_at_least": 0.7}, 0.69, "at least 0.7 of it", False),
        (30, 10, {"ratio_at_most": 3}, 3, "at most 3 times it", True),
        (31, 10, {"ratio_at_most": 3}, 3.1, "at most 3 times it", False),
        (6, 6, {"ratio_at_most": 1, "at_most": 6}, 1, "at most 6 KB, the same as it", True),
        (6, 5, {"ratio_at_most": 1, "at_most": 6}, 1.2, "at most 6 KB, the same as it", False),
        (7, 7, {"ratio_at_most": 1, "at_most": 6}, 1, "at most 6 KB, the same as it", False),
        (5, None, {"ratio_at_least": 0.7}, None, "at least 0.7 of it", False),
        (0, None, {"at_most": 0}, None, "at most 0 KB", True),
        (99, 1, {}, 99, "", True),
    ],
)
def test_a_figure_is_judged_by_its_goal(value, reference, limits, ratio, goal, ok):
    figure = Figure("f", value, "KB", "r", reference, **limits)
    assert (figure.ratio, figure.goal, figure.ok) == (ratio, goal, ok)


def test_statements_that_write_or_lock_are_told_from_those_that_read():
    reads = [
        "SELECT 1",
        "\nWITH a AS (SELECT 'UPDATE x') TABLE a",
        "SAVEPOINT s",
        "SELECT updated_at FROM b WHERE c = (SELECT 1)",
    ]
    writes = [
        " insert INTO a VALUES (1)",
        "WITH gone AS (\nDELETE FROM a RETURNING *) SELECT * FROM gone",
        "LOCK TABLE a",
    ]
    locks = [f"SELECT * FROM a FOR {how}" for how in ("UPDATE OF a", "NO KEY UPDATE", "SHARE", "KEY SHARE SKIP LOCKED")]
    assert writing([*reads, *writes, *locks]) == [*writes, *locks]


def test_what_is_behind_its_goal_is_marked(tmp_path):
    figures = [Figure("slow", 1, "requests/s", "a quick one", 3, ratio_at_least=0.5), Figure("told", 12345.678, "ms")]
    lines = table(figures).splitlines()
    assert (lines[1][:13], lines[2][:13]) == ("BEHIND  slow ", "        told ")
    assert lines[-1] == "1 of 1 goals are missed."
    write(figures, tmp_path / "bench.json")
    assert json.loads((tmp_path / "bench.json").read_text())["figures"][0] == dict(
        zip(KEYS, ["slow", 1, "requests/s", "a quick one", 3, 0.3333, "at least 0.5 of it", False], strict=True)
    )


def test_the_reference_lists_as_many_members_a_page_as_the_directory():
    assert bench.PAGE_SIZE == PAGE_SIZE


class Site(BaseHTTPRequestHandler):
    """Serves a page with an ETag, a cacheable style sheet, an image without an ETag and a third-party script."""

    FILES = {
        "/": (
            b'<link rel="stylesheet" href="/s.css"><link rel="canonical" href="/not-loaded">'
            b'<script src="http://cdn.invalid/x.js"></script>',
            {"ETag": '"1"', "Content-Type": "text/html"},
        ),
        "/s.css": (
            b"a{background:url(i/p.svg)}b{background:url(data:x)}",
            {"Cache-Control": "max-age=9, immutable", "Content-Type": "text/css"},
        ),
        "/i/p.svg": (b"<svg/>", {"Content-Type": "image/svg+xml"}),
        "/broken": (b"whole", {"Content-Length": "9"}),
    }

    server: SiteServer

    def do_GET(self):
        self.server.asked.append(self.path)
        if self.path not in self.FILES:
            self.send_error(500)
            return
        body, headers = self.FILES[self.path]
        same = self.headers["If-None-Match"] == headers.get("ETag", "")
        self.send_response(304 if same else 200)
        for name, value in {"Content-Length": str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"" if same else body)

    def log_message(self, *arguments):
        """Suppress the request log."""


class SiteServer(ThreadingHTTPServer):
    """An HTTP server that records the requested paths."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Site)
        self.asked: list[str] = []


@pytest.fixture
def site():
    server = SiteServer()
    thread = threading.Thread(target=server.serve_forever)
    thread.start()
    yield server
    server.shutdown()
    thread.join()
    server.server_close()


def test_a_visit_loads_what_a_browser_would(site):
    browser = Browser(site.server_port)
    first, asked = browser.visit("/"), site.asked[:]
    repeat = browser.visit("/")
    assert (asked, site.asked[len(asked) :]) == (["/", "/s.css", "/i/p.svg"], ["/", "/i/p.svg"])
    assert browser.other_hosts == {"cdn.invalid"}
    assert 0 < repeat.carried < first.carried
    assert first.unpacked == first.carried


def test_a_round_asks_as_often_as_it_says_and_waits_for_every_answer(site):
    round_ = load.run(site.server_port, ["/", "/i/p.svg"], 3, count=7, seconds=30)
    assert (len(round_.latencies), sorted(site.asked)) == (7, ["/"] * 4 + ["/i/p.svg"] * 3)
    assert 0 < max(round_.latencies) <= round_.seconds
    assert round_.rate == 7 / round_.seconds


def test_a_round_begins_nothing_once_its_time_is_over(site):
    assert len(load.run(site.server_port, ["/"], 2, count=1000, seconds=0).latencies) == 2


@pytest.mark.parametrize("path", ["/broken", "/nowhere"])
def test_a_wrong_answer_is_no_measurement(site, path):
    with pytest.raises(load.WrongAnswer):
        load.run(site.server_port, [path], 1, count=1, seconds=1)
