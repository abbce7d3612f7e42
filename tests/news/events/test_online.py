"""Tests of online events, whose link can be added after the announcement and is sent to everyone with a place."""

import pytest

from news.events import registering
from news.models import Post, Registration
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.moments import at
from tests.support.news.registrations import edit, entry, mails, register

pytestmark = pytest.mark.django_db
LINK = "https://meet.example.org/a"


@pytest.mark.parametrize(
    ("venue", "link", "where", "is_online"),
    [
        ("", "", "Nuotoliu (nuorodą atsiųsime vėliau)", True),
        ("", LINK, "Nuotoliu", True),
        ("Nuotoliu", "", "Nuotoliu (nuorodą atsiųsime vėliau)", True),
        ("Nuotoliu", LINK, "Nuotoliu", True),
        ("MS Teams", LINK, "MS Teams", True),
        ("Kaunas", LINK, "Kaunas arba nuotoliu", True),
        ("Kaunas ir nuotoliu", LINK, "Kaunas ir nuotoliu", True),
        ("Kaunas", "", "Kaunas", False),
        ("Nuotolinių studijų centras, Vilnius", "", "Nuotolinių studijų centras, Vilnius", False),
    ],
)
def test_the_page_and_the_api_say_where_it_is(desk, client, venue, link, where, is_online):
    edit(desk, factories.event(), venue=venue, online_url=link)
    assert f"<br>{where}</p>" in markup(client.get("/naujienos/mokymai/"))
    assert client.get("/api/v1/events").json()["results"][0]["is_online"] == is_online


def test_a_link_that_comes_later_reaches_everybody_who_has_or_gets_a_place(desk, clock):
    event = factories.event(venue="", places=1)
    (ona,) = register(event, "ona")
    register(event, "jonas")
    assert "nuorodą atsiųsime vėliau" in mails("ona")[0].text
    clock.set_to(at(8, 9))
    assert "trūksta prisijungimo nuorodos" in desk.get("/admin/").text

    edit(desk, event, online_url=LINK)

    assert "trūksta prisijungimo nuorodos" not in desk.get("/admin/").text
    assert (LINK in mails("ona")[-1].text, entry(mails("ona")[-1])["location"]) == (True, LINK)
    assert "Pasikeitė vieta" not in mails("ona")[-1].text
    assert [LINK in mail.text for mail in mails("jonas")] == [False]
    registering.cancel(event, ona.pk)
    assert LINK in mails("jonas")[-1].text


def test_somebody_who_is_added_during_the_event_gets_the_link_and_its_correction(desk, clock):
    event = factories.event(venue="", online_url=LINK)
    clock.set_to(at(14, 10, 5))
    registering.add_by_hand(event, Registration(name="Ona", email="ona@example.org", language="lt"))
    assert LINK in mails("ona")[-1].text
    edit(desk, event, online_url=f"{LINK}/2")
    assert f"{LINK}/2" in mails("ona")[-1].text


def test_a_teams_link_that_outlook_has_wrapped_arrives_whole(desk):
    link = "https://eur03.safelinks.protection.example.org/?url=https%3A%2F%2Fteams&data=05%7C02".ljust(712, "a")
    event = factories.event()
    edit(desk, event, online_url=link)
    register(event, "ona")
    assert (Post.objects.get().online_url, link in mails("ona")[0].text) == (link, True)
