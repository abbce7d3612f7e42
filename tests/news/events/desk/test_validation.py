"""Tests that the post form rejects contradictory dates of an event or a call."""

from datetime import date

import pytest

from news.models import Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.registrations import edit

pytestmark = pytest.mark.django_db
FIVE_WEEKS_ON = {"starts_at": "2027-06-18T10:00", "ends_at": "2027-06-18T13:00"}


def errors(answer) -> list[str]:
    return list(answer.context["adminform"].form.errors)


def test_another_fault_beside_reversed_times_shows_no_name_of_a_constraint(desk):
    changes = {"starts_at": "2027-06-18T13:00", "ends_at": "2027-06-18T10:00", "online_url": "zoom"}
    assert errors(edit(desk, factories.event(), **changes)) == ["online_url"]


@pytest.mark.parametrize(("then", "is_open"), [({}, False), ({"last_day": "2027-06-15"}, True)])
@pytest.mark.parametrize("now", [at(11, 9), at(15, 9)])
def test_postponing_a_closed_event_asks_once_about_its_last_day(desk, clock, then, is_open, now):
    event = factories.event(last_day=date(2027, 5, 10))
    clock.set_to(now)
    asked = edit(desk, event, **FIVE_WEEKS_ON)
    assert (errors(asked), Post.objects.get().starts_at) == (["last_day"], at(14, 10))

    saved = desk.post(asked.request["PATH_INFO"], {**filled_in(asked, "title_lt"), **then}, follow=True)

    event.refresh_from_db()
    assert (event.starts_at.month, event.is_open) == (6, is_open)
    assert ("Registracija baigta" in saved.text) != is_open


@pytest.mark.parametrize(
    ("changes", "warning"),
    [
        (FIVE_WEEKS_ON, "paskutinė registracijos diena liko ta pati"),
        ({"last_day": "2027-05-01"}, "Registracija baigta"),
        ({"starts_at": "2026-05-14T10:00", "ends_at": "2026-05-14T13:00", "last_day": ""}, "laikas jau praėjo"),
    ],
)
def test_the_desk_says_what_new_dates_mean_for_registration(desk, changes, warning):
    assert warning in edit(desk, factories.event(last_day=date(2027, 5, 10)), **changes).text


@pytest.mark.parametrize(
    ("make", "changes", "refused"),
    [
        (factories.event, {"starts_at": "2027-05-08T10:00"}, ["starts_at"]),
        (factories.event, {"last_day": "2027-05-09"}, ["last_day"]),
        (factories.call, {"answer_by": "2027-05-09"}, ["answer_by"]),
    ],
)
def test_a_scheduled_post_takes_no_date_that_passes_before_it_appears(desk, make, changes, refused):
    assert errors(edit(desk, make(published_at=at(10, 9)), **changes)) == refused
