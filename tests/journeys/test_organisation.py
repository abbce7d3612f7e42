"""Browser tests of an owner uploading a logo and a photograph, and of the warning about unsaved changes."""

import pytest
from playwright.sync_api import expect

from tests.journeys.audit import faults
from tests.journeys.pictures import SVG
from tests.support import factories
from tests.support.uploads import jpeg

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def opened_by(person):
    """Return a function that opens a path as a logged-in user."""

    def open_page(who, path):
        page = person(who.email)
        page.goto(path)
        return page

    return open_page


@pytest.fixture
def owner():
    member, owner = factories.member("Alfa"), factories.person()
    member.representatives.create(user=owner, role="owner")
    return owner


def test_a_logo_from_svg_is_seen_accepted_and_shown_and_a_photograph_is_added(opened_by, owner, coordinator):
    page = opened_by(owner, "/mano-organizacija/alfa/")
    page.get_by_role("link", name="Įkelkite logotipą").click()
    page.get_by_label("Logotipas").set_input_files({"name": "alfa.svg", "mimeType": "image/svg+xml", "buffer": SVG})
    page.get_by_role("button", name="Siųsti koordinatoriui").click()
    shown = page.locator(".on-dark img")
    assert shown.evaluate("image => [image.naturalWidth, image.naturalHeight]") == [480, 120]

    desk = opened_by(coordinator, "/admin/")
    desk.get_by_role("link", name="Patvirtinti duomenų pakeitimą: Alfa", exact=True).click()
    expect(desk.get_by_role("img", name="Naujas logotipas", exact=True)).to_be_visible()
    desk.get_by_role("button", name="Pritarti", exact=True).click()
    expect(desk.get_by_text("Nario duomenys pakeisti.")).to_be_visible()

    page.goto("/nariai/alfa/")
    expect(page.locator(".profile-head img.logo")).to_be_visible()
    page.get_by_role("link", name="Redaguoti").click()
    expect(page.get_by_role("link", name="Įkelkite logotipą")).to_have_count(0)

    page.get_by_role("link", name="Pridėkite savo darbų ar patalpų nuotraukų").click()
    photo = {"name": "cechas.jpg", "mimeType": "image/jpeg", "buffer": jpeg("green").read()}
    page.get_by_label("Pridėti nuotraukų").set_input_files(photo)
    page.get_by_role("button", name="Išsaugoti nuotraukas").click()
    page.get_by_label("Kas pavaizduota (lietuviškai)").fill("Mūsų cechas")
    page.get_by_role("button", name="Išsaugoti nuotraukas").last.click()
    expect(page.get_by_role("img", name="Mūsų cechas")).to_have_js_property("naturalWidth", 90)


def test_the_browser_asks_before_a_page_is_left_with_what_nobody_has_saved(opened_by, owner):
    page = opened_by(owner, "/mano-organizacija/alfa/")
    record = page.get_by_role("link", name="Pavadinimas, kodai ir logotipas")
    summary = page.get_by_label("Santrauka (lietuviškai)")
    summary.press_sequentially("Pjauname")
    asked = []

    def stay(dialog):
        asked.append(dialog.type)
        dialog.dismiss()

    page.on("dialog", stay)
    record.click(no_wait_after=True)
    expect(summary).to_have_value("Pjauname")
    page.get_by_role("button", name="Išsaugoti puslapį").click()
    expect(page.get_by_text("Jūsų organizacijos puslapis išsaugotas.")).to_be_visible()
    record.click()
    expect(page.get_by_role("heading", name="Pavadinimas, kodai ir logotipas")).to_be_visible()
    assert asked == ["beforeunload"]


def test_the_browser_asks_before_another_forms_button_loses_what_is_being_written(opened_by, owner, coordinator):
    desk = opened_by(coordinator, f"/admin/members/user/{owner.pk}/change/")
    note, save = desk.locator("#note-text"), desk.locator("[name=_save]")
    people = opened_by(owner, "/mano-organizacija/alfa/zmones/")
    address, revoke = people.locator("[name=email]"), people.get_by_role("button", name="Atšaukti")
    address.fill("ona@example.org")
    people.get_by_label("redaktorius").check()
    people.get_by_role("button", name="Siųsti kvietimą").click()
    for page, field, button in ((desk, note, save), (people, address, revoke)):
        field.press_sequentially("Petras")
        for _press in range(2):  # After the dialog is dismissed, the button must still work.
            with page.expect_event("dialog") as asked:
                button.click(no_wait_after=True)
            asked.value.dismiss()
            expect(field).to_have_value("Petras")


def test_on_a_phone_the_tabs_are_one_row_that_shows_the_current_one(person, owner):
    page = person(owner.email, 320)
    page.goto("/mano-organizacija/")
    tabs = page.locator("main .nav-link")
    assert page.locator("main .nav").bounding_box()["height"] < 60
    assert faults(page) == []
    with page.expect_navigation():
        tabs.last.press("Enter")
    expect(page.locator("main .nav-link.active")).to_be_in_viewport(ratio=0.95)
