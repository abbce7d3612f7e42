"""Browser test of a visitor without an account going from a match in the directory to sending a message."""

import pytest
from playwright.sync_api import expect

from cluster_portal.mail.models import OutgoingMail
from members.models import Representative
from tests.journeys.audit import faults
from tests.support import factories
from tests.support.members.accounts import code_for

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_stranger_writes_to_a_member_that_offers_what_another_looks_for(person):
    alfa = factories.member("Alfa", offers=["LED šviestuvai"])
    factories.member("Beta", seeks=["LED šviestuvai"])
    Representative.objects.create(member=alfa, user=factories.person("ona@example.org"), role="owner")
    page = person(width=320)
    page.goto("/nariai/alfa/")
    found = faults(page, "member")
    page.emulate_media(media="print")  # In print, the contact details come first and buttons are hidden.
    contact = page.locator(".profile-contact").bounding_box()
    assert contact["y"] < page.get_by_role("heading", name="Ką siūlome").bounding_box()["y"]
    expect(page.locator(".btn:visible")).to_have_count(0)
    page.emulate_media(media="screen")
    page.goto("/nariai/?view=matches")
    found += faults(page, "matches")
    page.get_by_role("link", name="Rašyti žinutę: Alfa").click()
    expect(page.get_by_label("Tema")).to_have_value("Jūsų siūlomi dalykai, kurių ieškome: LED šviestuvai")
    page.get_by_label("Jūsų vardas").fill("Nauja Naujokė")
    page.get_by_label("Jūsų el. pašto adresas").fill("nauja@example.org")
    page.get_by_role("button", name="Siųsti žinutę").click()
    expect(page.locator(".error-summary")).to_contain_text("Parašykite žinutę.")
    found += faults(page, "refused")
    page.locator("main [name=text]").fill("Reikia šimto šviestuvų.\nhttps://example.org/" + "ilgas" * 30)
    page.get_by_role("button", name="Siųsti žinutę").click()
    expect(page.get_by_label("Kodas")).to_be_focused()
    found += faults(page, "code")
    page.get_by_label("Kodas").fill(code_for("nauja@example.org"))
    page.keyboard.press("Enter")
    expect(page.get_by_role("status")).to_contain_text("Žinutė išsiųsta")
    expect(page.get_by_role("status")).to_be_focused()
    assert found + faults(page, "sent") == []
    page.reload()
    assert OutgoingMail.objects.filter(to="ona@example.org").count() == 1
