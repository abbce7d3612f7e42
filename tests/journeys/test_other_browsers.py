"""Browser tests of a press that takes time, as a hand's does, in a Chromium that has the limits of Safari on iOS 15."""

import re
from contextlib import contextmanager
from datetime import timedelta
from decimal import Decimal

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from news.models import Registration
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.fees.invented_statements import ExampleEntry, statement_xml

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
# MDN's compatibility data lists these as missing in iOS 15.0. In any Safari, a pressed link or button takes no focus,
# which goes to an ancestor that can have it.
AS_SAFARI = """
delete HTMLFormElement.prototype.requestSubmit;
delete SubmitEvent.prototype.submitter;
delete AbortSignal.timeout;
delete Array.prototype.at;
addEventListener("mousedown", (event) => {
  if (event.defaultPrevented || !event.target.closest("a, button")) return;
  event.preventDefault();
  document.activeElement.blur();
  event.target.closest("[tabindex]")?.focus({ preventScroll: true });
});
"""
# While `network.isHeld` is set, requests wait in `network.held`. `network.pending` counts the unanswered ones.
SLOW_NETWORK = """
window.network = { isHeld: false, held: [], pending: 0 };
const start = async () => {
  network.pending++;
  if (network.isHeld) await new Promise((resolve) => network.held.push(resolve));
};
const finish = () => setTimeout(() => network.pending--);
const realFetch = fetch;
window.fetch = async (...request) => {
  await start();
  const response = await realFetch(...request);
  const body = await response.json();
  finish();
  return Object.assign(response, { json: async () => body });
};
const realSend = XMLHttpRequest.prototype.send;
XMLHttpRequest.prototype.send = function (body) {
  this.addEventListener("loadend", finish);
  start().then(() => realSend.call(this, body));
};
"""


@pytest.fixture
def safari(person):
    def open_page(url: str, email: str = ""):
        page = person(email)
        page.add_init_script(AS_SAFARI)
        page.add_init_script(SLOW_NETWORK)
        page.goto(url)
        return page

    return open_page


@contextmanager
def holding_a_request(page):
    """Keep the request that the block causes from being answered until the next `press`."""
    page.evaluate("network.isHeld = true")
    yield
    page.wait_for_function("() => network.held.length")


def press(target) -> None:
    """Press the element, and release it only when all pending requests have been answered."""
    page = target.page
    target.hover()
    page.mouse.down()
    page.evaluate("network.isHeld = false; network.held.splice(0).forEach((send) => send())")
    page.wait_for_function("() => !network.pending")
    page.mouse.up()


def test_the_first_press_opens_a_search_result(safari):
    factories.member("Alfa", offers=["laser"])
    page = safari("/nariai/")
    page.locator("#q").press_sequentially("laser")
    expect(page).to_have_url(re.compile("q=laser"))
    press(page.get_by_role("link", name="Alfa"))
    expect(page).to_have_url(re.compile("/nariai/alfa/"))


def test_results_that_arrive_during_a_press_are_shown_after_it(safari):
    factories.member("Alfa", offers=["laser"])
    factories.member("Beta")
    page = safari("/nariai/")
    with holding_a_request(page):
        page.fill("#q", "laser")
    press(page.locator("h1"))
    expect(page.locator("#count")).to_have_text("1 narys")
    with holding_a_request(page):
        page.fill("#q", "beta")
    press(page.get_by_role("link", name="Alfa"))
    expect(page).to_have_url(re.compile("/nariai/alfa/"))


def test_back_shows_no_word_that_was_not_searched_for(safari):
    page = safari("/nariai/")
    with holding_a_request(page):
        page.fill("#q", "laser")
    page.goto("/apie/")
    page.go_back()
    expect(page.locator("#q")).to_have_value("")


def test_a_menu_stays_open_under_a_press_and_closes_when_tab_leaves_it(safari, coordinator):
    page = safari("/admin/", coordinator.email)
    menu = page.locator("#new")
    press(menu.locator("summary"))
    menu.get_by_role("link").last.press("Tab")
    expect(menu).not_to_have_attribute("open", "")
    press(menu.locator("summary"))
    press(menu.get_by_role("link").first)
    expect(page).to_have_url(re.compile("/add/"))


def test_an_applicant_needs_one_press_for_a_suggestion_and_one_to_save(safari, applicant):
    factories.member("Alfa", offers=["lazerinis pjovimas", "lazerinis žymėjimas"])
    draft = factories.application(applicant, offers=["LED"])
    page = safari(f"/prasymai/{draft.pk}/activity/", applicant.email)
    offers = page.locator("[name=offers]")
    offers.fill("lazer")
    expect(page.locator("[data-kept]")).not_to_be_empty()
    expect(page.locator(".tag-choices button")).to_have_count(2)
    with holding_a_request(page):
        offers.fill("lazerinis")
    press(page.get_by_role("button", name="lazerinis pjovimas"))
    expect(offers).to_have_value("lazerinis pjovimas\n")
    press(page.locator("[name=later]"))
    expect(page).to_have_url(draft.get_absolute_url())
    draft.refresh_from_db()
    assert draft.offers == ["lazerinis pjovimas"]


def test_a_founder_votes(safari, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    page = safari(f"/balsavimai/{application.pk}/", founders[0].voter.email)
    press(page.locator("[name=choice][value=for]"))
    with page.expect_navigation():
        press(page.get_by_role("button", name="Balsuoti", exact=True))
    assert application.ballot.votes.get().choice == "for"


def test_each_press_at_the_door_is_a_tick(safari, coordinator):
    event = factories.event(starts_at=timezone.now() - timedelta(minutes=5))
    for name in ("Jonas", "Ona"):
        Registration.objects.create(post=event, name=name, status="coming")
    page = safari(f"/admin/news/post/{event.pk}/", coordinator.email)
    with holding_a_request(page):
        page.locator(".tick").first.click()
    press(page.locator(".tick").last)
    expect(page.locator(".tick[aria-pressed=true]")).to_have_count(2)


def test_the_rows_of_a_statement_follow_their_group_only_while_it_is_ticked(safari, coordinator):
    fees.fee_settings()
    entries = []
    for name in ("Minijos baldai", "Nemuno robotai"):
        fees.notice(fees.fee(factories.member(name)))
        entries.append(ExampleEntry(timezone.localdate(), Decimal(600), "Nario mokestis", name, reference=name))
    page = safari("/admin/fees/statement/", coordinator.email)
    file = {"name": "israsas.xml", "mimeType": "text/xml", "buffer": statement_xml(fees.IBAN, entries)}
    page.set_input_files("[name=file]", file)
    press(page.locator("form:has([name=file]) [type=submit]"))
    answers = page.locator("[name^=answer-] option:checked")
    page.wait_for_selector(".together")
    page.wait_for_load_state()
    for shown in ("Pasirinkite…", "Kaip visa grupė", "Pasirinkite…"):
        expect(answers).to_have_text([shown, shown])
        press(page.locator(".together"))
