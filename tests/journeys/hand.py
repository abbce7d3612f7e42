"""Somebody who presses what a page shows, while the presses are counted; what is typed or chosen from the
disk is none.
"""

from playwright.sync_api import Locator, Page, expect


class Hand:
    """Begins each task on the desk's start page."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.presses = 0

    def begin(self) -> None:
        self.page.goto("/admin/")
        self.presses = 0

    def press(self, role, name: str, within: Locator | None = None) -> None:
        """The first thing of this name; a page that it leads to is loaded, with its scripts, before anything is typed
        there.
        """
        (within or self.page).get_by_role(role, name=name, exact=True).first.click()
        self.page.wait_for_load_state()
        self.presses += 1

    def said(self, words: str) -> None:
        expect(self.page.locator(".messagelist")).to_contain_text(words)
