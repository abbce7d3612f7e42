"""Soak test (`make soak`): a steady mix of requests to the portal, run as in production.

Requests start on a fixed schedule, so a slow portal does not get less load. Run as a program, this module creates the
database and prints the pages to visit.
"""

import json
import os
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from random import Random
from statistics import median
from urllib.parse import urlencode

import django
import psycopg2
from mechanicalsoup import StatefulBrowser

from cluster_portal.local_services.processes import Child, port_is_free, stop, wait_until
from tests.benchmarks.bench import Bench, memory
from tests.benchmarks.figures import Figure
from tests.benchmarks.load import Round
from tests.support.processes import free_port, in_procfile

MEMBERS = ("usual",)
DATABASE = "soak"
RATE = 40  # This many visits start each second.
AT_ONCE = 100  # At most this many visits are in progress at once.
# This is the percentage of each kind of visit.
SHARES = {"public page": 70, "search": 8, "feed or API": 6, "page of somebody logged in": 14, "form": 2}
SUBSCRIBERS = 500  # They are emailed a post that is published a third of the way through the run.
# The Procfile needs one PostgreSQL connection for each web thread and worker process, and two for short tasks.
CONNECTIONS = 3 * 4 + 2 + 2


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the errors, times, memory, connections and emails of one long run. SOAK_SECONDS sets its length."""
    seconds = float(os.environ.get("SOAK_SECONDS") or bench.effort.soak)
    usual = bench.effort.usual
    addresses = json.loads(bench.run("tests.benchmarks.soak", str(usual), str(seconds)).splitlines()[-1])
    with Portal(bench) as portal:
        bench.note(f"{RATE} visits a second for {seconds:.0f} s")
        portal.visit_all(addresses, seconds)
        left, sent = portal.mail_left(), portal.sent.read_text().count("m")
    for error in portal.errors[:20]:
        bench.note(error)
    yield Figure("visits", sum(map(len, portal.times.values())), "visits")
    yield Figure("visits that failed", len(portal.errors), "visits", at_most=0)
    for kind, times in portal.times.items():
        name = f"{kind}, p95, {usual:,} members"
        goal = 100 if kind == "public page" else None
        yield Figure(name, Round(times, seconds).p95, "ms", "its median", Round(times, seconds).p50, at_most=goal)
    early, late = portal.memory_of_the_fastest_growing()
    yield Figure("memory of the process that grew most", late, "MB", "in the second fifth", early, ratio_at_most=1.1)
    yield Figure("processes that did not live through it", portal.replaced(), "processes", at_most=0)
    yield Figure("connections to PostgreSQL", max(portal.connections), "connections", at_most=CONNECTIONS)
    yield Figure("emails sent", sent, "emails")
    yield Figure("emails left in the queue", left, "emails", at_most=0)


class Portal:
    """A context manager that runs the Procfile's three processes and an SMTP server, and collects measurements."""

    def __init__(self, bench: Bench) -> None:
        self.bench, self.port, mail = bench, free_port(), free_port()
        self.sent = bench.folder / "soak-mails"
        self.environment = bench.environment(
            DATABASE, EMAIL_URL=f"smtp://127.0.0.1:{mail}", PORT=str(self.port), TRUSTED_PROXY_COUNT="1"
        )
        sink = [sys.executable, "-m", "tests.benchmarks.mail_sink", str(mail), str(self.sent)]
        commands = {"soak-mail": sink, **{name: in_procfile(name) for name in ("web", "worker", "beat")}}
        logs = bench.services.logs
        self.children = [Child(name, command, logs, env=self.environment) for name, command in commands.items()]
        self.times: dict[str, list[float]] = defaultdict(list)
        self.errors: list[str] = []
        self.memory: list[dict[int, float]] = []
        self.connections: list[int] = []

    def __enter__(self) -> Portal:
        worker = self.children[2].log
        wait_until(
            lambda: not port_is_free(self.port) and " ready." in worker.read_text(), self.children, 120, "the portal"
        )
        return self

    def __exit__(self, *exception: object) -> None:
        stop(self.children, 15)

    def visit_all(self, addresses: dict[str, list[tuple[str, str]]], seconds: float) -> None:
        """Start each visit on schedule, and sample the processes once a second."""
        random = Random(1)
        kinds = random.choices(list(SHARES), list(SHARES.values()), k=int(RATE * seconds))
        begun = time.perf_counter()
        with ThreadPoolExecutor(AT_ONCE) as visitors:
            for number, kind in enumerate(kinds):
                due = begun + number / RATE
                time.sleep(max(0, due - time.perf_counter()))
                visitors.submit(self.visit, kind, *random.choice(addresses[kind]), number, due)
                if number % RATE == 0:
                    visitors.submit(self.look)

    def visit(self, kind: str, session: str, path: str, number: int, due: float) -> None:
        """Make one visit from a distinct client IP address, and record its time and any error."""
        client = f"198.18.{number // 250 % 250}.{number % 250}"
        try:
            if kind == "form":
                status = self.fill_in(session, path, number, client)
            else:
                headers = {"Cookie": f"sessionid={session}"} if session else {}
                headers |= {"X-Forwarded-For": client, "Accept-Encoding": "br"}
                with closing(HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
                    connection.request("GET", path, headers=headers)
                    answer = connection.getresponse()
                    answer.read()
                    status = answer.status
            if status != 200:
                self.errors.append(f"{path}: {status}")
        except Exception as error:  # Every kind of failure is counted.
            self.errors.append(f"{path}: {error!r}")
        self.times[kind].append(time.perf_counter() - due)

    def fill_in(self, session: str, path: str, number: int, client: str) -> int:
        """Open a form, submit it with a new value and return the status, or 422 if the form was rejected."""
        browser = StatefulBrowser()
        browser.session.headers["X-Forwarded-For"] = client
        if session:
            browser.session.cookies.set("sessionid", session, domain="127.0.0.1")
        browser.open(f"http://127.0.0.1:{self.port}{path}")
        browser.select_form("main form[method=post]")
        name, text = ("summary_lt", f"Santrauka {number}") if session else ("email", f"skaitytojas{number}@example.org")
        browser[name] = text
        answer = browser.submit_selected()
        return answer.status_code if answer.history else 422  # An accepted form redirects.

    def look(self) -> None:
        """Record each process's memory and the number of database connections."""
        self.memory.append({pid: size for child in self.children[1:] for pid, size in memory(child).items()})
        self.connections.append(
            self.ask("SELECT count(*) - 1 FROM pg_stat_activity WHERE datname = current_database()")
        )

    def ask(self, question: str) -> int:
        """Run an SQL query and return its single value."""
        with closing(psycopg2.connect(self.bench.database_url(DATABASE))) as connection, connection.cursor() as cursor:
            cursor.execute(question)
            return cursor.fetchone()[0]

    def mail_left(self) -> int:
        """Return the number of emails that are still unsent after waiting for Celery beat's next sweep."""
        until = time.monotonic() + 30
        while left := self.ask("SELECT count(*) FROM mail_outgoingmail WHERE status <> 'sent'"):
            if time.monotonic() > until:
                break
            time.sleep(0.5)
        return left

    def memory_of_the_fastest_growing(self) -> tuple[float, float]:
        """Return the early and late memory, in MB, of the process that grew most.

        Early is the second fifth of the run, when everything has warmed up. Late is the last fifth.
        """
        fifth = len(self.memory) // 5
        early, late = self.memory[fifth : 2 * fifth + 1], self.memory[-fifth - 1 :]
        lasting = [pid for pid in self.memory[0] if all(pid in seen for seen in self.memory)]
        sizes = [(median(seen[pid] for seen in early), median(seen[pid] for seen in late)) for pid in lasting]
        return max(sizes, key=lambda size: size[1] / size[0])

    def replaced(self) -> int:
        """Return the number of processes that did not exist for the whole run."""
        times = Counter(pid for seen in self.memory for pid in seen)
        return sum(seen < len(self.memory) for seen in times.values())


def create_records(members: int, seconds: float) -> dict[str, list[tuple[str, str]]]:
    """Create a database copy with users and ballots, and return the (session key, path) pairs by kind of visit."""
    from datetime import timedelta

    from django.urls import reverse
    from django.utils import timezone, translation

    from applications.models import Application
    from cluster_portal.base.required import require_not_none
    from cluster_portal.mail.models import Subscription
    from members.models import Member, Representative
    from news.models import Post
    from tests.benchmarks.activity import create_activity, session_key
    from tests.benchmarks.prepare import copy, use

    copy(f"members_{members}", DATABASE)
    use(DATABASE)
    coordinator = create_activity(ballots=10)
    Subscription.objects.bulk_create(
        Subscription(address=f"skaito{number}@example.org", announcement="news", wanted=True, language="lt")
        for number in range(SUBSCRIBERS)
    )
    Post.objects.create(
        slug="naujiena",
        title_lt="Naujiena",
        body_lt="Tekstas.",
        status="published",
        published_at=timezone.now() + timedelta(seconds=seconds / 3),
    )

    everybody: dict[str, list[str]] = {
        "public page": [],
        "search": [],
        "feed or API": ["/api/v1/members", "/api/v1/news"],
    }
    slugs = list(Member.objects.public().order_by("?").values_list("slug", flat=True)[:100])
    for language in ("lt", "en"):
        with translation.override(language):
            directory, search = reverse("members:list"), reverse("search")
            lists = [directory + query for query in ("", "?page=2", "?view=map", "?kind=company", "?sort=joined")]
            others = [reverse(name) for name in ("home", "about", "how-to-join", "news:list", "open-data")]
            members_pages = [reverse("members:detail", args=[slug]) for slug in slugs]
            # This gives the three groups equal weight.
            everybody["public page"] += [*20 * others, *20 * lists, *members_pages]
            words = ("metalas", "lazerių", "Kauno", "prezicika", "pakuočių gamyba", "aidylis")
            everybody["search"] += [
                f"{page}?{urlencode({'q': word})}" for page in (directory, search) for word in words
            ]
            everybody["feed or API"].append(reverse("news:feed"))
    visits = {kind: [("", path) for path in paths] for kind, paths in everybody.items()}

    entries = [
        (session_key(one.user), reverse("edit-organisation", args=[one.member.slug]))
        for one in Representative.objects.filter(role="owner").select_related("user", "member")[:50]
    ]
    voter = session_key(require_not_none(Member.objects.founders().first()).representatives.get().user)
    ballots = [
        reverse("ballots:list"),
        *(reverse("ballots:detail", args=[one.pk]) for one in Application.objects.all()),
    ]
    lists = ["index", *(f"{name}_changelist" for name in ("members_member", "applications_application", "news_post"))]
    desk = [reverse(f"admin:{name}") for name in lists]
    visits["page of somebody logged in"] = [
        *entries,
        *5 * [(voter, path) for path in ballots],
        *10 * [(session_key(coordinator), path) for path in desk],
    ]
    visits["form"] = [*entries, *len(entries) * [("", reverse("news:subscribe"))]]
    return visits


if __name__ == "__main__":
    django.setup()
    print(json.dumps(create_records(int(sys.argv[1]), float(sys.argv[2]))))
