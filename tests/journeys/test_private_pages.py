"""Browser tests that Back shows no private page after logging out, with the back/forward cache enabled."""

import re

import pytest
from playwright.sync_api import expect

from tests.support import factories
from tests.support.chromium import WHOLE_CHROMIUM

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]

# This script records on each page whether it was restored from the back/forward cache.
NOTES = """
addEventListener("pageshow", event => { window.kept = event.persisted })
addEventListener("pagehide", () => { window.kept = undefined })
"""
KEPT = """() => new Promise(resolve => {
  if (window.kept === undefined) addEventListener("pageshow", event => resolve(event.persisted))
  else resolve(window.kept)
})"""


@pytest.fixture(scope="module")
def browser(playwright, browser_type_launch_args):
    """Launch Chromium with the back/forward cache, which Playwright disables by default."""
    browser = playwright.chromium.launch(
        **{**browser_type_launch_args, "executable_path": WHOLE_CHROMIUM},
        ignore_default_args=["--disable-back-forward-cache"],
    )
    yield browser
    browser.close()


def go_back(page) -> bool:
    """Press Back, wait for the page, and return whether it came from the back/forward cache."""
    page.go_back(wait_until="commit")  # A page restored from the cache fires no load event.
    return page.evaluate(KEPT)


def test_back_after_the_log_out_shows_nothing_of_the_person(person, log_in, applicant):
    page = person()
    page.add_init_script(NOTES)
    page.goto("/apie/")
    page.goto("/kaip-prisijungti/")
    assert go_back(page)  # Public pages do come from the cache.
    expect(page).to_have_url(re.compile("/apie/$"))

    private = page.locator("body", has_text=applicant.email).or_(page.locator("form[action$='/logout/']"))
    for path in ("/paskyra/mano-duomenys/", "/apie/", "/nera-tokio/", "/paskyra/email/"):
        log_in(page.context, applicant.email)
        page.goto(path)
        expect(private.first).to_be_attached()
        page.locator("form[action$='/logout/'] button").first.evaluate("button => button.click()")
        expect(page.locator("form[action$='/logout/']")).to_have_count(0)
        assert not go_back(page)
        expect(page.locator("main")).to_be_visible()
        expect(private).to_have_count(0)
        assert applicant.email not in page.content()


def test_back_after_the_log_out_shows_nothing_of_the_desk(person, coordinator):
    factories.submitted(factories.person(), name="Slapta įmonė")
    page = person(coordinator.email)
    page.add_init_script(NOTES)
    page.goto("/admin/")
    expect(page.locator("body")).to_contain_text("Slapta įmonė")
    page.goto("/admin/applications/application/")
    page.locator(".bar .tools summary").click()
    page.get_by_role("button", name="Atsijungti").click()
    expect(page.locator(".bar")).to_have_count(0)
    for _page in range(2):
        assert not go_back(page)
        expect(page).to_have_url(re.compile("/paskyra/login/"))
        assert "Slapta įmonė" not in page.content()
