"""Browser tests of the directory: live filters, the back button, the map by keyboard, and no JavaScript."""

import re

import pytest
from playwright.sync_api import expect

from cluster_portal.base.required import require_not_none
from members.models import Area
from tests.journeys.audit import faults
from tests.support import factories, pdf
from tests.support.news.posts import make_post
from tests.support.photographs import logo

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def sidebar(monkeypatch):
    """Let a directory of 21 members count as a large one."""
    monkeypatch.setattr("members.directory.views.SMALL_DIRECTORY_MAX", 20)


@pytest.fixture
def members(transactional_db, sidebar):
    area = require_not_none(Area.objects.first())
    for number in range(20):
        factories.member(f"Alfa {number}", offers=["LED"], municipality_id="LT-25").areas.add(area)
    factories.member("Beta", kind="institution", offers=["optika"], seeks=["LED"], municipality_id="LT-15")


def test_filters_answer_at_once_and_the_back_button_is_true(page, live_server, members):
    errors = []
    page.on("console", lambda message: errors.append(message.text) if message.type == "error" else None)
    page.goto(f"{live_server.url}/nariai/")
    count = page.locator(".results-head p")
    expect(count).to_have_text("21 narys")
    page.evaluate("window.stayed = true; window.announced = document.querySelector('[role=status]')")
    box = page.get_by_label("Mokslo ir studijų institucija")
    box.check()
    expect(count).to_have_text("1 narys")
    # Screen readers announce changes only in a live region that stays in the document.
    live_region = page.locator("#count")
    expect(live_region).to_have_text("1 narys")
    assert live_region.evaluate("region => region === window.announced")
    expect(page.get_by_label("Mokslo ir studijų institucija")).to_be_focused()
    expect(page).to_have_url(re.compile("kind=institution"))
    assert page.evaluate("window.stayed") is True
    english = page.get_by_role("link", name="English").first
    expect(english).to_have_attribute("href", re.compile("kind=institution"))
    english.click()
    expect(page).to_have_url(re.compile(r"/en/members/\?(.*&)?kind=institution"))
    page.go_back()
    expect(count).to_have_text("1 narys")
    page.go_back()
    expect(count).to_have_text("21 narys")
    expect(page.get_by_label("Mokslo ir studijų institucija")).not_to_be_checked()
    assert errors == []


def test_filters_by_keyboard_keep_their_place_and_the_focus(page, live_server, sidebar):
    """There are twelve offers of different frequency, so that some are hidden behind "more choices"."""
    for number in range(21):
        factories.member(offers=[f"žyma {each:02}" for each in range(number % 12, 12)])
    page.goto(f"{live_server.url}/nariai/")
    offers = page.locator("#filters fieldset", has=page.locator("legend", has_text="Pasiūla"))
    labels = offers.locator("label")
    order = labels.evaluate_all("labels => labels.map(label => label.htmlFor)")
    assert len(order) == 12
    offers.locator("summary").focus()
    page.keyboard.press("Enter")
    for value in ("žyma 01", "žyma 02"):
        box = page.locator(f"input[name=offers][value='{value}']")
        box.focus()
        page.keyboard.press("Space")
        expect(page).to_have_url(re.compile(f"offers=%C5%BEyma(%20|\\+){value[-2:]}"))
        expect(box).to_be_checked()
        expect(box).to_be_focused()
        expect(box).to_be_visible()
        assert labels.evaluate_all("labels => labels.map(label => label.htmlFor)") == order
    for _value in range(2):  # The list stays expanded even when the last choice is unticked.
        focused = page.locator("input[name=offers]:checked").last
        focused.focus()
        held = focused.get_attribute("value")
        page.keyboard.press("Space")
        box = page.locator(f"input[name=offers][value='{held}']")
        expect(box).not_to_be_checked()
        expect(box).to_be_focused()
        expect(box).to_be_visible()


def test_typing_finds_and_the_map_goes_by_the_keyboard(page, live_server, members):
    page.goto(f"{live_server.url}/nariai/")
    page.locator("#q").press_sequentially("alfa 2", delay=30)
    expect(page.locator(".results-head p")).to_have_text("1 narys")
    expect(page.locator("#q")).to_have_value("alfa 2")
    expect(page.locator("#q")).to_be_focused()
    expect(page.locator("mark").first).to_have_text("Alfa")

    page.goto(f"{live_server.url}/nariai/?view=map")
    page.get_by_role("link", name="Marijampolė: 20 narių").focus()
    page.keyboard.press("Enter")
    expect(page.locator(".results-head p")).to_have_text("20 narių")
    expect(page).to_have_url(re.compile("municipality=LT-25"))


def test_a_failed_search_says_so_instead_of_showing_the_last_results(page, live_server, members):
    page.goto(f"{live_server.url}/en/members/")
    page.context.set_offline(True)
    page.locator("#q").fill("optika")
    expect(page.get_by_role("alert")).to_contain_text("The search failed")
    expect(page.get_by_text("Alfa 0")).to_be_hidden()
    page.context.set_offline(False)
    page.locator("#q").press("Enter")
    expect(page.locator(".results-head p")).to_have_text("1 member")
    expect(page.get_by_text("The search failed")).to_be_hidden()


def test_without_scripts(browser, live_server, members):
    context = browser.new_context(
        java_script_enabled=False, base_url=live_server.url, viewport={"width": 320, "height": 700}
    )
    page = context.new_page()
    page.goto("/nariai/")
    page.locator(".filter-panel summary").click()
    page.get_by_label("LED").first.check()
    page.get_by_role("button", name="Rodyti narius").click()
    expect(page.locator(".results-head p")).to_have_text("20 narių")
    # On a phone the results come back into view, with the selected filters listed above them.
    expect(page.locator(".results-head p")).to_be_in_viewport()
    expect(page.get_by_role("list", name="Pasirinkti filtrai")).to_contain_text("LED")
    context.close()


def test_a_buyer_on_a_phone_finds_members_by_place_and_takes_their_catalogue(person):
    for number in range(30):
        place = "LT-15" if number < 3 else "LT-25"
        factories.member(f"Narys {number:02}", offers=["LED"], certifications=["ISO 9001"], municipality_id=place)
    page = person(width=360)
    page.goto("/en/members/")
    assert len(set(re.findall(r"Narys \d\d", pdf.text(page.pdf())))) == 30
    page.get_by_text("By place").press("Enter")
    assert faults(page) == []
    page.get_by_role("link", name="Kaunas City 3").click()
    expect(page.locator(".results-head p")).to_have_text("3 members")
    with page.expect_download() as download:
        page.get_by_role("link", name="Catalogue (PDF)").click()
    assert re.findall(r"Narys (\d\d)", pdf.text(download.value.path().read_bytes())) == ["00", "01", "02"]
    page.get_by_role("link", name="Narys 00").click()
    certificate = page.get_by_role("link", name="ISO 9001")
    certificate.wait_for()
    assert faults(page) == []
    certificate.click()
    expect(page.locator(".results-head p")).to_have_text("30 members")


@pytest.mark.parametrize("width", [360, 1280])
def test_a_wide_logo_is_shown_wide_and_on_white(person, width):
    make_post("alfa", member=factories.member("Alfa", logo=logo()))
    page = person(width=width, color_scheme="dark")
    for path in ("/", "/nariai/", "/nariai/alfa/", "/naujienos/", "/naujienos/alfa/"):
        page.goto(path)
        picture = page.locator("img.logo")
        picture.scroll_into_view_if_needed()
        assert picture.evaluate("logo => logo.decode().then(() => logo.width)") > 100, path
        expect(picture).to_have_css("object-fit", "contain")
        expect(picture).to_have_css("background-color", "rgb(255, 255, 255)")
