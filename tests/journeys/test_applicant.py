"""Browser tests of the application forms: validation errors, keyboard use, no JavaScript and a lost session."""

import re

import pytest
from playwright.sync_api import expect

from applications.workflow import joining
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
LONG = "Nepaprastailgaspavadinimasbetarpų" * 3


def log_in(page, person, path=""):
    if path:
        page.goto(path)
    page.fill("[name=login]", person.email)
    page.fill("[name=password]", factories.PASSWORD)
    page.press("[name=password]", "Enter")
    page.wait_for_url(lambda url: "/login/" not in url)


def test_a_refused_form_says_what_is_wrong_and_where(person, applicant, coordinator):
    page = person(applicant.email, 320)

    def refused(path: str) -> None:
        page.goto(f"/prasymai/{path}")
        if path.endswith("/review/"):
            page.locator("[name=consent]").check()
        if path.endswith("/attachments/"):
            page.set_input_files("[name=file]", {"name": "a.pdf", "mimeType": "application/pdf", "buffer": b"<html>"})
        page.locator("main form[method=post] button.btn-primary").first.click()
        expect(page.locator(".error-summary")).to_be_focused()
        # A screen reader would read an alert once more, and an unnamed box with the focus too.
        expect(page.get_by_role("alert")).to_have_count(0)
        expect(page.locator(".error-summary")).to_have_accessible_name(page.inner_text(".error-summary h2"))
        assert faults(page, path) == []

    refused("naujas/")
    fields = page.locator("main form[method=post] :is(input, select, textarea).is-invalid")
    expect(fields).to_have_count(3)
    for field in fields.all():
        for name in field.get_attribute("aria-describedby").split():
            assert page.locator(f"#{name}").inner_text().strip() != ""
        assert field.get_attribute("aria-invalid") == "true"
    links = page.locator(".error-summary a")
    expect(links).to_have_count(3)
    for link in links.all():
        link.click()
        field = page.locator(link.get_attribute("href"))
        expect(field).to_be_focused()
        assert field.evaluate("field => field.matches('input, select')")

    draft = factories.application(applicant, name="", summary_lt="", contact_name="", contact_email="", motivation="")
    draft.areas.clear()
    for step in ("organisation", "activity", "contact", "attachments", "review", "klausti", "kolegos"):
        refused(f"{draft.pk}/{step}/")
    asked = factories.submitted(applicant, name=LONG)
    joining.request_information(asked, coordinator, "Kiek turite darbuotojų?")
    refused(f"{asked.pk}/")


def test_the_form_goes_by_the_keyboard_alone(person, applicant):
    page = person(applicant.email)
    page.goto("/prasymai/naujas/")
    page.focus("[name=company_code]")
    page.keyboard.type(factories.company_code(4242))
    for _field in range(2):
        page.keyboard.press("Tab")
    page.keyboard.type("Rasa")
    page.keyboard.press("Tab")
    page.keyboard.type("Vadovė")
    page.keyboard.press("Enter")
    page.wait_for_url(re.compile(r"/organisation/$"))
    page.focus("[name=name]")
    page.keyboard.type("Alfa")
    page.keyboard.press("Tab")
    page.keyboard.type("UAB Alfa")
    for _field in range(2):
        page.keyboard.press("Tab")
    page.keyboard.type("Kau")  # Avoid a space. Typed a second after the previous letter, it would open the list.
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    page.wait_for_url(re.compile(r"/activity/$"))
    assert page.locator("h1").inner_text() == "Veikla"


def test_all_of_it_works_without_scripts_and_across_a_lost_session(person, applicant):
    draft = factories.application(applicant, name="", legal_name="", summary_lt="", municipality=None)
    draft.areas.clear()
    page = person(applicant.email, java_script_enabled=False)
    page.goto(f"/prasymai/{draft.pk}/")
    page.get_by_role("link", name="Tęsti prašymą").click()
    page.fill("[name=name]", "Alfa")
    page.fill("[name=legal_name]", "UAB „Alfa“")
    page.select_option("[name=municipality]", "LT-25")
    page.context.clear_cookies(name="sessionid")
    save = page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True)
    save.click()
    expect(page.locator("main")).to_contain_text("tai, ką įrašėte, bus formoje")
    log_in(page, applicant)
    expect(page.locator("[name=name]")).to_have_value("Alfa")
    expect(page.locator("[name=municipality]")).to_have_value("LT-25")
    save.click()
    page.wait_for_url(re.compile(r"/activity/$"))

    # Logging in from another window rotates the CSRF token. The text typed here must not be lost.
    page.locator("[name=areas]").first.check()
    page.fill("[name=summary_lt]", "Gaminame.")
    page.context.clear_cookies(name="sessionid")
    other = page.context.new_page()
    log_in(other, applicant, "/paskyra/login/")
    other.close()
    save.click()
    page.wait_for_load_state()
    expect(page.locator("[name=summary_lt]")).to_have_value("Gaminame.")
    expect(page.locator("[name=areas]").first).to_be_checked()
    save.click()
    page.wait_for_url(re.compile(r"/review/$"))


def test_the_status_page_prints_without_what_paper_cannot_do(person, applicant):
    application = factories.submitted(applicant)
    page = person(applicant.email)
    page.goto(f"/prasymai/{application.pk}/")
    page.emulate_media(media="print")
    assert not page.locator(".site-tools").is_visible()
    assert not page.get_by_role("link", name="Atsiimti prašymą").is_visible()
    assert page.locator(".status").first.is_visible()


def test_a_text_that_is_too_long_stays_whole_and_is_counted(person, applicant):
    draft = factories.application(applicant)
    page = person(applicant.email)
    page.goto(f"/prasymai/{draft.pk}/activity/")
    page.locator("main summary").first.click()
    field = page.locator("[name=description_lt]")
    field.fill("ž" * 5003)
    expect(field.locator("+ .counter")).to_have_text("5003 / 5000")
    page.locator("main form[method=post] button.btn-primary").click()
    expect(page.locator("main")).to_contain_text("ištrinkite bent 3 ženklus. Telpa ne daugiau kaip 5000.")
    expect(field).to_have_value("ž" * 5003)


def test_a_change_of_language_keeps_the_last_field_however_slow_the_save_is(person, applicant):
    draft = factories.application(applicant)
    page = person(applicant.email)
    page.goto(f"/prasymai/{draft.pk}/activity/")
    # The save leaves only when the test lets it, which is after the click.
    page.evaluate("""() => {
      const send = fetch;
      const isAllowed = new Promise((resolve) => { window.allow = resolve; });
      window.fetch = (...request) => isAllowed.then(() => send(...request));
    }""")
    page.fill("[name=motivation]", "Paskutinis sakinys.")
    page.locator("#languages [lang=en]").click()
    page.evaluate("window.allow?.()")
    page.wait_for_url(re.compile("/en/"))
    expect(page.locator("[name=motivation]")).to_have_value("Paskutinis sakinys.")


def test_the_browser_asks_before_a_change_of_language_loses_a_refused_answer(person, applicant):
    draft = factories.application(applicant)
    page = person(applicant.email)
    page.goto(f"/prasymai/{draft.pk}/activity/")
    page.fill("[name=summary_lt]", "ž" * 220)
    with page.expect_event("dialog") as question:
        page.locator("#languages [lang=en]").click(no_wait_after=True)
    question.value.dismiss()
    expect(page.locator("[data-kept]")).to_contain_text("neišsaugotas")
    expect(page.locator("[name=summary_lt]")).to_have_value("ž" * 220)
    # The form's own button loses nothing, so it asks nothing.
    page.on("dialog", lambda dialog: dialog.dismiss())
    page.locator("main .btn-primary").click()
    expect(page.locator(".error-summary")).to_be_visible()
