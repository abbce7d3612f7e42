"""Tests of the timeline that overviews share: its order, its filters, "Show earlier" and its tasks."""

from datetime import timedelta

import pytest
from django.test import RequestFactory
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.timeline import Entry, Timeline
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def opened(coordinator):
    """Return a function that opens, at a relative URL, a timeline of one note after the emails "1" to "44"."""
    member = factories.member()
    note = Note.objects.create(record=member, author=coordinator, text="Kalbėjome.")
    emails = [
        Entry(at=note.created_at - timedelta(days=days), icon="mail", what=str(days), topic="emails")
        for days in range(44, 0, -1)
    ]
    return lambda address: Timeline(RequestFactory().get(f"/{address}"), member, emails, {"emails": "Laiškai"})


def texts(timeline: Timeline) -> list[str]:
    return [entry.text or entry.what for entry in timeline.entries]


def test_each_filter_shows_its_newest_entries(opened):
    everything, notes, emails = (opened(link.url) for link in opened("").filters)
    assert texts(everything) == ["Kalbėjome.", *map(str, range(1, 10))]
    assert texts(notes) == ["Kalbėjome."]
    assert texts(emails) == list(map(str, range(1, 11)))
    assert [link.is_current for link in notes.filters] == [False, True, False]


def test_earlier_entries_are_added_within_the_filter_until_none_is_left(opened):
    second = opened(opened("?show=emails").earlier_url)
    third = opened(second.earlier_url)
    assert (texts(second)[-1], second.has_earlier) == ("40", True)
    assert (texts(third), third.has_earlier) == (list(map(str, range(1, 45))), False)


@pytest.mark.parametrize("query", ["show=x", "entries=x", "entries=-3", "entries=0"])
def test_a_mistyped_address_shows_the_beginning(opened, query):
    assert texts(opened(f"?{query}")) == texts(opened(""))


def test_a_note_names_the_day_that_it_is_about_and_stays_text(client, coordinator):
    member = factories.member()
    day = timezone.localdate() - timedelta(days=3)
    Note.objects.create(record=member, author=coordinator, kind="meeting", day=day, text="<b>Ona</b>")
    client.force_login(coordinator)
    page = markup(client.get(reverse("admin:members_member_overview", args=[member.pk])))
    assert f">Susitikimas, {day}</a>" in page
    assert "&lt;b&gt;Ona&lt;/b&gt;" in page


def test_a_task_stands_above_the_timeline_until_it_is_done(client, coordinator):
    overview = reverse("admin:members_member_overview", args=[factories.member().pk])
    client.force_login(coordinator)
    form = client.get(overview).context["timeline"].new_task_url
    assert (
        client.post(form, {**filled_in(client.get(form), "text"), "text": "Paskambinti"}).url == f"{overview}#timeline"
    )
    done = reverse("admin:desk_task_done", args=[Task.objects.get().pk])
    assert f'action="{done}"' in client.get(overview).text
    assert f'action="{done}"' not in client.post(done, follow=True).text
