"""Tests that exported member lists match the API, need few queries and are safe to open in a spreadsheet."""

import csv
import io
import json
import re
from contextlib import ExitStack

import pytest
from django.conf import settings
from django.core.management import call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils.translation import override

from cluster_portal.base.concurrency import Busy, ConcurrencyLimit
from members.models import Area, Member
from tests.support import factories

pytestmark = pytest.mark.django_db


def sent(client, path: str) -> str:
    return b"".join(client.get(path)).decode()


def test_the_file_holds_what_the_api_says_in_the_same_order(client, settings):
    settings.SITE_URL = "https://klasteris.example"
    for number in range(7):
        place = ["LT-25", None][number % 2]
        member = factories.member(
            f"Narys {number}",
            municipality_id=place,
            offers=["LED", f"a{number}"],
            logo=["", "logos/a.png"][number % 2],
            summary_en=["", "Summary"][number % 2],
        )
        member.areas.set(Area.objects.all()[: number % 3])
    for path, language in (("/nariai/", "lt"), ("/en/members/", "en")):
        said = client.get(f"/api/v1/members?lang={language}").json()
        assert json.loads(sent(client, f"{path}export.json")) == {"count": 7, "results": said["results"]}
        member = Member.objects.get(name="Narys 1")
        assert said["results"][1]["url"] == f"https://klasteris.example{path}{member.slug}/"
        assert said["results"][1]["logo"] == "https://klasteris.example/media/logos/a.png"
    assert json.loads(sent(client, "/nariai/export.json?kind=other")) == {"count": 0, "results": []}


def test_a_members_areas_are_in_the_clusters_order(client):
    areas = [Area.objects.create(slug=slug, position=place) for slug, place in (("a", 3), ("b", 1), ("c", 2))]
    factories.member("Alfa").areas.set(areas)
    assert ";b|c|a;" in sent(client, "/nariai/export.csv")
    assert client.get("/api/v1/members/alfa").json()["areas"] == ["b", "c", "a"]


@pytest.mark.parametrize("kind", ["csv", "json"])
def test_a_file_of_many_members_takes_as_many_statements_as_one_of_few(client, kind):
    counts = []
    for _round in range(2):
        for _number in range(10):
            factories.member(municipality_id="LT-25", offers=["LED"]).areas.set(Area.objects.all()[:2])
        with CaptureQueriesContext(connection) as queries:
            text = sent(client, f"/nariai/export.{kind}")
        counts.append(len(queries))
        assert text.count("LED") == Member.objects.count()
    assert counts[0] == counts[1] <= 6  # Two of the queries only begin and end a transaction.


@pytest.mark.parametrize(
    ("path", "limit"),
    [
        ("/nariai/export.csv", "views.EXPORTS"),
        ("/en/members/export.json?kind=other", "views.EXPORTS"),
        ("/nariai/katalogas.pdf", "catalogue.views.CATALOGUES"),
        ("/nariai/alfa/share.png", "social_image.PICTURES"),
    ],
)
def test_who_comes_when_too_many_are_served_is_told_when_to_come_again(client, path, limit, monkeypatch):
    factories.member("Alfa")
    monkeypatch.setattr(f"members.directory.{limit}", full := ConcurrencyLimit(1))
    with full.occupy_slot():
        answer = client.get(path)
    page = answer.content.decode()
    assert (answer.status_code, answer["Retry-After"]) == (503, "10")
    assert ("in a moment" if path.startswith("/en/") else "po akimirkos") in page
    assert f'href="{path}"' in page
    again = client.get(path)
    assert (again.status_code, len(b"".join(again)) > 20) == (200, True)


def test_nginx_limits_how_often_one_client_asks_for_what_is_made_each_time(client):
    """These views must accept only GET, because nginx applies a different rate limit to form submissions."""
    site = (settings.BASE_DIR / "deploy/nginx/portal.conf").read_text()
    places = dict(re.findall(r"^location (?:~ )?(\S+) \{\n +limit_req zone=(\w+) ", site, re.M))
    [files] = [place for place, zone in places.items() if zone == "client_files"]
    assert places["/"] == "client_pages"
    names = ("members:csv", "members:json", "members:catalogue", "members:picture", "sitemap", "sitemap-file")
    parts: dict[str, list[str | int]] = {"members:picture": ["alfa"], "sitemap-file": [2]}
    for language in ("lt", "en"):
        with override(language):
            paths = [reverse(name, args=parts.get(name)) for name in names]
            assert [path for path in paths if not re.search(files, path)] == []
            assert {client.post(path).status_code for path in paths} == {405}
            assert not re.search(files, reverse("members:list"))


def test_phone_numbers_are_written_as_they_are_dialled(client):
    for phone in (
        "+370 612 34567",
        "8 37 123456",
        "+1 202-555-0143",
        "+370 5 212 3456 ext. 12",
        "+44 20 7946 0018 x3",
        "",
    ):
        factories.member(phone=phone)
    rows = csv.DictReader(io.StringIO(sent(client, "/nariai/export.csv")), delimiter=";")
    written = ["", "+12025550143", "+37037123456", "+37052123456 ext. 12", "+37061234567", "+442079460018 x3"]
    assert sorted(row["phone"] for row in rows) == written


def test_so_many_at_once_so_many_wait_and_nobody_more(monkeypatch):
    monkeypatch.setattr(ConcurrencyLimit, "SECONDS", 0)
    limit = ConcurrencyLimit(at_once=2, waiting=1)
    for _round in range(2):
        with ExitStack() as working:
            for _number in range(2):
                working.enter_context(limit.occupy_slot())
            with pytest.raises(Busy), limit.occupy_slot():  # The wait times out and frees its place in the queue.
                pass
        with limit.occupy_slot():
            pass


FORMULAS = ["=1+1", "+1", "-1", "@A1", "＝1+1", "＋1", "－1", "＠A1", "'=1", "''＝1"]


def test_no_cell_is_a_formula_in_figures_of_any_width_and_each_is_read_back(client, tmp_path):
    for text in FORMULAS:
        factories.member(f"{text} Alfa", summary_lt=text, description_lt=f"{text}\nAntra", offers=[text])
    Member.objects.filter(name="=1+1 Alfa").update(address="\t=1+1", legal_name="\r=1+1")
    text = sent(client, "/nariai/export.csv")
    rows = list(csv.DictReader(io.StringIO(text.removeprefix("\ufeff"), newline=""), delimiter=";"))
    assert len(rows) == len(FORMULAS)
    for row in rows:
        assert {cell[0] for cell in row.values() if cell}.isdisjoint("=+-@＝＋－＠\t\r")
    Member.objects.filter(name="=1+1 Alfa").update(address="=1+1", legal_name="=1+1")
    file = tmp_path / "nariai.csv"
    file.write_text(text, newline="")
    call_command("import_members", file, stdout=(said := io.StringIO()))
    assert said.getvalue().endswith(f"0 added, 0 updated, {len(FORMULAS)} unchanged.\n")
