"""A helper that clicks through pages and counts the clicks. Typing and choosing files are not counted."""

from playwright.sync_api import Locator, Page, expect


class Hand:
    """Clicks elements of a page and counts the clicks. `begin` starts a task on the desk's start page."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.presses = 0

    def begin(self) -> None:
        self.page.goto("/admin/")
        self.presses = 0

    def press(self, role, name: str, within: Locator | None = None) -> None:
        """Click the first element with this role and name, and wait until the page and its scripts have loaded."""
        (within or self.page).get_by_role(role, name=name, exact=True).first.click()
        self.page.wait_for_load_state()
        self.presses += 1

    def open(self, name: str) -> None:
        """Open the record of the first row of the start page that names it."""
        rows = self.page.locator("#content li").filter(has_text=name)
        rows.get_by_role("link").first.click()
        self.page.wait_for_load_state()
        self.presses += 1

    def new(self, entry: str) -> None:
        """Open the start page's menu “New” and choose the entry, which makes two presses."""
        menu = self.page.locator("#new")
        menu.locator("summary").click()
        menu.get_by_role("link", name=entry).click()
        self.page.wait_for_load_state()
        self.presses += 2

    def said(self, words: str) -> None:
        expect(self.page.locator(".messagelist")).to_contain_text(words)
