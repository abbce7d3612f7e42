"""Tests of what surrounds every page of the desk: the link back, the tabs, and the components that pages share."""

from datetime import UTC, date, datetime

import pytest
from django.template import Context, Template
from django.urls import reverse
from django.utils import translation
from lxml import html

from cluster_portal.base.dates import day_in_words
from tests.support import factories

MEMBERS = "/admin/members/member/"


def links_back(response) -> list[str]:
    return html.fromstring(response.text).xpath("//a[@class='link back']/@href")


def tabs(response) -> list[str]:
    return html.fromstring(response.text).xpath("//nav[@class='tabs']/a/@href")


def test_a_page_leads_back_to_the_page_above_it(desk):
    overview = f"{MEMBERS}{factories.member('Alfa').pk}/"
    settings = reverse("admin:settings")
    above = {
        "/admin/": [],
        MEMBERS: [],
        overview: [MEMBERS],
        f"{overview}?_changelist_filters=q%3Dalfa": [f"{MEMBERS}?q=alfa"],
        f"{overview}change/": [overview],
        f"{overview}end/": [overview],
        settings: [],
        reverse("admin:colleagues"): [settings],
        reverse("admin:identity_identity_change", args=[1]): [settings],
    }
    assert {url: links_back(desk.get(url)) for url in above} == above


def test_the_pages_of_a_section_are_tabs_of_its_lists_only(desk):
    assert tabs(desk.get(MEMBERS)) == [MEMBERS, "/admin/members/user/"]
    assert tabs(desk.get(f"{MEMBERS}{factories.member('Alfa').pk}/change/")) == []
    assert tabs(desk.get(reverse("admin:questions"))) == [
        "/admin/applications/application/open/",
        "/admin/applications/application/",
        "/admin/applications/prospect/",
        "/admin/questions/",
    ]


@pytest.mark.parametrize("pk", [0, 10**30])
def test_the_overview_of_a_missing_record_is_not_found(desk, pk):
    assert desk.get(f"{MEMBERS}{pk}/").status_code == 404


@pytest.mark.parametrize(
    ("day", "language", "words"),
    [
        (date(2027, 2, 18), "en", "18 February"),
        (date(2027, 2, 18), "lt", "vasario 18 d."),
        (date(2026, 2, 18), "lt", "2026 m. vasario 18 d."),
        (datetime(2026, 12, 31, 23, tzinfo=UTC), "en", "1 January"),
        (None, "en", ""),
    ],
)
def test_a_day_in_words_has_its_year_unless_that_is_the_current_one(clock, day, language, words):
    clock.set(2027, 6, 1)
    with translation.override(language):
        assert day_in_words(day).replace("\N{NO-BREAK SPACE}", " ") == words


def test_a_date_tile_shows_the_local_day():
    moment = datetime(2027, 2, 17, 23, tzinfo=UTC)
    tile = html.fromstring(Template("{% load components %}{% date_tile moment %}").render(Context({"moment": moment})))
    assert tile.get("datetime") == "2027-02-18"
    assert tile.findtext("b") == "18"
