"""Tests that public pages answer arbitrary parameters with few queries, readably and without a server error."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from members.directory.query import DirectoryQuery
from news.models import Post
from tests.support import factories
from tests.support.hostile_values import ANYTHING, encoded, tries

PATHS = [
    "/nariai/",
    "/en/members/",
    "/nariai/export.csv",
    "/nariai/export.json",
    "/paieska/",
    "/en/search/",
    "/naujienos/",
    "/api/v1/members",
    "/api/v1/news",
]
NAMES = ["q", "sort", "view", "page", "lang", "q[]", "x", *DirectoryQuery.LISTS]


@pytest.fixture
def something(db):
    factories.member("Alfa", municipality_id="LT-25", offers=["optika"], seeks=["LED"])
    Post.objects.create(slug="alfa", title_lt="Alfa", body_lt="Tekstas", status="published")


@pytest.mark.parametrize("path", PATHS)
def test_any_parameters_are_answered(client, something, path, django_assert_max_num_queries):
    @given(pairs=st.lists(st.tuples(st.sampled_from(NAMES), ANYTHING), min_size=1, max_size=6))
    @example(pairs=[("area", b"%d" % number) for number in range(900)])
    @example(pairs=[("q", b"a")] * 1200)
    @tries(30)
    def is_answered(pairs):
        with django_assert_max_num_queries(30) as queries:
            response = client.get(f"{path}?{encoded(pairs)}")
            content = b"".join(response) if response.streaming else response.content
        assert response.status_code in ((200, 400, 422) if path.startswith("/api/") else (200, 400))
        assert (len(content) > 20, dict(response.cookies)) == (True, {})
        assert sum(len(query["sql"]) for query in queries) < 100_000

    is_answered()


@pytest.mark.parametrize("name", ["sessionid", "csrftoken", "django_language", "messages"])
def test_a_cookie_that_the_database_cannot_hold_is_none(client, something, name):
    assert client.get("/nariai/", headers={"cookie": rf'{name}="\000abcdefgh12"'}).status_code == 200
