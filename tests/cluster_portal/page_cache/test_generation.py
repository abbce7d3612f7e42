"""Tests that the cache generation changes exactly when data on public pages changes, whoever changes it."""

import io
import re
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, time, timedelta
from threading import Event

import psycopg2
import pytest
from django.core.management import call_command
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from applications.models import AdmissionTerms, Application, DecisionRule, FormQuestion
from applications.workflow import admission
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import Announcement, Subscription
from cluster_portal.page_cache.generation import BYTES_MAX, Generation, query_generation
from members.models import Area, County, FeeClass, FeeSettings, Member, Municipality, Tag
from news.models import Post
from tests.support import factories
from tests.support.fees.factories import fee_settings
from tests.support.processes import database_url

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def alfa():
    return factories.member("Alfa", offers=["LED"])


def sql(statement: str):
    with connection.cursor() as cursor:
        cursor.execute(statement)


def copy_in():
    with connection.cursor() as cursor:
        cursor.copy_expert(
            "COPY members_area (slug, name_lt, name_en, description_lt, description_en, position) FROM STDIN",
            io.StringIO("nauja\tNauja\tNew\t\t\t9\n"),
        )


def roll_back_a_part():
    """In one transaction, roll a change back to a savepoint and then make another change."""
    with transaction.atomic():
        try:
            with transaction.atomic():
                Member.objects.update(phone="+37060000000")
                raise ZeroDivisionError
        except ZeroDivisionError:
            pass
        Area.objects.update(position=3)


CHANGES = {
    "save": lambda: Member.objects.get().save(),
    "update": lambda: Member.objects.update(summary_lt="Kitaip"),
    "bulk_create": lambda: Post.objects.bulk_create([Post(slug="a", title_lt="A", body_lt="A")]),
    "areas of a member": lambda: Member.objects.get().areas.set(Area.objects.all()[:1]),
    "area": lambda: Area.objects.update(name_en="Other"),
    "new area": lambda: Area.objects.create(slug="nauja", name_lt="Nauja", name_en="New"),
    "removed area": lambda: require_not_none(Area.objects.first()).delete(),
    "municipality": lambda: Municipality.objects.filter(pk="LT-25").update(name_en="Other"),
    "county": lambda: County.objects.update(name_en="Other"),
    "tag": lambda: Tag.objects.get().rename("šviestuvai", "lights"),
    "deletion": lambda: Member.objects.all().delete(),
    "decision rule": lambda: DecisionRule.objects.create(voting_days=9),
    "identity": lambda: Identity.objects.update(licence="zero"),
    "class of fee": lambda: FeeClass.objects.create(amount=600),
    "entry fee": lambda: FeeSettings.objects.update(entry_fee=50),
    "terms of admission": lambda: AdmissionTerms.objects.create(pk=1, asks_papers=True),
    "question for applicants": lambda: FormQuestion.objects.create(label_lt="Kas?"),
    "a command": lambda: call_command("make_members", 1, stdout=io.StringIO()),
    "SQL": lambda: sql("UPDATE members_member SET website = 'https://alfa.lt'"),
    "COPY": copy_in,
    "TRUNCATE": lambda: sql("TRUNCATE news_post CASCADE"),
    "after a savepoint": roll_back_a_part,
}


@pytest.mark.slow
@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_every_change_makes_another_generation(change, alfa):
    before = query_generation()
    change()
    assert query_generation() != before


@pytest.mark.slow
def test_an_admission_and_its_decision_make_another_generation(founders, coordinator, applicant):
    approved = factories.approved(applicant, coordinator, founders)
    seen = [query_generation()]
    admission.admit(approved, coordinator)
    seen.append(query_generation())
    Application.objects.filter(pk=approved.pk).update(decided_at=timezone.now())  # The member's page shows this date.
    seen.append(query_generation())
    assert len(set(seen)) == 3


def test_what_no_public_page_shows_leaves_the_generation_alone(founders, coordinator, client):
    before = query_generation()
    draft = factories.application(factories.person())
    Application.objects.filter(pk=draft.pk).update(motivation="Kita")
    Subscription.objects.choose("a@example.org", Announcement.NEWS, True, "lt")
    client.force_login(coordinator)
    client.get("/admin/")
    assert query_generation() == before


def test_what_is_rolled_back_or_not_yet_committed_leaves_the_generation_alone(alfa):
    before = query_generation()
    with transaction.atomic():
        Member.objects.update(summary_lt="Kitaip")
        transaction.set_rollback(True)
    assert query_generation() == before
    with psycopg2.connect(database_url()) as other, other.cursor() as cursor:
        cursor.execute("UPDATE members_member SET summary_lt = 'Kitaip'")
        assert query_generation() == before
    other.close()
    assert query_generation() != before


@pytest.mark.parametrize("members_only", [False, True])
def test_a_planned_post_that_comes_due_makes_another_generation(clock, members_only):
    soon = timezone.now() + timedelta(hours=1)
    Post.objects.create(
        slug="a", title_lt="A", body_lt="A", status="published", members_only=members_only, published_at=soon
    )
    Post.objects.create(slug="b", title_lt="B", body_lt="B", published_at=soon - timedelta(seconds=0.1))
    before = query_generation()
    clock.set_to(soon - timedelta(milliseconds=1))
    assert query_generation() == before
    clock.set_to(soon)
    assert query_generation() != before


@pytest.mark.parametrize("days", [5, 11])
def test_a_project_makes_another_generation_when_it_starts_and_after_its_last_day(clock, days):
    today = timezone.localdate()
    factories.project(starts_on=today + timedelta(days=5), ends_on=today + timedelta(days=10))
    midnight = timezone.make_aware(datetime.combine(today + timedelta(days=days), time()))
    clock.set_to(midnight - timedelta(milliseconds=1))
    before = query_generation()
    clock.set_to(midnight)
    assert query_generation() != before


def test_an_event_makes_another_generation_when_registration_closes_when_it_starts_and_when_it_ends(clock):
    def at(moment):
        clock.set_to(moment)
        return query_generation()

    event = factories.event(last_day=timezone.localdate() + timedelta(days=5))
    closing = timezone.make_aware(datetime.combine(event.last_day + timedelta(days=1), time()))
    seen = [
        (at(moment - timedelta(milliseconds=1)), at(moment)) for moment in (closing, event.starts_at, event.ends_at)
    ]
    assert [before != after for before, after in seen] == [True] * 3
    assert seen[0][1] == seen[1][0]


def test_a_new_year_makes_another_generation_because_last_years_news_then_shows_its_year(clock):
    new_year = timezone.make_aware(datetime(2031, 1, 1))
    published_at = new_year - timedelta(days=3)
    Post.objects.create(slug="a", title_lt="A", body_lt="A", status="published", published_at=published_at)
    clock.set_to(new_year - timedelta(milliseconds=1))
    before = query_generation()
    clock.set_to(new_year)
    assert query_generation() != before


def test_changes_at_once_neither_wait_nor_hide_one_another(alfa):
    """Three open transactions commit in a different order than they began. Each commit starts a new generation."""
    others = [psycopg2.connect(database_url(), options="-c lock_timeout=500ms") for _ in range(3)]
    try:
        for number, other in enumerate(others):
            with other.cursor() as cursor:
                cursor.execute(
                    "UPDATE members_area SET position = position + 1 WHERE id = (SELECT id FROM members_area"
                    " ORDER BY slug OFFSET %s LIMIT 1)",
                    [number],
                )
        seen = [query_generation()]
        for number in (1, 2, 0):
            others[number].commit()
            seen.append(query_generation())
            Member.objects.update(summary_lt=f"Kitaip {number}")  # This deletes the marks that it can see.
            seen.append(query_generation())
    finally:
        for other in others:
            other.close()
    assert len(set(seen)) == 7


def test_the_marks_do_not_pile_up(alfa):
    for number in range(30):
        Member.objects.update(summary_lt=f"Kitaip {number}")
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM public_mark")
        assert cursor.fetchone()[0] == 1


def test_only_the_first_statement_of_a_transaction_writes_a_mark(alfa):
    """Otherwise a long import would leave a dead row for each statement, and get slower and slower."""
    marks = set()
    with transaction.atomic(), connection.cursor() as cursor:
        for number in range(3):
            Member.objects.filter(pk=alfa.pk).update(employees=number)
            cursor.execute("SELECT mark FROM public_mark")
            marks.update(cursor.fetchall())
    assert len(marks) == 1


def test_a_process_asks_at_most_twice_a_second(alfa, settings, monkeypatch):
    settings.PAGE_CACHE = True
    process = Generation()
    for moment in (1000.0, 1000.5, 1001.0):
        with CaptureQueriesContext(connection) as queries:
            for later in (0, 0.25, 0.49):
                monkeypatch.setattr("cluster_portal.page_cache.generation.monotonic", lambda now=moment + later: now)
                assert len({process.current() for _ in range(20)}) == 1
        assert len(queries) == 1
    process.expire()
    with CaptureQueriesContext(connection) as queries:
        process.current()
    assert len(queries) == 1


def test_what_is_made_is_kept_for_its_generation_alone():
    process = Generation()
    process.reset(("one",))
    process.cache_if_current((("before",), "a"), "old", 3)
    process.cache_if_current((("one",), "b"), "new", 3)
    assert process.entries == {(("one",), "b"): "new"}
    process.reset(("two",))
    assert process.entries == {}


def test_where_there_is_no_more_room_the_others_go():
    process = Generation()
    process.reset(("one",))
    for number in range(10_000):
        process.cache_if_current((("one",), number), number, 16_384)
        assert process.entries[("one",), number] == number
        assert len(process.entries) <= BYTES_MAX // 16_384


def test_nobody_waits_for_another_ones_question_to_the_database(settings, monkeypatch):
    """While one thread's read is slow, another reads for itself. The slow thread's stale result is discarded."""
    settings.PAGE_CACHE = True
    process = Generation()
    asking = Event()
    answered = Event()

    def slow() -> tuple[str]:
        asking.set()
        assert answered.wait(30)
        return ("old",)

    monkeypatch.setattr("cluster_portal.page_cache.generation.query_generation", slow)
    with ThreadPoolExecutor(1) as other:
        first = other.submit(process.current)
        assert asking.wait(30)
        monkeypatch.setattr("cluster_portal.page_cache.generation.query_generation", lambda: ("new",))
        seen = process.current()
        answered.set()
        assert (seen, first.result(30), process.value) == (("new",), ("old",), ("new",))


@pytest.mark.slow
def test_every_table_that_a_public_page_reads_is_watched(client, founders, coordinator, applicant):
    """If a public page starts to read another table, this fails until that table has the trigger."""
    admitted = admission.admit(factories.approved(applicant, coordinator, founders), coordinator)
    member = Member.objects.get(name=admitted.name)
    member.offers = ["LED"]
    member.municipality_id = "LT-25"
    member.save()
    post = require_not_none(Post.objects.first())
    fee_settings()
    Identity.objects.update(totals_year=2025)
    paths = [
        "/",
        "/apie/",
        "/kaip-prisijungti/",
        "/nariai/",
        "/nariai/?q=narys&offers=led&county=LT-MR&area=bendradarbiavimas",
        "/nariai/?view=map",
        "/nariai/?view=matches",
        member.get_absolute_url(),
        "/en/members/",
        f"/en/members/{member.slug}/",
        "/naujienos/",
        post.get_absolute_url(),
        "/naujienos/atom.xml",
        "/sitemap.xml",
        "/api/v1/members",
        "/api/v1/news",
        f"/api/v1/members/{member.slug}",
        "/paieska/?q=narys",
        "/atviri-duomenys/",
        "/itraukti/",
        "/itraukti/siena/",
        "/asmens-duomenys/",
        factories.event(places=5).get_absolute_url(),
        factories.project(members=[member]).get_absolute_url(),
        "/projektai/",
        "/renginiai/",
        "/renginiai/kalendorius.ics",
        "/api/v1/events",
    ]
    with CaptureQueriesContext(connection) as queries:
        assert [client.get(path).status_code for path in paths] == [200] * len(paths)
    asked = " ".join(query["sql"] for query in queries)
    read_tables = set(
        re.findall(r"""(?:FROM|JOIN) "?((?:identity|members|news|applications|public|mail)_\w+)""", asked)
    )
    with connection.cursor() as cursor:
        cursor.execute("SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgname LIKE 'public_changed%'")
        watched = {table for (table,) in cursor}
    # A member's addresses change only together with its own row.
    assert read_tables - watched <= {"members_memberaddress"}
    assert len(read_tables) >= 8
    assert "identity_identity" in read_tables
