"""Browser tests that count the clicks and fields from the home page to the first question and to submission."""

import re

import pytest
from playwright.sync_api import expect

from tests.support import factories
from tests.support.members.accounts import code_for

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
NEW = "nauja@example.org"
# This script counts the words of the main content, excluding the options of closed lists.
WORDS = """() => {
  const count = (one) => one.innerText.split(/\\s+/).filter((word) => /[\\p{L}\\d]/u.test(word)).length;
  const main = document.querySelector("main");
  return count(main) - [...main.querySelectorAll("select")].reduce((sum, list) => sum + count(list), 0);
}"""


class Counted:
    """A page wrapper that counts clicks, filled-in fields and the words on each page where a button is pressed."""

    def __init__(self, page) -> None:
        self.page, self.presses, self.fields, self.words = page, 0, 0, 0

    def press(self, role: str, name: str) -> None:
        if role == "button":
            self.words += self.page.evaluate(WORDS)
        self.page.get_by_role(role, name=name).first.click()
        self.presses += 1

    def choose(self, name: str, value: str) -> None:
        """Select an option. This counts as two clicks: one opens the list and one chooses."""
        self.page.select_option(f"[name={name}]", value)
        self.presses += 2

    def fill(self, name: str, text: str) -> None:
        self.page.locator(f"main [name={name}]").fill(text)
        self.fields += 1


def test_from_the_home_page_to_a_submitted_application(person, coordinator, founders):
    page = person()
    page.goto("/")
    way = Counted(page)
    way.press("link", "Pildyti prašymą")
    way.fill("email", NEW)
    way.press("button", "Atsiųsti kodą")
    page.wait_for_url("**/confirm/**")
    way.fill("code", code_for(NEW))
    way.press("button", "Tęsti")
    expect(page.locator("[name=company_code]")).to_be_visible()
    assert (way.presses, way.fields) == (3, 2)

    way.fill("company_code", factories.company_code(4250))
    way.fill("first_name", "Rasa")
    way.fill("last_name", "Vadovė")
    way.press("button", "Išsaugoti ir tęsti")
    way.fill("name", "Alfa")
    way.fill("legal_name", "UAB „Alfa“")
    way.choose("municipality", "LT-25")
    way.press("button", "Išsaugoti ir tęsti")
    way.press("checkbox", "Inovacijos ir technologijos")
    way.fill("summary_lt", "Gaminame tikslias detales.")
    way.fill("motivation", "Norime dirbti drauge.")
    way.press("button", "Išsaugoti ir tęsti")
    way.press("checkbox", "Patvirtinu")
    way.press("button", "Pateikti prašymą")
    expect(page.locator(".status-submitted")).to_be_visible()
    assert way.presses <= 11  # One of the clicks is on the home page.
    assert way.words <= 400


def test_what_is_typed_is_kept_and_tags_are_chosen_from_what_others_use(person, applicant):
    factories.member(offers=["lazerinis pjovimas", "frezavimas"])
    draft = factories.application(applicant)
    page = person(applicant.email)
    page.goto(f"/prasymai/{draft.pk}/activity/")
    page.locator("main summary").first.click()
    page.locator("[name=offers]").press_sequentially("tekinimas; laz")
    page.get_by_role("button", name="+ lazerinis pjovimas").click()
    expect(page.locator("[name=offers]")).to_have_value("tekinimas;\nlazerinis pjovimas\n")
    expect(page.locator("[name=offers] ~ [aria-live]")).to_have_text("Pridėta: lazerinis pjovimas")
    expect(page.locator("[data-kept]")).to_contain_text("Išsaugota")
    draft.refresh_from_db()
    assert draft.offers == ["tekinimas", "lazerinis pjovimas"]
    page.locator("[name=offers]").fill("durys, langai\nfre")
    page.get_by_role("button", name="+ frezavimas", exact=True).click()
    expect(page.locator("[name=offers]")).to_have_value("durys, langai\nfrezavimas\n")
    page.locator("[name=summary_lt]").fill("Gaminame ir taisome.")
    # Submit before autosave has stored the text.
    page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True).click()
    page.wait_for_url(re.compile(r"/review/$"))
    draft.refresh_from_db()
    assert draft.summary_lt == "Gaminame ir taisome."
