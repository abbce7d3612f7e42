"""The pages that the guide shows. They are reached through the links and buttons that the guide names."""

import gettext
from collections.abc import Iterator

from playwright.sync_api import Page

from cluster_portal.base.folders import ROOT
from tests.journeys.hand import Hand

CALL = {"lt": "Bendras stendas parodoje (pavyzdys)", "en": "A joint trade fair stand (example)"}
PROJECT = {"lt": "Robotai mažoms serijoms", "en": "Robots for small batches"}
SURVEY = {"lt": "Kokių mokymų reikia šiemet?", "en": "What training do you need this year?"}


class Coordinator:
    """The demo's coordinator, logged in and working in `language`. The methods take English labels."""

    def __init__(self, page: Page, language: str) -> None:
        self.page = page
        self.hand = Hand(page)
        self.catalogue = gettext.translation("django", ROOT / "cluster_portal" / "locale", [language])
        page.goto("/en/demo/" if language == "en" else "/demo/")
        page.click("[value='coordinator@example.org']")
        page.wait_for_url("/admin/")

    def follow(self, *links: str) -> None:
        """Go to the desk's start page and follow these links, one after the other."""
        self.hand.begin()
        for link in links:
            # The name need not match exactly, because a link may end with a count.
            links_outside_banner = self.page.locator("a:not(.demo-links a)")
            self.page.get_by_role("link", name=self.catalogue.gettext(link)).and_(links_outside_banner).first.click()
            self.page.wait_for_load_state()

    def press(self, button: str) -> None:
        self.hand.press("button", self.catalogue.gettext(button))


def scenes(page: Page, language: str) -> Iterator[tuple[str, int]]:
    """Open the page of each task in turn, and yield the name and the height of its picture."""
    coordinator = Coordinator(page, language)

    coordinator.follow()
    yield "start", 780

    coordinator.follow("Applications", "Prospects", "Šešupės staklės (pavyzdys)")
    yield "prospects", 750

    coordinator.follow("Applications", "Tikslieji įrankiai (pavyzdys)")
    yield "application", 810

    coordinator.follow("Applications", "Žaliosios dangos (pavyzdys)", "Admit to the cluster")
    yield "admission", 1060

    coordinator.follow("Applications", "Written votes", "Kitų metų biudžetas (pavyzdys)")
    yield "question", 860

    coordinator.follow("Members", "Pavyzdinė gamykla (pavyzdys)")
    yield "member", 895

    coordinator.follow("Ant gamyklos stogo")
    yield "news", 925

    coordinator.follow("Open the door list")
    yield "event", 782

    coordinator.follow("Events", "Surveys", SURVEY[language])
    yield "survey", 790

    coordinator.follow("Events", "Partner searches", CALL[language])
    yield "call", 790

    coordinator.follow("Events", "Projects", PROJECT[language])
    yield "project", 800

    coordinator.follow("Emails", "Write to members")
    page.fill("[name=subject_lt]", "Kviečiame į narių susirinkimą")
    page.fill("#id_text_lt_editor", "Aptarsime kitų metų planą. Susitinkame ketvirtadienį 15 val. klasterio biure.")
    page.locator("details:has([name=subject_en]) > summary").click()
    page.fill("[name=subject_en]", "Invitation to the members’ meeting")
    page.fill("#id_text_en_editor", "We will discuss next year’s plan on Thursday at 15:00, in the cluster’s office.")
    coordinator.press("Continue: review before sending")
    yield "email", 672

    coordinator.follow("Emails", "New newsletter")
    yield "newsletter", 800

    coordinator.follow("Reports", "Catalogue for a fair")
    yield "catalogue", 340

    coordinator.follow("Members", "Fees")
    yield "fees", 732

    coordinator.follow("Members", "Fees", "Upload bank statement")
    sample = page.request.get("/admin/fees/statement/sample/").body()
    page.set_input_files("[name=file]", {"name": "statement.xml", "mimeType": "text/xml", "buffer": sample})
    coordinator.press("Show the payments")
    yield "statement", 835

    coordinator.follow("Reports")
    yield "report", 790

    coordinator.follow("Settings", "Colleagues", "Hand over")
    yield "handover", 750
