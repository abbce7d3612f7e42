"""Tests of what the members' start page and the list of events tell a logged-in person about each event."""

import pytest
from django.contrib.auth.models import AnonymousUser
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import translation

from members.models import Member, Representative
from news.events import registering
from news.events.status_labels import COMING_SHOWN, label_events_for_user, labelled_coming_events
from news.respondents import Respondent
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.moments import at
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
ONA = "Ona Onaitė"


@pytest.fixture
def ona():
    """Create Ona, who represents a member together with Jonas."""
    member = factories.member("Alfa")
    ona = factories.person("ona@example.org", first_name="Ona", last_name="Onaitė")
    Representative.objects.create(member=member, user=ona, role="owner")
    Representative.objects.create(member=member, user=factories.person("jonas@example.org"), role="editor")
    return ona


def shown(post, user) -> tuple[list[str], str]:
    with translation.override("en"):
        (event,) = label_events_for_user([post], user)
    return [label.word for label in event.labels], event.invitation


@pytest.mark.parametrize(
    ("registrations", "marks", "invitation"),
    [
        ({}, [], "Register"),
        ({"ona": [ONA]}, ["You are registered"], ""),
        ({"ona": ["Tomas"]}, ["Registered: Tomas"], ""),
        ({"ona": ["Tomas", ONA]}, ["Registered: you and Tomas"], ""),
        ({"ona": [ONA, "Tomas", "Ieva"]}, ["Registered: 3 people"], ""),
        ({"guest": ["A", "B"], "ona": ["Tomas", ONA]}, ["Registered: Tomas", "You are on the waiting list"], ""),
        ({"guest": ["A", "B", "C"]}, ["Full"], "Join waiting list"),
        ({"jonas": ["Jonas", "onaite ona"]}, ["You are registered"], ""),
        ({"jonas": ["Jonas"], "guest": [ONA]}, [], "Register"),
    ],
)
def test_an_event_is_marked_with_her_own_registrations(ona, registrations, marks, invitation):
    event = factories.event(places=3)
    for who, names in registrations.items():
        register(event, who, *names)
    assert shown(event, ona) == (marks, invitation)


@pytest.mark.parametrize(
    ("first_name", "contact_email", "name"),
    [("Ona", "ona@example.org", "Ona"), ("", "Ona@example.org", "Ona Onaitė"), ("", "jonas@example.org", "")],
)
def test_a_page_knows_a_person_by_the_same_name_whoever_reads_it(first_name, contact_email, name):
    member = factories.member("Alfa", contact_email=contact_email, contact_name="Ona Onaitė")
    ona = factories.person("ona@example.org", first_name=first_name)
    Representative.objects.create(member=member, user=ona, role="owner")
    readers = [ona, AnonymousUser(), factories.person(first_name="Jonas")]
    assert [Respondent(ona.email).name_on_page(reader) for reader in readers] == [name] * 3


def test_a_cancelled_registration_neither_counts_nor_fills_the_event(ona):
    event = factories.event(places=1)
    (row,) = register(event, "ona", ONA)
    registering.cancel(event, row.pk)
    assert shown(event, ona) == ([], "Register")


def test_the_marks_follow_the_life_of_an_event(ona, clock):
    hers = factories.event(last_day=at(10, 0).date())
    other = factories.event("kitas", last_day=at(10, 0).date())
    register(hers, "ona", ONA)
    clock.set_to(at(11, 9))
    assert (shown(hers, ona), shown(other, ona)) == ((["You are registered"], ""), (["Registration closed"], ""))
    clock.set_to(at(15, 9))
    assert shown(hers, ona) == shown(other, ona) == ([], "")


def test_a_person_without_access_is_invited_and_marked_only_where_guests_may_come(ona):
    for_members = factories.event(admits_guests=False)
    for_all = factories.event("visiems")
    for event in (for_members, for_all):
        register(event, "ona", ONA)
    Member.objects.update(status="suspended")
    assert shown(for_members, ona) == ([], "")
    assert shown(for_all, ona) == (["You are registered"], "")
    assert shown(factories.event("kitas"), ona) == ([], "Register")


def test_the_start_page_has_the_next_events_and_her_own_that_began_or_were_cancelled(ona, clock):
    days = {"over": 5, "began": 6, "hers-began": 6, "cancelled": 7, "hers-cancelled": 7}
    events = {slug: factories.event(slug, starts_at=at(day, 10)) for slug, day in days.items()}
    for slug in ("over", "hers-began", "hers-cancelled"):
        register(events[slug], "ona", ONA)
    for slug in ("cancelled", "hers-cancelled"):
        registering.call_off(events[slug], "Susirgo lektorius.")
    factories.event("draft", starts_at=at(8, 10), status="draft")
    for day in range(10, 10 + COMING_SHOWN):
        factories.event(f"d{day}", starts_at=at(day, 10), members_only=True)
    clock.set_to(at(6, 11))
    assert [event.post.slug for event in labelled_coming_events(ona)] == ["hers-began", "hers-cancelled", "d10", "d11"]


def test_a_later_event_is_shown_too_if_she_is_registered_or_waiting(ona, clock):
    clock.set_to(at(1, 10))
    events = [factories.event(f"d{day}", starts_at=at(day, 10), places=1) for day in range(10, 13 + COMING_SHOWN)]
    *first, of_another, booked, full = events
    register(of_another, "guest")
    register(booked, "ona", ONA)
    register(full, "guest")
    register(full, "ona", ONA)
    assert [event.post for event in labelled_coming_events(ona)] == [*first, booked, full]


@pytest.mark.parametrize("path", ["/nariams/", "/renginiai/"])
def test_both_pages_show_the_marks_in_a_constant_number_of_queries(client, ona, path):
    def count_queries() -> int:
        with CaptureQueriesContext(connection) as queries:
            client.get(path)
        return len(queries)

    client.force_login(ona)
    register(factories.event(), "ona", ONA)
    client.get(path)
    for_one = count_queries()
    for number in range(3):
        register(factories.event(f"pilnas-{number}", places=1), "guest")
    assert count_queries() == for_one
    page = markup(client.get(path))
    assert ("Jūs užsiregistravote" in page, page.count("Laisvų vietų nėra")) == (True, 3)
    assert 'href="/renginiai/pilnas-0/registracija/"' in page


def test_the_list_for_anonymous_visitors_changes_with_registrations_only_in_the_places_left(client, ona):
    event = factories.event(places=3)
    before = client.get("/renginiai/").text
    register(event, "ona", ONA)
    assert client.get("/renginiai/").text.replace("Liko 2 vietos", "Liko 3 vietos") == before


def test_a_running_event_is_under_way_in_every_list(ona, clock, desk):
    event = factories.event()
    clock.set_to(at(14, 11))
    assert shown(event, ona) == (["Under way"], "")
    assert "Vyksta dabar" in desk.get("/admin/news/post/events/").text
