"""Tests of keeping the SQL of queries."""

from datetime import timedelta

import pytest
from django.utils import timezone, translation

from cluster_portal.base.database import fetch_union
from cluster_portal.base.kept_sql import NOW, kept_sql
from cluster_portal.desk import rows, start_page
from cluster_portal.desk.permissions import DeskArea, rights_of
from cluster_portal.identity.current import caching_identity, identity
from members.models import Member
from tests.support import factories
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db


def names(build) -> list[str]:
    return [name for (name,) in fetch_union([kept_sql(build)])]


def test_a_statement_is_kept_for_one_day_and_one_language(clock):
    clock.set(2027, 5, 4, 12)
    build = Member.objects.all
    first = kept_sql(build)
    assert kept_sql(build) is kept_sql(build)
    with translation.override("en"):
        assert kept_sql(build)[0] is not first[0]
    clock.move(days=1)
    assert kept_sql(build)[0] is not first[0]


@pytest.mark.parametrize("now", [lambda: NOW, timezone.now])
def test_the_time_is_that_of_each_run(clock, now):
    clock.set(2027, 5, 4, 12)
    factories.member("Alfa", edited_at=timezone.now() + timedelta(minutes=1))

    def build():
        return Member.objects.filter(edited_at__lte=now()).values_list("name")

    assert names(build) == []
    clock.move(minutes=1)
    assert names(build) == ["Alfa"]


def test_a_statement_is_not_kept_if_building_it_reads_the_database(alfa):
    def build():
        return Member.objects.filter(pk=Member.objects.latest("pk").pk).values_list("name")

    assert names(build) == ["Alfa"]
    factories.member("Beta")
    assert names(build) == ["Beta"]


def test_the_tests_notice_a_statement_that_depends_on_more_than_its_key():
    wanted = ["Alfa", "Beta"]

    def by_memory():
        return Member.objects.filter(name=wanted.pop())

    def by_identity():
        return Member.objects.filter(name=identity().name_lt)

    with caching_identity():
        identity()
        for build in (by_memory, by_identity):
            kept_sql(build)
            with pytest.raises(AssertionError, match="A kept statement depends on"):
                kept_sql(build)


def test_the_tests_notice_a_statement_that_reads_through_an_empty_cache():
    with pytest.raises(AssertionError, match="A kept statement depends on this cached query"):
        kept_sql(lambda: Member.objects.filter(name=identity().name_lt))


@pytest.mark.parametrize("areas", [DeskArea.values, *([area] for area in DeskArea.values)])
def test_no_source_of_the_start_page_depends_on_more_than_its_key(client, monkeypatch, areas):
    """The second visit reuses, and so checks, even the statements of the sources that are empty."""
    monkeypatch.setattr(rows, "exists_for_each", lambda statements: [True] * len(statements))
    fees.fee_settings()
    client.force_login(factories.person(is_staff=True, desk_areas=areas))
    for _visit in range(2):
        assert client.get("/admin/?show=housekeeping").status_code == 200


def test_a_change_of_areas_changes_the_list_at_once(coordinator):
    factories.member("Alfa")
    before = rights_of(coordinator), start_page.open_setup_items(coordinator)
    coordinator.desk_areas = [DeskArea.NEWS]
    assert rights_of(coordinator) != before[0]
    assert len(start_page.open_setup_items(coordinator)) < len(before[1])
