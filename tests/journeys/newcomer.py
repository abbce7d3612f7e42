"""A newcomer to the demo, who follows the README's tour."""

import re


class Newcomer:
    """Presses links and buttons, counts the presses, and notes the quoted words of the tour that it has used."""

    def __init__(self, page) -> None:
        self.page = page
        self.presses = 0
        self.used: set[str] = set()

    def press(self, name: str, within: str = "main") -> None:
        place = self.page.locator(within)
        named = re.compile(rf"(^|\W){re.escape(name)}($|\W)")
        element = place.get_by_role("link", name=named).or_(place.get_by_role("button", name=named)).first
        with self.page.expect_navigation():
            element.click()
        self.presses += 1
        self.used.add(name)

    def try_as(self, role: str) -> None:
        self.press("Try it as…", within="body")
        self.press(role)

    def answer(self, answers: dict[str, str]) -> None:
        for label, text in answers.items():
            self.page.get_by_label(label).fill(text)
