"""Browser test of a portal that is not set up yet: what visitors see, and how the superuser opens it."""

import pytest
from playwright.sync_api import expect

from cluster_portal.identity.models import Identity
from tests.journeys.audit import faults
from tests.support.identity.set_up import TYPED

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_the_superuser_opens_the_portal_after_a_mistake(bare, tiny_default_vocabulary, superuser, person):
    page = person(width=320)
    page.goto("/en/members/")
    expect(page.get_by_role("heading", name="The portal is being set up")).to_be_visible()
    assert faults(page) == []
    page.goto("/")
    assert faults(page) == []
    page.get_by_role("link", name="Koordinatoriaus darbastalis").click()
    page.fill("[name=login]", superuser.email)
    page.fill("[name=password]", "klasteris-2020")
    page.press("[name=password]", "Enter")
    expect(page.get_by_role("heading", name="Parengti portalą")).to_be_visible()
    for width in (1280, 360):
        page.set_viewport_size({"width": width, "height": 800})
        assert faults(page) == []

    for name, value in {**TYPED, "coordinator": "Uosis"}.items():
        page.locator(f"[name={name}]").fill(value)
    page.get_by_role("button", name="Atverti portalą").click()
    expect(page.get_by_text("Portalas dar neveikia")).to_be_visible()
    expect(page.get_by_text("Tokios organizacijos")).to_be_visible()
    for name, value in {**TYPED, "coordinator": "Uosis"}.items():
        expect(page.locator(f"[name={name}]")).to_have_value(value)
    assert not page.evaluate("document.documentElement.scrollWidth > innerWidth")

    page.locator("[name=coordinator]").fill(TYPED["coordinator"])
    page.get_by_role("button", name="Atverti portalą").click()
    expect(page.get_by_text("Portalas veikia.")).to_be_visible()
    expect(page.get_by_role("region", name="Pirmieji žingsniai")).to_be_visible()
    page.locator(".bar .menu > summary:visible").click()
    page.get_by_role("link", name="Į portalą").click()
    expect(page.locator("h1")).to_have_text(TYPED["name_lt"])
    assert Identity.objects.get().primary_colour == TYPED["primary_colour"]
