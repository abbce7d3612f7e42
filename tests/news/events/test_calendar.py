"""Tests of calendar files. They are parsed with vobject, which shares no code with the library that writes them."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
import vobject

from news.events import registering
from tests.support import factories
from tests.support.news.registrations import mails, register

pytestmark = pytest.mark.django_db
VILNIUS = ZoneInfo("Europe/Vilnius")
# This is the UTC hour of 10:00 in Vilnius on both sides of each daylight saving change.
HOURS_IN_UTC = {
    "2027-03-27": 8,
    "2027-03-28": 7,
    "2027-10-05": 7,
    "2027-10-31": 8,
    "2028-01-20": 8,
    "2028-03-26": 7,
    "2028-10-28": 7,
    "2028-10-29": 8,
    "2029-03-24": 8,
    "2029-07-01": 7,
    "2029-12-31": 8,
}


def entries(content: bytes) -> list:
    return vobject.readOne(bytes(content).decode(), validate=True).vevent_list


def test_the_subscribed_calendar_has_the_right_moments_over_three_years(client):
    for day in HOURS_IN_UTC:
        factories.event(day, title_lt=day, starts_at=datetime.fromisoformat(f"{day}T10:00").replace(tzinfo=VILNIUS))
    content = client.get("/renginiai/kalendorius.ics").content

    read = {entry.summary.value: (entry.dtstart.value, entry.dtend.value) for entry in entries(content)}

    for day, hour in HOURS_IN_UTC.items():
        start = datetime.fromisoformat(day).replace(hour=hour, tzinfo=UTC)
        assert read[day] == (start, start + timedelta(hours=3))
    # Thunderbird misreads time zone rules, so the file must not depend on them.
    assert b"DTSTART:20271005T070000Z\r\n" in content
    assert b"TZID" not in content


def test_a_cancelled_event_says_so_in_its_title(client):
    event = factories.event(title_en="Training")
    register(event, "ona")
    registering.call_off(event, "")
    files = [
        client.get("/renginiai/kalendorius.ics").content,
        client.get("/en/events/calendar.ics").content,
        mails("ona")[-1].content.file,
    ]
    titles = [entries(file)[0].summary.value for file in files]
    assert titles == ["Atšaukta: Mokymai", "Cancelled: Training", "Atšaukta: Mokymai"]


def test_a_cancelled_registration_does_not_say_that_the_event_is_cancelled():
    event = factories.event()
    registering.cancel(event, register(event, "ona")[0].pk)
    assert entries(mails("ona")[-1].content.file)[0].summary.value == "Registracija atšaukta: Mokymai"


def test_the_page_says_what_the_calendar_leaves_out(client):
    factories.event()
    assert "Tik nariams skirtų renginių kalendoriuje nėra." in client.get("/renginiai/").text
