"""Browser tests of the way from an approval to the welcome, through an entry fee or a signed agreement."""

from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from applications.models import Application
from cluster_portal.mail.models import OutgoingMail
from members.models import Fee
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.terms import set_terms
from tests.support.uploads import PDF

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def tell(hand, name="Alfa"):
    hand.page.goto("/admin/")
    hand.press("link", f"Pranešti… : Pranešti, ką liko atlikti: {name}")
    hand.press("button", "Siųsti pareiškėjui")
    hand.said("siunčiamas laiškas")


def admit(hand, applicant, **typed):
    hand.page.goto("/admin/")
    hand.press("link", "Priimti… : Priimti į klasterį: Alfa")
    for name, value in typed.items():
        hand.page.fill(f"[name={name}]", str(value))
    hand.press("button", "Priimti nariu")
    hand.said("Priimta")
    assert OutgoingMail.objects.get(kind="member_welcome").to == applicant.email


def send(phone):
    phone.get_by_role("button", name="Siųsti koordinatoriui").click()
    expect(phone.get_by_text("Koordinatorius patikrins")).to_be_visible()


def upload(phone, name):
    phone.set_input_files("[name=signed]", {"name": name, "mimeType": "application/pdf", "buffer": PDF})
    send(phone)


def test_an_applicant_pays_and_is_a_member_from_that_day(person, applicant, coordinator):
    set_terms(papers=False)
    meetings.adopt()
    application = factories.submitted(applicant, name="Alfa")
    Application.objects.update(submitted_at=timezone.now() - timedelta(days=30))
    paid_on = timezone.localdate() - timedelta(days=2)
    meetings.decide(application, coordinator, day=paid_on - timedelta(days=21))
    hand = Hand(person(coordinator.email))
    tell(hand)
    phone = person(applicant.email, 360)
    phone.goto(application.get_absolute_url())
    assert faults(phone) == []
    phone.get_by_label("Stojamąjį mokestį sumokėjome").check()
    send(phone)
    admit(hand, applicant, joined_on=paid_on, paid=300, paid_on=paid_on)
    assert hand.presses == 4
    fee = Fee.objects.get(kind="entry")
    assert (fee.left, fee.member.joined_on) == (0, paid_on)


def test_one_applicant_signs_at_the_second_attempt_and_another_never_answers(person, applicant, coordinator, founders):
    set_terms(fee=False)
    application = factories.approved(applicant, coordinator, founders, name="Alfa")
    desk = person(coordinator.email)
    hand = Hand(desk)
    tell(hand)
    phone = person(applicant.email, 360)
    phone.goto(application.get_absolute_url())
    expect(phone.get_by_role("link", name="sutartis.pdf")).to_be_visible()
    upload(phone, "kainynas.pdf")
    desk.goto("/admin/")
    hand.open("Alfa")
    hand.press("link", "Kreiptis dar kartą arba pratęsti terminą")
    assert faults(desk) == []
    desk.fill("[name=reason]", "Atsiuntėte kainyną.")
    hand.press("button", "Siųsti pareiškėjui")
    hand.said("siunčiamas laiškas")
    phone.reload()
    expect(phone.get_by_text("Atsiuntėte kainyną.")).to_be_visible()
    upload(phone, "pasirašyta.pdf")
    admit(hand, applicant)
    assert hand.presses == 7

    factories.approved(factories.person(), coordinator, founders, name="Beta")
    tell(hand, "Beta")
    Application.objects.filter(name="Beta").update(answer_by=timezone.localdate() - timedelta(days=1))
    desk.goto("/admin/")
    hand.open("Beta")
    hand.press("link", "Baigti nagrinėti")
    hand.press("button", "Baigti nagrinėti")
    expect(desk.locator(".situation")).to_contain_text("praleido terminą")
