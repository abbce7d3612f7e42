"""Browser tests of the site layout: no layout shift while loading, and a header that fits and works by keyboard."""

import pytest
from django.core.management import call_command
from django.urls import reverse
from playwright.sync_api import expect

from cluster_portal.identity.models import Identity
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]

SHIFT = """() => new Promise((done) => {
  let sum = 0;
  new PerformanceObserver((list) => { for (const shift of list.getEntries()) sum += shift.value; })
    .observe({ type: "layout-shift", buffered: true });
  scrollTo(0, document.body.scrollHeight);
  setTimeout(() => done(sum), 400);
})"""
# This script removes elements from the end of the page and reports which earlier ones move. That reproduces, in
# reverse, the layout shifts that a reader sees while the page loads.
MOVED = """() => {
  const at = (element) => { const { x, y } = element.getBoundingClientRect(); return [x, y]; };
  const there = [...document.querySelectorAll("main :is(section, article, li)")].filter((element) => element.checkVisibility());
  scrollTo(0, 0);
  const before = there.map(at), moved = new Set();
  while (there.length) {
    there.pop().remove();
    there.forEach((element, i) => {
      const [x, y] = at(element);
      if (Math.hypot(x - before[i][0], y - before[i][1]) >= 3) moved.add(element.textContent.trim().slice(0, 40));
    });
  }
  return [...moved];
}"""  # noqa: E501
WIDER = "document.documentElement.scrollWidth > innerWidth"


def test_nothing_moves_while_a_page_loads(person):
    call_command("seed_cluster", verbosity=0)
    found = []
    for width in (360, 1440):
        page = person(width=width)
        for path in ("/", "/nariai/", "/nariai/aedilis/", "/naujienos/", "/kaip-prisijungti/"):
            page.goto(path)
            found += [(path, width, "jumps")] if page.evaluate(SHIFT) >= 0.02 else []
            found += [(path, width, moved) for moved in page.evaluate(MOVED)]
    assert found == []


def test_a_phone_shows_a_way_to_apply_on_the_first_screen(person):
    words = "Laukiame kiekvienos organizacijos kuriai rūpi gamybos inovacijos " * 9
    Identity.objects.update(introduction_lt=words[:280], welcome_lt=words)
    page = person(width=360)
    page.set_viewport_size({"width": 360, "height": 640})
    for path in ("/", "/kaip-prisijungti/"):
        page.goto(path)
        expect(page.locator(f"main a[href='{reverse('applications:new')}']").first).to_be_in_viewport(ratio=1)


def test_the_keyboard_skips_to_the_content_and_opens_the_menu_of_a_phone(person):
    page = person(width=1440)
    page.goto("/")
    page.keyboard.press("Tab")
    assert page.locator(".skip").bounding_box()["x"] >= 0
    page.keyboard.press("Enter")
    expect(page.locator("#content")).to_be_focused()

    page.set_viewport_size({"width": 360, "height": 800})
    menu = page.locator(".site-menu")
    menu.locator("summary").focus()
    page.keyboard.press("Enter")
    expect(menu.get_by_role("link", name="Kaip tapti nariu")).to_be_visible()
    page.keyboard.press("Tab")
    page.keyboard.press("Escape")
    expect(menu.get_by_text("Kaip tapti nariu")).to_be_hidden()
    expect(menu.locator("summary")).to_be_focused()


def test_long_names_of_an_account_and_of_the_cluster_leave_the_head_its_room(person):
    def look(page, path, widths):
        page.goto(path)
        for width in widths:
            page.set_viewport_size({"width": width, "height": 800})
            assert not page.evaluate(WIDER), (path, width)
            assert page.locator(".site-head .brand").bounding_box()["height"] <= 56, (path, width)

    user = factories.person(first_name="Aleksandra Konstancija", last_name="Vaitkevičiūtė-Paulauskienė")
    factories.event()  # The menu is at its longest with events.
    page = person(user.email)
    for path in ("/", "/en/"):
        look(page, path, (992, 1136, 1250, 1440))
    name = f"Nebeprisikiškiakopūsteliaujantiesiems skirtas {'labai ilgo pavadinimo ' * 2}klasteris"
    Identity.objects.update(name_lt=name)
    look(person(), "/", (320, 992, 1136, 1250, 1280))


def test_no_choice_of_a_ballot_breaks_its_word(person, applicant, coordinator, founders):
    application = factories.in_status("voting", applicant, coordinator, founders)
    page = person(founders[0].voter.email)
    for path in ("/balsavimai/", "/en/ballots/"):
        page.goto(f"{path}{application.pk}/")
        for width in (320, 360):
            page.set_viewport_size({"width": width, "height": 800})
            words = page.locator(".choice-option label span")
            assert words.evaluate_all("all => all.map((word) => word.getClientRects().length)") == [1, 1, 1]
            heights = page.locator(".choice-option label").evaluate_all("all => all.map((one) => one.offsetHeight)")
            assert len(set(heights)) == 1


def test_an_email_that_is_asked_for_on_a_phone_comes_into_view(person, coordinator):
    page = person(coordinator.email, width=360)
    page.goto(reverse("admin:mail_wording_edit", args=["lt", "applications/emails/please_vote"]))
    frame = page.locator("iframe[name=mail-preview]")
    expect(frame).not_to_be_in_viewport()
    page.get_by_role("button", name="Peržiūrėti laišką").click()
    expect(frame).to_be_in_viewport()


@pytest.mark.parametrize(("width", "menu"), [(1280, ".bar .tools .menu"), (320, ".bar .narrow")])
def test_the_menus_of_the_desk_work_by_keyboard(person, coordinator, width, menu):
    page = person(coordinator.email, width=width)
    page.goto("/admin/")
    # The page's own buttons are measured now, because the open menu covers a part of one.
    assert faults(page) == []
    button = page.locator(f"{menu} > summary")
    account = page.get_by_role("link", name="Paskyra", exact=True)
    button.press("Enter")
    account.press("Escape")
    expect(account).to_be_hidden()
    expect(button).to_be_focused()

    button.press("Enter")
    page.get_by_role("button", name="Atsijungti").press("Tab")
    expect(account).to_be_hidden()

    button.press("Enter")
    assert faults(page) == []
