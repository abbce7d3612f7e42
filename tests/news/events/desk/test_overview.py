"""Tests of an event's overview at the desk: what it offers in each state, and the list at the door."""

import pytest
from django.contrib.admin.models import LogEntry
from django.db import connection
from django.test.utils import CaptureQueriesContext
from lxml import html

from members.models import Mailing
from news.events import registering
from news.mail import audiences, emails
from news.models import Post, Registration
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.posts import desk_url
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


@pytest.fixture
def event(db):
    """Return an event with two places, held by Žilvinas and Ona of Alfa. Jonas is on the waiting list."""
    factories.member("Alfa", contact_email="ona@example.org")
    event = factories.event(places=2)
    register(event, "ona", "Žilvinas Ąžuolas", "Ona")
    register(event, "jonas")
    return event


def key(name: str) -> int:
    return Registration.objects.get(name=name).pk


def present() -> list[str]:
    return list(Registration.objects.filter(attended=True).values_list("name", flat=True))


def texts(response, path: str) -> list[str]:
    return [" ".join(one.text_content().split()) for one in html.fromstring(response.text).xpath(path)]


def names(response) -> list[str]:
    """Return the names that are in sight, of the participants and then of the waiting list."""
    return texts(
        response, "//li[@data-words][not(@hidden)]/*/b | //li[@data-words][not(@hidden)]/div/span[1][not(@class)]"
    )


def offered(desk, event) -> tuple[list[str], list[str], list[str]]:
    """Return the overview's states, its filled buttons, and the last parts of the URLs of its next actions."""
    page = desk.get(desk_url(event))
    links = html.fromstring(page.text).xpath("//*[@aria-labelledby='next-title']//a/@href")
    return (
        texts(page, "//*[@class='name']/*[contains(@class, 'status')]"),
        texts(page, "//*[@id='content']//a[@class='button' or @class='button add-person']"),
        [link.removeprefix(desk_url(event)) for link in links],
    )


@pytest.mark.parametrize(
    ("moment", "changes", "expected"),
    [
        (at(4, 10), {}, (["Laisvų vietų nėra"], [], ["change/#id_places", "participants.pdf", "copy/"])),
        (
            at(14, 9),
            {"last_day": at(13, 9).date()},
            (["Registracija baigėsi"], ["Įrašyti atvykusį"], ["change/#id_places", "participants.pdf", "copy/"]),
        ),
        (at(14, 11), {}, (["Vyksta dabar"], ["Įrašyti atvykusį"], ["write/?group=attended", "copy/"])),
        (at(15, 9), {}, (["Įvyko"], [], ["copy/", "participants.xlsx", "head-count/"])),
        (at(14, 11), {"cancelled_at": at(4, 9)}, (["Atšauktas"], [], ["copy/"])),
    ],
)
def test_each_state_offers_what_comes_next(desk, event, clock, moment, changes, expected):
    Post.objects.update(**changes)
    clock.set_to(moment)
    assert offered(desk, event) == expected


def test_a_draft_opens_at_its_text_and_asks_to_be_published(desk):
    draft = factories.event(status="draft", body_lt="Trys valandos ceche.")
    assert offered(desk, draft) == (["Juodraštis"], ["Paskelbti…"], [])
    assert texts(desk.get(desk_url(draft)), "//*[@class='post-text']") == ["Trys valandos ceche."]


def test_a_scheduled_event_offers_no_invitation(desk):
    event = factories.event(published_at=at(6, 9))
    assert offered(desk, event)[1:] == ([], [])
    assert "invite/" not in desk.get(desk_url(event)).text


def test_an_open_event_asks_for_its_invitation_and_for_its_missing_link(desk, coordinator):
    factories.member("Alfa", contact_email="ona@example.org")
    event = factories.event(venue="")
    assert offered(desk, event) == (["Galima registruotis"], ["Siųsti kvietimą"], ["change/#id_online_url"])
    assert texts(desk.get(desk_url(event)), "//*[@class='figures']") == []
    emails.send_post(event, audiences.all_members_audience(event, coordinator))
    Post.objects.update(online_url="https://example.org/meet")
    assert offered(desk, event) == (["Galima registruotis"], [], ["invite/"])


def test_an_invitation_ordered_with_the_publication_is_not_asked_for(desk, coordinator):
    event = factories.event(to_members_by=coordinator)
    assert offered(desk, event)[1:] == ([], [])
    assert "invite/" not in desk.get(desk_url(event)).text


def test_no_invitation_is_offered_while_other_emails_of_the_publication_are_about_to_go(desk, event):
    copy = factories.event("kitas", waiting_list_of=event)
    assert "invite/" not in desk.get(desk_url(copy)).text


def test_the_figures_say_why_there_are_more_participants_than_places(desk, event, clock):
    clock.set_to(at(14, 11))
    assert "su vieta" not in desk.get(desk_url(event)).text
    event.registrations.waiting().update(attended=True)
    assert "2 su vieta + 1 be vietos" in desk.get(desk_url(event)).text


def test_publishing_an_event_says_until_when_it_can_be_unpublished(desk):
    draft = factories.event(status="draft")
    assert "kol niekas neužsiregistravo" in desk.get(f"/admin/news/post/publish/?post={draft.pk}").text


def test_slides_that_were_sent_are_not_asked_for_again(desk, event, clock, coordinator):
    event.registrations.filter(name="Ona").update(attended=True)
    clock.set_to(at(15, 9))
    Mailing.objects.create(author=coordinator, about=f"event:{event.pk}", groups=["attended"])
    assert offered(desk, event)[1] == ["Siųsti skaidres dalyvavusiems"]
    Mailing.objects.update(sent_at=at(15, 8), sent_by=coordinator)
    assert offered(desk, event)[1] == []


def test_after_the_event_the_slides_go_to_those_who_came(desk, event, clock):
    event.registrations.filter(name="Ona").update(attended=True)
    clock.set_to(at(15, 9))
    assert offered(desk, event)[1] == ["Siųsti skaidres dalyvavusiems"]
    assert texts(desk.get(desk_url(event)), "//*[@class='figures']/li") == [
        "Užimta vietų 2 / 2",
        "Dalyvavo 1 / 2",
        "Vietos negavo 1",
    ]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", ["Ona", "Žilvinas Ąžuolas", "Jonas"]),
        ("q=AZUOL+zil", ["Žilvinas Ąžuolas"]),
        ("q=ona", ["Ona", "Jonas"]),
        ("q=alfa&show=absent", ["Žilvinas Ąžuolas"]),
        ("q=Petras&last=x", []),
    ],
)
def test_names_are_found_without_diacritics_and_filtered(desk, event, clock, query, expected):
    event.registrations.filter(name="Ona").update(attended=True)
    clock.set_to(at(14, 9))
    page = desk.get(desk_url(event, f"?{query}"))
    assert names(page) == expected
    assert bool(texts(page, "//*[@id='nobody-found'][@hidden]")) == bool(expected)


def test_a_tick_states_its_value_and_returns_to_its_row_with_the_search_and_the_filter(desk, event, clock):
    clock.set_to(at(14, 9))
    ona = key("Ona")
    for _press in range(2):
        page = desk.post(desk_url(event, "attendance/"), {"present": ona, "q": "alfa", "show": "absent"}, follow=True)
        assert present() == ["Ona"]
    assert page.redirect_chain == [(desk_url(event, f"?q=alfa&show=absent&last={ona}#p{ona}"), 302)]
    button = html.fromstring(page.text).get_element_by_id(f"p{ona}")
    assert button.get("aria-pressed") == "true"
    for _press in range(2):
        desk.post(desk_url(event, "attendance/"), {button.get("name"): button.get("value")})
        assert present() == []


def test_the_script_learns_of_the_ticks_of_another_phone(desk, event, clock):
    clock.set_to(at(14, 11))
    desk.post(desk_url(event, "attendance/"), {"present": key("Ona")})
    answer = desk.post(
        desk_url(event, "attendance/"), {"present": key("Jonas")}, headers={"Accept": "application/json"}
    )
    assert answer.json()["present"] == [key("Ona"), key("Jonas")]
    assert answer.json()["counts"] == {"coming": 2, "participants": 3, "present": 2, "absent": 1, "waiting": 0}


def test_a_tick_that_cannot_be_saved_says_so(desk, event, clock):
    clock.set_to(at(14, 9))
    registering.cancel(event, key("Ona"))
    tick = {"present": key("Ona")}
    answer = desk.post(desk_url(event, "attendance/"), tick, headers={"Accept": "application/json"})
    assert (answer.status_code, present()) == (409, [])
    assert answer.json()["error"] in desk.post(desk_url(event, "attendance/"), tick, follow=True).text
    # This is where the log-in page leads after a tick that came too late for its session.
    assert "žyma neišsaugota" in desk.get(desk_url(event, "attendance/"), follow=True).text


def test_the_ticks_of_one_day_are_one_entry_of_the_log(desk, event, clock):
    for day, name in ((14, "Ona"), (14, "Jonas"), (15, "Žilvinas Ąžuolas")):
        clock.set_to(at(day, 11))
        desk.post(desk_url(event, "attendance/"), {"present": key(name)})
        LogEntry.objects.update(action_time=at(day, 11))
    assert LogEntry.objects.filter(change_message="Attendance was marked.").count() == 2


@pytest.mark.parametrize(
    ("typed", "changes", "error"),
    [
        ({"name": "Petras", "email": "petras@"}, {}, "el. pašto adres"),
        ({"name": "Jonas", "email": "jonas@example.org"}, {}, "Jonas jau yra sąraše."),
        ({"name": "Petras"}, {"cancelled_at": at(4, 9)}, "atšauktas"),
    ],
)
def test_a_refused_walk_in_stays_in_the_open_form_of_the_overview(desk, event, clock, typed, changes, error):
    Post.objects.update(**changes)
    clock.set_to(at(14, 11))
    page = desk.post(desk_url(event, "add-person/"), typed)
    assert error in texts(page, "//form[@class='adding is-open']//*[contains(@class, 'errorlist')]")[0]
    assert filled_in(page, "organisation").items() >= typed.items()
    assert names(page) == ["Ona", "Žilvinas Ąžuolas", "Jonas"]


def test_three_hundred_people_take_as_many_queries_as_three(desk, event, clock):
    def queries() -> int:
        with CaptureQueriesContext(connection) as made:
            assert desk.get(desk_url(event)).status_code == 200
        return len(made)

    clock.set_to(at(14, 11))
    queries()  # The first request fills the caches.
    few = queries()
    Post.objects.update(places=300)
    member = factories.member("Beta")
    statuses = ["coming"] * 280 + ["waiting", "cancelled"] * 10
    Registration.objects.bulk_create(
        Registration(post=event, name="Ona", member=member, status=one) for one in statuses
    )
    assert queries() == few
