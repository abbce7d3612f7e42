"""Tests of the home page's picture and totals, which the coordinator chooses in the cluster's data."""

import re

import pytest
from django.core.files.storage import default_storage
from django.test import Client

from cluster_portal.identity.models import Identity
from tests.support.figures.factories import YEAR, answer
from tests.support.identity.desk import faults, filled_in, page, png, save, stored, upload
from tests.support.markup import markup
from tests.support.news.pages.factories import page as own_page

pytestmark = pytest.mark.django_db


def test_a_picture_needs_a_description_and_is_kept_until_it_has_one(desk, django_capture_on_commit_callbacks):
    refused = save(desk, "texts", picture=upload(png(1600, 1200)))
    assert list(faults(refused)) == ["picture_alt_lt"]
    (token,) = re.findall('name="picture-kept" value="([^"]+)"', markup(refused))
    desk.post(page("texts"), {**filled_in(refused), "picture-kept": token, "picture_alt_lt": "Cechas"})
    files = stored("picture", "small_picture")
    home = markup(Client().get("/"))
    assert 'alt="Cechas"' in home
    assert 'class="hero-drawing"' not in home
    for name in files:
        assert name in home
        assert Client().get(f"/media/{name}").getvalue().startswith(b"RIFF")

    save(desk, "texts", headline_lt="Kita")
    assert stored("picture", "small_picture") == files

    with django_capture_on_commit_callbacks(execute=True):
        save(desk, "texts", **{"picture-clear": "on"})
    assert stored("picture", "small_picture", "picture_alt_lt") == ("", "", "")
    assert not any(default_storage.exists(name) for name in files)
    assert 'class="hero-drawing"' in markup(Client().get("/"))


def test_the_preview_shows_a_chosen_picture_without_storing_it(desk):
    shown = save(desk, "texts", picture=upload(png(40, 30)), picture_alt_lt="Cechas", _preview="home lt")
    assert re.search(r'<img src="data:image/webp;base64,[^"]+" alt="Cechas">', markup(shown))
    assert not Identity.objects.get().picture


def test_the_preview_has_the_links_to_the_clusters_own_pages(desk):
    projects = own_page(linked_from="menu")
    assert projects.get_absolute_url() in markup(save(desk, "texts", _preview="home lt"))


def test_what_is_no_picture_is_refused(desk):
    assert list(faults(save(desk, "texts", picture=upload("Tekstas"), picture_alt_lt="Cechas"))) == ["picture"]


def test_the_totals_are_public_only_while_the_coordinator_has_chosen_their_year(desk):
    for _ in range(4):
        answer(turnover=500_000)
    assert "mln." not in Client().get("/").text
    save(desk, "texts", totals_year=YEAR)
    assert f"apyvarta {YEAR}\N{NO-BREAK SPACE}m." in Client().get("/").text
    save(desk, "texts", totals_year="")
    assert "mln." not in Client().get("/").text


def test_each_year_says_which_totals_have_enough_answers(desk):
    for _ in range(3):
        answer(turnover=500_000, employees=5)
    assert f"{YEAR}\N{NO-BREAK SPACE}m.: nėra rodytinų sumų" in desk.get(page("texts")).text
    answer(turnover=500_000, employees=5)
    assert f"{YEAR}\N{NO-BREAK SPACE}m.: darbuotojai 20, apyvarta 2" in desk.get(page("texts")).text
