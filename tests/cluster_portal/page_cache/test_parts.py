"""Tests that a cached part is reused only while it is what the function would return."""

import pytest
from django.db import transaction
from django.http import HttpResponse
from django.utils import translation

from cluster_portal.page_cache.pages import PageCacheMiddleware
from cluster_portal.page_cache.parts import cached_part
from members.models import Area

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("keeping")]


@cached_part
def area_names(count: int = 1) -> list[str]:
    return [area.name for area in Area.objects.order_by("slug")[:count]]


@pytest.fixture
def during(rf):
    """Return a function that calls `action` during a request with a session, and returns its result."""

    def run(action, method="GET"):
        results = []

        def view(request):
            results.append(action())
            return HttpResponse()

        PageCacheMiddleware(view)(rf.generic(method, "/", headers={"cookie": "sessionid=x"}))
        return results[0]

    return run


def test_a_part_is_made_once_for_its_arguments_language_and_day(during, django_assert_num_queries, clock):
    Area.objects.update(name_lt="Sritis", name_en="Area")
    during(area_names).append("changed by the caller")
    during(area_names).append("changed by the next caller")
    with django_assert_num_queries(1):
        assert during(area_names) == ["Sritis"]
    assert during(lambda: (area_names(2), area_names(count=3))) == (["Sritis"] * 2, ["Sritis"] * 3)
    with translation.override("en"):
        assert during(area_names) == ["Area"]
    clock.move(hours=25)
    with django_assert_num_queries(2):
        during(area_names)


def test_a_change_shows_at_once_and_an_uncommitted_one_only_to_its_writer(during):
    def rename(name):
        Area.objects.update(name_lt=name)
        return area_names()

    def preview():
        with transaction.atomic():
            names = rename("Peržiūra")
            transaction.set_rollback(True)
        return names, area_names()

    during(area_names)
    assert rename("Komanda") == ["Komanda"]
    assert during(area_names) == ["Komanda"]
    assert during(preview) == (["Peržiūra"], ["Komanda"])
    assert during(lambda: rename("Forma"), "POST") == ["Forma"]
