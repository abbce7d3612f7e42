"""Tests of projects on the site: their list, their page, and the places that link to them."""

from datetime import date

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from lxml import html

from members.models import Member
from tests.support import factories
from tests.support.news.answers import logged_in
from tests.support.news.pages.factories import page

pytestmark = pytest.mark.django_db


def titles_by_heading(client) -> dict[str, list[str]]:
    sections = html.fromstring(client.get("/en/projects/").text).xpath("//main//section")
    return {
        section.findtext("h2"): [title.text_content().strip() for title in section.iter("h3")] for section in sections
    }


def test_a_project_is_current_until_its_last_day_has_passed(client, clock):
    clock.set(2031, 6, 30, 23)
    factories.project("senas", starts_on=date(2020, 1, 1), ends_on=date(2031, 6, 29))
    factories.project("baigiasi", ends_on=date(2031, 6, 30))
    factories.project("nuolatinis")
    factories.project("busimas", starts_on=date(2032, 1, 1), ends_on=date(2033, 1, 1))
    factories.project("juodrastis", status="draft")
    assert titles_by_heading(client) == {
        "Current projects": ["Nuolatinis", "Busimas", "Baigiasi"],
        "Finished projects": ["Senas"],
    }
    states = {"senas": "Finished", "baigiasi": "Under way", "busimas": "Planned"}
    for slug, state in states.items():
        assert state in client.get(f"/en/projects/{slug}/").text


def test_the_menu_and_the_sitemap_have_the_list_only_while_the_reader_has_a_project(client, members):
    def has_link(reader) -> bool:
        return 'href="/projektai/"' in reader.get("/apie/").text

    member = logged_in("alfa")
    factories.project("juodrastis", status="draft")
    assert (has_link(member), member.get("/projektai/").status_code) == (False, 404)
    factories.project("vidinis", members_only=True)
    assert (has_link(member), has_link(client), client.get("/projektai/").status_code) == (True, False, 404)
    assert "/projektai/" not in client.get("/sitemap.xml").text
    factories.project()
    assert has_link(client)
    assert "/en/projects/</loc>" in client.get("/sitemap.xml").text
    assert "/renginiai/" not in client.get("/apie/").text


def test_a_project_is_linked_from_its_members_and_found_but_is_no_news(client, members):
    factories.project(members=[members["Alfa"]])
    for path in ("/nariai/alfa/", "/paieska/?q=robotai", "/sitemap.xml"):
        assert "/projektai/robotai/" in client.get(path).text
    for path in ("/nariai/beta/", "/", "/naujienos/", "/naujienos/atom.xml", "/api/v1/news"):
        assert "Robotai" not in client.get(path).text


def test_an_own_page_keeps_its_address_and_stands_in_for_the_list_until_there_is_a_project(client):
    page("projektai", body_lt="Mūsų darbai")
    assert client.get("/projektai/").url == "/p/projektai/"
    factories.project()
    assert "Robotai" in client.get("/projektai/").text
    assert "Mūsų darbai" in client.get("/p/projektai/").text


@pytest.mark.parametrize("path", ["/en/projects/", "/en/projects/robotai/"])
@pytest.mark.parametrize(
    ("budget", "support", "statement"),
    [(100, None, None), (100, 80, "Co-funded"), (None, 80, "Co-funded"), (100, 100, "Funded")],
)
def test_the_emblem_and_the_statement_come_with_the_support(client, path, budget, support, statement):
    factories.project(budget=budget, eu_support=support)
    beside_emblem = html.fromstring(client.get(path).text).xpath("//p[img[contains(@src, '/eu.')]]")
    expected = [f"{statement} by the European Union"] if statement else []
    assert [line.text_content().strip() for line in beside_emblem] == expected


def test_a_member_that_has_left_is_named_without_a_link(client, members):
    factories.project(members=members.values(), outside_partners="<b>Kolegija</b>\n\nInstitutas")
    Member.objects.filter(name="Gama").update(status="former")
    rows = html.fromstring(client.get("/projektai/robotai/").text).xpath("//main//ul[@class='card']/li")
    assert [(row.text_content().split()[0], row.xpath(".//a/@href")) for row in rows] == [
        ("Alfa", ["/nariai/alfa/"]),
        ("Beta", ["/nariai/beta/"]),
        ("Gama", []),
        ("<b>Kolegija</b>", []),
        ("Institutas", []),
    ]


def test_more_projects_and_members_need_no_more_queries(client, members):
    def count_queries() -> list[int]:
        counts = []
        for path in ("/projektai/", "/projektai/robotai/", "/nariai/alfa/"):
            with CaptureQueriesContext(connection) as queries:
                client.get(path)
            counts.append(len(queries))
        return counts

    first = factories.project(members=[members["Alfa"]])
    count_queries()
    few = count_queries()
    first.project_members.set(members.values())
    for slug in ("antras", "trecias"):
        factories.project(slug, members.values())
    assert count_queries() == few
