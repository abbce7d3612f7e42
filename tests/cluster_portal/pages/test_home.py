"""Tests of what the public home page shows, and of its limits of words and queries."""

import io
import re
from datetime import timedelta
from html import unescape

import pytest
from django.core.management import call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from cluster_portal.identity.models import Identity
from members.models import Member
from news.models import Post
from tests.support import factories
from tests.support.fees.factories import fee_settings
from tests.support.figures.factories import YEAR, answer
from tests.support.markup import markup, visible_words

pytestmark = pytest.mark.django_db
PICTURE = "![Cechas](/media/news/0123456789abcdef-1600x900.webp)"
# Each of these offers is in another group of the vocabulary.
OFFERS = ["CNC frezavimas", "miltelinis dažymas", "pakuotės", "baldai"]


def news(number: int, **fields) -> Post:
    """Create a published post. One with a higher number is newer."""
    usual = {"title_lt": f"Naujiena {number}", "body_lt": "Tekstas", "status": "published"}
    published_at = timezone.now() - timedelta(days=30 - number)
    return Post.objects.create(slug=f"naujiena-{number}", published_at=published_at, **{**usual, **fields})


def event(number: int, **fields) -> Post:
    """Create an event that starts in `number` days."""
    starts_at = timezone.now() + timedelta(days=number)
    return factories.event(f"renginys-{number}", starts_at=starts_at, **{"title_lt": f"Renginys {number}", **fields})


def text_of(html: str) -> str:
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", html)).split())


def sections(client, path: str = "/") -> dict[str, list[str]]:
    """Return the headings of the page's tiles, by the heading of their section."""
    found = {}
    for section in markup(client.get(path)).split('<section class="section')[1:]:
        title, *tiles = map(text_of, re.findall(r"<h[23][^>]*>(.*?)</h[23]>", section.partition("</section>")[0]))
        found[title] = tiles
    return found


def assert_within_limits(client) -> None:
    for path in ("/", "/en/"):
        with CaptureQueriesContext(connection) as queries:
            response = client.get(path)
        assert len(visible_words(response)) < 300
        assert len(queries) <= 10


def test_names_head_the_tiles_if_the_offers_mostly_repeat(client):
    for name, offer in {"Alfa": "nuoma", "Beta": "nuoma", "Gama": "studija"}.items():
        factories.member(name, offers=[offer])
    assert sections(client)["Nariai"] == ["Alfa", "Beta", "Gama"]


def test_a_product_does_not_pass_for_a_name_among_tiles_that_are_headed_by_names(client):
    factories.member("Alfa", offers=["biuro baldai"])
    factories.member("Beta")
    assert sections(client)["Nariai"] == ["Alfa", "Beta"]


def test_a_few_members_each_have_a_tile_that_is_headed_by_what_they_make(client):
    factories.member("Beta", offers=["vartai", "tvoros", "laiptai"], municipality_id="LT-25")
    factories.member("Alfa", offers=["tvoros"])
    factories.member("Gama")
    factories.member("Buvęs", status="former", offers=["lietos detalės"])
    assert sections(client)["Ką siūlo mūsų nariai"] == ["Tvoros", "Vartai, tvoros", "Gama"]
    page = markup(client.get("/"))
    assert '<span translate="no">Beta</span> · Marijampolė' in page
    assert 'translate="no">Gama</a>' in page
    assert re.findall(r'href="/nariai/\?offers=[^"]+">([^<]+)', page) == ["Tvoros"]


def test_members_without_offers_are_shown_by_name(client, founders):
    assert sections(client)["Nariai"] == [founder.name for founder in founders]


def test_twelve_members_are_shown_by_group_and_by_logo_once_their_offers_fill_a_row(client, vocabulary):
    call_command("seed_cluster", verbosity=0)
    for offer in OFFERS[:3] * 2:
        factories.member(offers=[offer])
    assert "?group=" not in client.get("/").text

    factories.member("Su logotipu", offers=OFFERS[3:], logo="logos/a.png", joined_on="2020-01-01")
    page = markup(client.get("/"))
    groups = re.findall(r'href="(/nariai/\?group=[^"]+)".*?<p class="meta">(\d+) nar', page)
    assert [count for _url, count in groups] == ["2", "2", "2", "1"]
    for url, count in groups:
        assert client.get(url.replace("/nariai/", "/api/v1/members")).json()["count"] == int(count)
    logos = page.partition('<ul class="logos">')[2].partition("</ul>")[0]
    assert logos.count("<li>") == 6
    assert "Su logotipu" in text_of(logos)
    assert "Visos grupės" not in page


def test_groups_that_fit_few_members_do_not_stand_for_the_cluster(client, vocabulary):
    for offer in [*OFFERS, *["masažai"] * 8]:
        factories.member(offers=[offer])
    page = client.get("/").text
    assert "?group=" not in page
    assert "Masažai" in page
    assert "?group=" not in client.get("/nariai/").text


def test_events_with_a_call_and_news_have_a_row_each_and_no_post_is_shown_twice(client):
    for number in (4, 2, 3, 1):
        event(number)
        news(number)
    factories.call()
    shown = sections(client)
    assert shown["Renginiai ir partnerių paieška"] == ["Renginys 1", "Renginys 2", "Stendas"]
    assert shown["Naujienos"] == ["Naujiena 4", "Naujiena 3", "Naujiena 2"]


def test_few_posts_share_a_row_unless_the_news_need_room_for_pictures(client):
    news(1)
    event(1)
    event(2)
    call = factories.call()
    assert sections(client)["Kas vyksta"] == ["Renginys 1", "Stendas", "Naujiena 1"]
    call.delete()
    news(2)
    news(3)
    assert sections(client)["Kas vyksta"] == ["Renginys 1", "Renginys 2", "Naujiena 3"]
    news(4, body_lt=PICTURE)
    assert sections(client)["Naujienos"] == ["Naujiena 4", "Naujiena 3", "Naujiena 2"]


def test_members_see_their_own_posts_and_no_invitation_to_join(client, founders):
    event(1, members_only=True)
    news(1, members_only=True)
    factories.call(members_only=True)
    assert list(sections(client)) == ["Nariai", "Tapkite klasterio nariu"]
    client.force_login(factories.person())
    assert list(sections(client)) == ["Nariai", "Tapkite klasterio nariu"]
    client.force_login(founders[0].voter)
    assert list(sections(client)) == ["Nariai", "Kas vyksta"]


def test_of_a_long_introduction_only_the_first_sentence_is_shown(client):
    first = "Klasteris įkurtas 2020 m. balandžio 27 d. Kaune."
    Identity.objects.update(introduction_lt=f"{first} Toliau pasakojame.", introduction_en="word " * 100)
    assert f'lang="lt">{first}</p>' in markup(client.get("/"))
    assert f'lang="en">{"word " * 24}word…</p>' in markup(client.get("/en/"))


@pytest.mark.parametrize(
    ("venue", "town"),
    [("Kaunas, Liepų g. 6", "Kaunas"), ("Gamykla, Liepų g. 6, Alytus", "Alytus"), ("Liepų g. 6", "Liepų g. 6")],
)
def test_an_events_venue_is_shortened_to_its_town(venue, town):
    assert Post(venue=venue).town == town


def test_the_page_has_under_300_words_and_at_most_ten_queries_with_6_and_with_300_members(client, vocabulary):
    call_command("seed_cluster", verbosity=0)
    assert_within_limits(client)

    call_command("make_members", 294, stdout=io.StringIO())
    fee_settings()
    for member in Member.objects.founders():
        answer(member, employees=10, turnover=900_000, exports=1000)
    Identity.objects.update(totals_year=YEAR, contact_person="Rasa Rasienė", contact_phone="+37060000100")
    for number in (1, 2, 3):
        event(number, title_lt="Suvirinimas robotais mažomis partijomis", places=20)
        news(number, title_lt="Penki nariai parodoje turės bendrą stendą", body_lt=PICTURE)
    factories.call()
    assert_within_limits(client)
    assert {"Ką siūlo mūsų nariai", "Naujienos", "Nariai"} < set(sections(client))
    assert 'href="/nariai/">Visos grupės' in markup(client.get("/"))
