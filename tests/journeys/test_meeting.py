"""A browser test of one meeting on three applications."""

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from applications.models import Application, MeetingScan
from cluster_portal.mail.models import OutgoingMail
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.applications import meetings
from tests.support.uploads import PDF

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_meeting_takes_seven_presses_and_one_email_for_each_voter(person, coordinator, founders):
    meetings.adopt()
    outcomes = {"Alfa": "pritarta", "Beta": "pritarta", "Gama": "atmesta"}
    for name in outcomes:
        factories.submitted(factories.person(), name=name)
    earlier_emails = list(OutgoingMail.objects.values_list("pk", flat=True))
    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    desk.get_by_role("link", name="Prašymai").first.click()
    hand.presses += 1
    hand.press("link", "Įrašyti posėdžio sprendimus")
    expect(desk.get_by_role("radio", name="nesvarstyta", checked=True)).to_have_count(3)
    desk.fill("[name=day]", timezone.localdate().isoformat())
    desk.fill("[name=number]", "4")
    desk.set_input_files("[name=scan]", {"name": "posėdis.pdf", "mimeType": "application/pdf", "buffer": PDF})
    for name, outcome in outcomes.items():
        hand.press("radio", outcome, desk.get_by_role("group", name=name))
    hand.press("button", "Peržiūra")
    expect(desk.locator(".module")).to_contain_text("Gama – atmesta")
    assert faults(desk) == []
    hand.press("button", "Įrašyti sprendimus")
    hand.said("Posėdžio sprendimai įrašyti")
    assert hand.presses == 7
    told = OutgoingMail.objects.exclude(pk__in=earlier_emails).values_list("to", flat=True)
    assert sorted(told) == sorted(founder.voter.email for founder in founders)
    assert MeetingScan.objects.get().name == "posėdis.pdf"

    open_list = desk.url
    for name in ("Alfa", "Beta"):
        hand.press("link", f"Priimti… : {name}")
        hand.press("button", "Priimti nariu")
        hand.said("Priimta")
        desk.goto(open_list)
    hand.press("link", "Pranešti… : Gama")
    desk.fill("[name=reason]", "Ne mūsų sritis.")
    desk.locator("button.is-final").click()
    expect(desk.locator(".situation")).to_contain_text("Ne mūsų sritis.")
    assert not Application.objects.open().exists()
    desk.goto("/en/members/alfa/")
    expect(desk.get_by_text("Presidium, ")).to_contain_text("minutes no. 4")
