"""Tests of turning the joint projects among the outcomes of 2.0.0 into projects."""

from datetime import date

import pytest
from lxml import html

from news.models import Post
from news.projects.converting import convert_outcomes
from news.projects.reports import project_rows
from tests.support import factories
from tests.support.news.answers import logged_in
from tests.support.news.registrations import edit

pytestmark = pytest.mark.django_db
DAY = date(2026, 5, 5)


def outcome(member, slug: str = "stendas", **fields) -> Post:
    call = factories.call(slug, **{"outcome": "Laimėjome", "outcome_on": DAY, **fields})
    call.project_members.add(member)
    return call


def test_only_a_joint_project_is_converted_and_only_once(desk, members):
    outcome(members["Alfa"])
    outcome(members["Alfa"], "juodrastis", status="draft")
    failed = outcome(members["Beta"], "nepavyko", is_joint_project=False)
    factories.call("naujas", outcome="Įrašyta po atnaujinimo")
    convert_outcomes()
    convert_outcomes()
    converted = [(one.status, one.starts_on, one.ends_on, one.participants) for one in Post.objects.projects()]
    assert sorted(converted) == [(status, DAY, DAY, [members["Alfa"]]) for status in ("draft", "members")]
    assert "Dalyvavę nariai: Beta" in desk.get(f"/admin/news/post/{failed.pk}/").text


def test_only_the_desk_sees_who_took_part_until_the_project_is_saved(desk, client, members):
    outcome(members["Beta"])
    convert_outcomes()
    project = Post.objects.projects().get()
    reader = logged_in("alfa")

    def reveals() -> list[bool]:
        names_member = ["Beta" in reader.get(path).text for path in ("/projektai/", project.get_absolute_url())]
        return [*names_member, project.get_absolute_url() in reader.get("/nariai/beta/").text]

    assert reveals() == [False] * 3
    assert "Beta" in desk.get(f"/admin/news/post/{project.pk}/").text
    assert "Kol kas juos mato tik" in desk.get(f"/admin/news/post/{project.pk}/change/").text
    edit(desk, project)
    assert reveals() == [True] * 3
    assert client.get(project.get_absolute_url()).status_code == 404


def test_the_report_still_has_the_whole_outcome():
    typed = "Laimėjome užsakymą. " * 49 + "Pabaiga."
    outcome(factories.member(), outcome=typed)
    convert_outcomes()
    assert [row.values[0] for row in project_rows(DAY.year)] == [typed]


def test_the_outcome_reads_as_it_was_typed(members):
    typed = "# 1: 2*3*4 m <b>lentynos</b> _A_ &amp; B"
    outcome(members["Alfa"], outcome=typed)
    convert_outcomes()
    assert html.fromstring(Post.objects.projects().get().html).text_content() == typed
