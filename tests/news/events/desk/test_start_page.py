"""Tests of what events show on the desk's start page: today's event, the next ones, and those that have ended."""

import pytest
from django.urls import reverse
from django.utils import translation

from cluster_portal.base.text.bilingual import BilingualF
from news.models import Post
from tests.support import factories
from tests.support.desk_pages import shown, waits
from tests.support.news.moments import at
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


def places_of_the_event(desk) -> list[str]:
    """Return the parts of the start page that show an event."""
    context = desk.get("/admin/").context
    places = [name for name in ("figures", "dates", "todays_rows") if context[name]]
    return places + [name for name in waits(desk) if name.startswith("events-")]


@pytest.mark.parametrize(
    ("moment", "places"),
    [
        (at(9, 23, 59), ["figures", "dates"]),
        (at(10, 0), ["todays_rows"]),
        (at(11, 12), ["todays_rows"]),
        (at(12, 23, 59), ["todays_rows"]),
        (at(13, 0), ["events-ended"]),
        (at(26, 23), ["events-ended"]),
        (at(27, 0), []),
    ],
)
def test_an_event_is_a_date_then_todays_on_all_its_days_then_a_follow_up(client, coordinator, clock, moment, places):
    factories.event(starts_at=at(10, 9), ends_at=at(12, 15))
    clock.set_to(moment)
    client.force_login(coordinator)
    assert places_of_the_event(client) == places


def test_a_cancelled_event_and_a_draft_are_nowhere(desk):
    for day in (3, 4, 5):
        factories.event(f"atsauktas-{day}", starts_at=at(day, 12), cancelled_at=at(2, 9))
        factories.event(f"juodrastis-{day}", starts_at=at(day, 12), status="draft")
    assert places_of_the_event(desk) == []


def test_todays_event_counts_who_has_arrived_and_opens_the_door_list(desk):
    event = factories.event(starts_at=at(4, 14), places=2)
    for name in ("ona", "jonas", "petras"):
        register(event, name)
    event.registrations.filter(name="Ona").update(attended=True)
    (row,) = desk.get("/admin/").context["todays_rows"]
    assert shown([row]) == [("Šiandien: Mokymai", "14:00 · Kaunas · atvyko 1 iš 2")]
    assert row.button_url == reverse("admin:news_post_overview", args=[event.pk])


def test_an_ended_event_asks_for_its_attendance_before_the_follow_up(desk, clock):
    event = factories.event(starts_at=at(4, 14))
    register(event, "ona")
    clock.set_to(at(5, 8))
    assert places_of_the_event(desk) == ["events-unticked"]
    event.registrations.update(attended=True)
    assert places_of_the_event(desk) == ["events-ended"]


def test_the_next_dates_and_the_figure_say_how_full_the_events_are(desk):
    for day, places in ((6, 3), (7, 1), (8, None)):
        event = factories.event(f"mokymai-{day}", starts_at=at(day, 10), places=places)
        register(event, "ona")
        register(event, "jonas")
    context = desk.get("/admin/").context
    assert [line for _title, line in shown(context["dates"])] == [
        "10:00 · užimta 2 iš 3",
        "10:00 · vietų nėra, laukia 1",
        "10:00 · užsiregistravo 2",
    ]
    assert [(figure.number, figure.total) for figure in context["figures"]] == [(2, 3)]


def test_a_title_is_read_in_the_users_language_if_it_has_been_translated():
    factories.event("isverstas", title_en="Training")
    factories.event("neisverstas")
    for language, titles in (("en", ["Training", "Mokymai"]), ("lt", ["Mokymai", "Mokymai"])):
        with translation.override(language):
            assert list(Post.objects.order_by("pk").values_list(BilingualF("title"), flat=True)) == titles
