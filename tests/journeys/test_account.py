"""Browser tests of the JavaScript enhancements on the account pages."""

import pytest
from playwright.sync_api import expect

from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_password_can_be_shown_and_a_fault_takes_the_focus(person, applicant):
    page = person()
    page.goto("/paskyra/login/")
    password = page.locator("[name=password]")
    password.fill("wrong")
    page.get_by_role("button", name="Rodyti slaptažodį").click()
    expect(password).to_have_attribute("type", "text")
    page.get_by_role("button", name="Slėpti slaptažodį").click()
    expect(password).to_have_attribute("type", "password")
    page.fill("[name=login]", applicant.email)
    password.press("Enter")
    expect(page.locator(".error-summary")).to_be_focused()
    expect(page).to_have_title("Klaida: Prisijungti · Gamybos inovacijų slėnio klasteris")
    password.fill(factories.PASSWORD)
    password.press("Enter")
    page.wait_for_url(lambda url: "/login/" not in url)
