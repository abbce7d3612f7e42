"""Browser test of a newcomer who follows the README's tour on a fresh demo, with nothing but its links and buttons."""

import re

import pytest
from playwright.sync_api import expect

from cluster_portal.base.folders import ROOT
from tests.journeys.audit import faults
from tests.journeys.newcomer import Newcomer
from tests.screenshots.demo import running_portal

pytestmark = pytest.mark.journey
TOUR = " ".join((ROOT / "README.md").read_text().partition("## A tour in five minutes")[2].partition("## ")[0].split())
FIRM = "Nemunas Boats"


def test_the_tour_takes_a_newcomers_own_firm_from_the_form_to_the_welcome(tmp_path, new_context):
    with running_portal(tmp_path / "data") as (url, _output):
        page = new_context(base_url=url).new_page()
        page.goto("/en/")
        assert page.context.cookies() == []
        newcomer = Newcomer(page)
        apply(newcomer)

        newcomer.try_as("Coordinator")
        newcomer.press(FIRM)
        newcomer.press("Open the vote")
        newcomer.press("Open the founders’ vote")

        for founder in ("Aedilis", "BaltLed", "Proftools"):
            newcomer.try_as(founder)
            newcomer.press(FIRM)
            page.get_by_label("For", exact=True).check()
            newcomer.press("Vote")

        newcomer.try_as("Coordinator")
        newcomer.press(FIRM)
        newcomer.press("Admit to the cluster")
        newcomer.press("Admit as a member")

        newcomer.press("Read the emails", within="body")
        assert faults(page) == []
        newcomer.press(FIRM, within=".post-list > li:has-text('welcome to the cluster')")
        expect(page.locator(".facts")).to_contain_text("applicant@example.org")
        expect(page.locator(".font-monospace")).to_contain_text("Your member number")
        newcomer.press("Members", within=".site-nav")
        expect(page.locator("main")).to_contain_text(FIRM)

    assert newcomer.presses <= 40
    assert set(re.findall("“(.*?)”", TOUR)) - newcomer.used == {"For"}
    assert len(TOUR.split()) <= 150


def apply(newcomer: Newcomer) -> None:
    page = newcomer.page
    newcomer.try_as("Applicant")
    newcomer.press("Start an application")
    newcomer.answer({"Company code*": re.search(r"`(\d{9})`", TOUR)[1]})
    newcomer.press("Save and continue")
    page.fill("[name=name]", FIRM)
    page.fill("[name=legal_name]", f"UAB „{FIRM}“")
    page.fill("[name=employees]", "24")
    page.get_by_label("Municipality").select_option(index=1)
    newcomer.press("Save and continue")
    newcomer.answer({"What does your organisation do?": "We build boats.", "Why": "To export together."})
    page.get_by_role("checkbox").first.check()
    newcomer.press("Save and continue")
    page.get_by_role("checkbox").check()
    newcomer.press("Submit the application")
