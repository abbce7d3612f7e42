"""Browser tests of first visits: the first coordinator's to an empty portal, and a phone's to the home page."""

import pytest
from django.core.management import call_command
from playwright.sync_api import expect

from tests.benchmarks import phone
from tests.journeys.accounts import plug_in_a_device
from tests.journeys.audit import faults
from tests.support.identity.set_up import TYPED
from tests.support.members.accounts import create_coordinator

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_the_first_coordinator_comes_from_the_link_to_the_checklist_without_an_email(bare, person, settings):
    settings.DEMO = False  # Outside demo mode no email can be read, and the desk requires a second factor.
    page = person(width=360)
    plug_in_a_device(page)
    page.goto(create_coordinator()[1])
    found = faults(page, "the link")
    page.get_by_role("button", name="Prisijungti").click()

    expect(page.get_by_role("heading", name="Parengti portalą")).to_be_visible()
    for name, value in TYPED.items():
        page.locator(f"[name={name}]").fill(value)
    page.get_by_role("button", name="Atverti portalą").click()

    page.get_by_role("link", name="Pridėti prieigos raktą").click()
    page.get_by_role("button", name="Sukurti prieigos raktą").click()
    page.get_by_role("link", name="Atverti koordinatoriaus darbastalį").click()

    checklist = page.get_by_role("region", name="Pirmieji žingsniai")
    rule = checklist.get_by_role("listitem").filter(has_text="priėmimo tvarką")
    expect(rule).to_be_visible()
    found += faults(page, "the checklist")
    rule.get_by_role("link").click()
    page.get_by_role("button", name="Palikti šią tvarką").click()
    expect(page.get_by_text("Numatytoji tvarka patvirtinta.")).to_be_visible()
    page.goto("/admin/")
    expect(checklist).to_be_visible()
    expect(rule).to_be_hidden()
    assert found == []


def test_the_home_page_is_light_and_still_on_a_phone_with_and_without_pictures(browser, live_server):
    call_command("seed_cluster", verbosity=0)
    call_command("make_members", 2 * phone.LOGOS, verbosity=0)
    plain = phone.visit_by_phone(browser, live_server.url, 3, is_compressed=False)
    phone.add_pictures()
    pictured = phone.visit_by_phone(browser, live_server.url, 3, is_compressed=False)
    assert (len(plain.pictures), len(pictured.pictures)) == (0, 1 + phone.NEWS + phone.LOGOS)
    assert plain.kilobytes <= phone.KB_WITHOUT_PICTURES
    assert pictured.kilobytes <= phone.KB_WITH_PICTURES
    assert max(plain.shift, pictured.shift) < phone.SHIFT_MAX
