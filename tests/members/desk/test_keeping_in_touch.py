"""Tests of the last contact, the filter for members that are drifting away, and the call to a newcomer."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone
from lxml import html

from cluster_portal.desk.models import Note
from members.desk.keeping_in_touch import newcomers_to_call
from members.models import Member
from tests.support import factories
from tests.support.clock import in_days
from tests.support.desk_pages import overview_url, waits
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
LIST = "/admin/members/member/"
DRIFTING = f"{LIST}?involvement=none"


def known_member(name: str | None = None, entered_days_ago: int = 400, **fields) -> Member:
    member = factories.member(name, **fields)
    Member.objects.filter(pk=member.pk).update(created_at=timezone.now() - timedelta(days=entered_days_ago))
    return member


def note(record, author, kind: str, days_ago: int) -> None:
    Note.objects.create(record=record, author=author, kind=kind, day=in_days(-days_ago), text="Kalbėjomės.")


def names(desk, url: str) -> list[str]:
    return [member.name for member in desk.get(url).context["cl"].result_list]


def test_only_a_recent_call_or_meeting_keeps_a_silent_member_from_drifting(desk, coordinator):
    for kind, days_ago in [("call", 183), ("meeting", 5), ("call", 184), ("email", 1), ("other", 2)]:
        note(known_member(f"{kind} {days_ago}"), coordinator, kind, days_ago)
    namesake = known_member("prospect")
    note(factories.prospect(pk=namesake.pk), coordinator, "call", 1)
    assert names(desk, DRIFTING) == ["call 184", "email 1", "other 2", "prospect"]


def test_a_member_drifts_only_if_the_portal_has_known_its_membership_for_six_months(desk):
    known_member("Tylus", joined_on=in_days(-184))
    known_member("Tylus be datos")
    known_member("Grįžęs", joined_on=in_days(-183))
    known_member("Ką tik importuotas", entered_days_ago=182, joined_on=in_days(-900))
    known_member("Sustabdytas", status="suspended")
    known_member("Koordinatorius", is_coordinator=True)
    assert names(desk, DRIFTING) == ["Tylus", "Tylus be datos"]


def test_one_press_notes_a_call_which_the_page_and_the_list_then_show(desk, coordinator):
    alfa, beta, _never = (factories.member(name) for name in ("Alfa", "Beta", "Gama"))
    note(alfa, coordinator, "other", 0)
    assert "field-last_contacted" not in desk.get(LIST).text
    page = desk.get(overview_url(alfa))
    kinds = html.fromstring(page.text).xpath("//form[@class='add-note']//button[@name='kind']/@value")
    assert kinds == ["other", "call", "meeting", "email"]
    typed = {**filled_in(page, "about"), "text": "Viskas gerai.", "kind": "call"}
    assert "Paskutinį kartą bendrauta" in desk.post(reverse("admin:desk_note_add"), typed, follow=True).text
    note(alfa, coordinator, "meeting", 30)
    note(beta, coordinator, "meeting", 20)
    cells = html.fromstring(desk.get(LIST).text).xpath("//td[contains(@class, 'field-last_contacted')]/text()")
    assert cells[:2] == [str(in_days(0)), str(in_days(-20))]
    assert names(desk, f"{LIST}?o=5") == ["Gama", "Beta", "Alfa"]


@pytest.mark.parametrize(("day", "is_asked"), [(89, False), (90, True), (180, True), (181, False)])
def test_a_newcomer_is_to_be_called_from_day_90_to_day_180(day, is_asked):
    factories.member(joined_on=in_days(-day))
    factories.member(joined_on=in_days(-day), status="suspended")
    factories.member(joined_on=in_days(-day), is_coordinator=True)
    assert newcomers_to_call().count() == is_asked


@pytest.mark.parametrize(("kind", "day", "is_asked"), [("call", 60, True), ("meeting", 61, False), ("email", 99, True)])
def test_a_contact_after_day_60_is_the_newcomers_call(coordinator, kind, day, is_asked):
    note(factories.member(joined_on=in_days(-100)), coordinator, kind, 100 - day)
    assert newcomers_to_call().exists() is is_asked


def test_a_dismissed_call_stays_away_when_the_member_changes(desk):
    alfa = factories.member("Alfa", joined_on=in_days(-100))
    assert waits(desk)["newcomers"] == ["Alfa"]
    desk.post(reverse("admin:snooze"), {"source": "newcomers", "record": alfa.pk, "until": ""})
    alfa.save()
    assert "newcomers" not in waits(desk)


def test_the_start_page_and_the_list_make_as_many_queries_for_300_members_as_for_30(desk, coordinator):
    def count_queries_after_adding(count: int) -> list[int]:
        for number in range(count):
            note(known_member(joined_on=in_days(-100 - 100 * (number % 2))), coordinator, "call", 190)
        counts = []
        for url in ("/admin/", LIST, f"{DRIFTING}&o=5"):
            desk.get(url)
            with CaptureQueriesContext(connection) as queries:
                desk.get(url)
            counts.append(len(queries))
        return counts

    assert count_queries_after_adding(30) == count_queries_after_adding(270)
