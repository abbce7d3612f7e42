"""Tests of a departure that staff enter in advance, and of cancelling one at the desk."""

import re
from datetime import date

import pytest
from django.urls import reverse
from django.utils import translation

from cluster_portal.mail.models import OutgoingMail
from members.desk.steps import end_due_memberships
from members.desk.steps.departures import CancelDeparture
from members.fees.collectable import collectable_fees
from members.fees.yearly_amounts import members_without_yearly_fee
from members.models import Departure, Member
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.members.register import page

pytestmark = pytest.mark.django_db
LETTER = {"ending": "left", "day": "2025-01-01", "reason": "Lapkričio 20 d. raštas", "tells": "on"}


@pytest.fixture(autouse=True)
def in_november(clock):
    clock.set(2024, 11, 20, 12)


@pytest.fixture
def alfa():
    fees.fee_settings()
    return factories.member("Alfa", joined_on=date(2021, 3, 1), contact_email="ona@example.org")


def enter(desk, member, **typed):
    return desk.post(page("end", member), {**LETTER, **typed}, follow=True)


def test_a_letter_ends_the_membership_after_its_last_day_without_a_new_fee(desk, alfa, clock):
    assert "Paskutinė narystės diena – 2024-12-31" in enter(desk, alfa, _preview="").context["preview"].lines[0]
    enter(desk, alfa)
    email = OutgoingMail.objects.get(to="ona@example.org")
    assert "diena – 2024 m. gruodžio 31 d., o nuo 2025 m. sausio 1 d." in " ".join(email.text.split())
    assert not members_without_yearly_fee(2025)

    clock.set(2024, 12, 31, 12)
    assert (end_due_memberships(), Member.objects.get().status) == (0, "active")
    clock.set(2025, 1, 1, 12)
    assert (end_due_memberships(), alfa.steps.get().ending) == (1, "left")
    assert [Member.objects.on(day).count() for day in (date(2024, 12, 31), date(2025, 1, 1))] == [1, 0]
    assert not alfa.fees.exists()
    assert "Narystė jau pasibaigė" in CancelDeparture.obstacle(Member.objects.get())


@pytest.mark.parametrize("button", [{}, {"_preview": ""}])
def test_a_future_day_is_saved_only_after_it_was_shown(desk, alfa, button):
    opened = desk.get(page("end", alfa))
    assert 'max="2025-11-21"' in opened.text
    shown = desk.post(page("end", alfa), {**filled_in(opened), **LETTER, **button})
    assert bool(shown.context["step"].errors) != bool(button)
    assert not Departure.objects.exists()
    desk.post(page("end", alfa), filled_in(shown))
    assert Departure.objects.get().confirmed_day == date(2025, 1, 1)


def test_next_years_fee_is_held_back_until_the_departure_is_cancelled_or_drops_it(desk, alfa, clock):
    fee = fees.fee(alfa, year=2025)
    enter(desk, alfa, open_fees="keep")
    assert not collectable_fees()
    desk.post(page("stay", alfa))
    assert collectable_fees().get().amount == fee.amount
    enter(desk, alfa, open_fees="keep")
    clock.set(2025, 1, 1, 12)
    end_due_memberships()
    assert alfa.fees.get().amount == 0


def test_the_step_says_that_the_last_year_has_no_fee(desk, alfa):
    fees.fee(alfa, year=2024)
    assert "neapskaičiuotas" not in enter(desk, alfa, _preview="").text
    assert "metų (2025 m.) mokestis" in markup(enter(desk, alfa, day="2025-01-02", _preview=""))
    assert "metų (2025 m.) mokestis" in markup(enter(desk, alfa, day="2025-01-02"))


@pytest.mark.parametrize(
    "typed", [{"ending": "excluded"}, {"ending": ""}, {"day": "2026-01-01"}, {"day": "0001-01-01"}]
)
def test_only_leaving_within_a_year_is_scheduled(desk, alfa, typed):
    assert list(enter(desk, alfa, **typed).context["step"].errors) == ["day"]
    assert not Departure.objects.exists()


@pytest.mark.slow
def test_no_page_says_that_a_letter_was_announced_in_the_portal(desk, coordinator, alfa, applicant):
    coordinator.language = "en"
    coordinator.save()
    alfa.representatives.create(user=applicant, role="owner")
    overview = enter(desk, alfa)
    with translation.override("en"):
        own_page = browser_of(applicant).get(reverse("leave-cluster", args=[alfa.slug]))
    for shown in (overview, desk.get(page("end", alfa)), own_page):
        assert LETTER["reason"] in markup(shown)
        assert not re.search("announce[sd]", shown.text, re.IGNORECASE)


@pytest.mark.parametrize("tells", ["on", ""])
def test_the_desk_cancels_a_departure_once(desk, coordinator, alfa, clock, tells):
    url = page("stay", alfa)
    assert url in enter(desk, alfa, tells="").text
    typed = {**filled_in(desk.get(url)), "tells": tells}
    desk.post(url, typed)
    assert "nėra ko atšaukti" in desk.post(url, typed).text
    assert Departure.objects.get().decided_by == coordinator
    told = OutgoingMail.objects.filter(to="ona@example.org", subject="„Alfa“ lieka klasteryje")
    assert told.count() == bool(tells)
    assert not any("turite paskyrą" in email.text for email in told)
    clock.set(2025, 1, 1, 12)
    assert end_due_memberships() == 0


@pytest.mark.parametrize(("choice", "is_lowered"), [("months", True), ("keep", False)])
def test_a_fee_says_that_it_will_be_lowered_when_the_member_leaves(desk, alfa, choice, is_lowered):
    fee = fees.fee(alfa, year=2024)
    message = enter(desk, alfa, day="2024-12-01", open_fees=choice).text
    assert ("Iki tol narys apie tai laiško negaus" in message) == is_lowered
    assert ("Nario išstojimas patvirtintas" in desk.get(f"/admin/members/fee/{fee.pk}/").text) == is_lowered
