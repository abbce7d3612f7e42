"""Browser tests of the founders' ballot: voting by emailed links, and the ballot's page at the desk."""

import re

import pytest
from playwright.sync_api import expect

from applications.models import Vote
from applications.workflow.voting import cast_vote
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
# This script notes a change of the status message on a loaded page, which a screen reader would announce.
WATCH_RESULT = """addEventListener("DOMContentLoaded", () => {
  const observer = new MutationObserver(() => { window.isAnnounced = true; });
  observer.observe(document.querySelector("[role=status]"), { childList: true });
})"""
PHONE = (360, 740)


@pytest.fixture
def application(applicant, coordinator, founders, settings, live_server):
    """Return an application whose ballot is open and whose calls to vote are queued."""
    settings.SITE_URL = live_server.url
    return factories.voting(applicant, coordinator, name="Baltijos zona", motivation="Norime kurti drauge. " * 40)


def link_to(person, subject: str = "") -> str:
    """Return the voting link in the person's latest email whose subject contains `subject`."""
    mail = require_not_none(
        OutgoingMail.objects.filter(to=person.email, subject__contains=subject).order_by("pk").last()
    )
    return require_not_none(re.search(r"https?://\S+/balsavimai/nuoroda/\S+", mail.text))[0]


def test_a_director_votes_on_a_phone_by_the_link_in_the_mail(person, application, founders):
    link = link_to(founders[0].voter)
    phone = person(width=PHONE[0])
    phone.set_viewport_size({"width": PHONE[0], "height": PHONE[1]})
    phone.clock.install()
    sent = []  # This collects the URL and referrer of each request.
    phone.on("request", lambda request: sent.append(request.url + request.headers.get("referer", "")))
    phone.goto(link)
    assert sent.pop(0) == link
    assert "Baltijos zona" in phone.locator("main").inner_text()
    # Voting takes two taps: the choice and the button are visible without scrolling.
    for target in (".choice-option.is-for", "[name=comment]", ".btn-vote"):
        box = phone.locator(target).bounding_box()
        assert box["y"] + box["height"] <= PHONE[1]
        assert box["height"] >= 44
    assert phone.evaluate("document.documentElement.scrollWidth <= innerWidth")
    phone.clock.fast_forward(11 * 60_000)
    # Typing keeps the session alive, so that a slow writer is not locked out.
    with phone.expect_request(lambda request: request.method == "HEAD"):
        phone.fill("[name=comment]", "Stiprus dalyvis.")  # The comment field is available without an extra tap.
    phone.locator(".choice-option.is-for").click()
    phone.locator(".btn-vote").click()
    expect(phone.locator("main")).to_contain_text("Balsavote")
    recorded = Vote.objects.get()
    assert (recorded.founder, recorded.choice, recorded.manner) == (founders[0], "for", Vote.Manner.MAIL_LINK)
    assert recorded.comment == "Stiprus dalyvis."
    token = link.rstrip("/").rpartition("/")[2]
    assert [words for words in (*sent, phone.url, phone.content()) if token in words] == []
    # The used link does not work for someone it is forwarded to.
    other = person()
    other.goto(link)
    assert other.locator("[name=choice]").count() == 0
    assert "Baltijos zona" in other.locator("main").inner_text()


def test_a_link_in_the_wrong_hands_is_refused_and_what_it_did_is_undone(person, application, founders, applicant):
    link = link_to(founders[0].voter)
    other = person(applicant.email, 360)
    other.goto(link)
    expect(other.locator("h1")).to_have_text("Ši nuoroda skirta kitai paskyrai")
    expect(other.locator("[name=choice]")).to_have_count(0)
    assert faults(other, "somebody else's link") == []
    # After logging out, the visitor is anonymous and can vote, but the founder's voters are notified.
    other.locator("main").get_by_role("button", name="Atsijungti").click()
    other.locator(".choice-option.is-against").click()
    other.locator(".btn-vote").click()
    expect(other.locator("main")).to_contain_text("Balsavote")
    page = person(width=360)
    page.goto(link_to(founders[0].voter, "patvirtinimas"))
    page.get_by_role("button", name="Atšaukti balsą").click()
    expect(page.locator("main")).to_contain_text("Atšaukta.")
    assert Vote.objects.count() == 0
    page.locator(".choice-option.is-for").click()
    page.locator(".btn-vote").click()
    expect(page.locator("main")).to_contain_text("Balsavote")
    assert faults(page, "the ballot after a vote by link") == []
    other.reload()
    expect(other.locator("[name=choice]")).to_have_count(0)
    assert Vote.objects.get().choice == "for"


def test_the_desk_shows_its_tables_whole_and_votes_as_they_come(person, application, coordinator, founders):
    desk = person(coordinator.email, 1280)
    for path in ("applications/application/", "mail/outgoingmail/", "members/member/"):
        desk.goto(f"/admin/{path}")
        assert desk.locator("#content").bounding_box()["width"] > 1200
        assert desk.locator(".results").evaluate("box => box.scrollWidth <= box.clientWidth"), path

    desk.goto(f"/admin/members/user/{founders[0].voter.pk}/change/")
    form, history = desk.locator("#content-main").bounding_box(), desk.locator("#timeline").bounding_box()
    assert history["y"] >= form["y"] + form["height"]

    desk.clock.install()
    desk.goto(f"/admin/applications/application/{application.pk}/")
    cast_vote(application, founders[0].voter, "against", "Posėdyje nedalyvavome.")
    desk.clock.fast_forward(15_000)  # The page polls for new votes.
    expect(desk.locator("#tally")).to_contain_text("Posėdyje nedalyvavome.")


def test_the_desk_announces_a_step_and_leaves_an_unchanged_card_alone(person, applicant, coordinator, founders):
    desk = person(coordinator.email, 1280)
    desk.clock.install()
    desk.goto(f"/admin/applications/application/{factories.submitted(applicant, name='Beta').pk}/open_voting/")
    desk.get_by_role("button", name="Pradėti steigėjų balsavimą").click()
    expect(desk.get_by_role("status")).to_be_focused()

    card = desk.locator("#tally").element_handle()
    desk.evaluate("addEventListener('htmx:afterOnLoad', () => { window.hasAnswer = true; })")
    desk.clock.fast_forward(15_000)
    desk.wait_for_function("() => window.hasAnswer")
    assert card.evaluate("card => card.isConnected")
    expect(desk.locator("#tally")).not_to_contain_text("liko")

    desk.add_init_script(WATCH_RESULT)
    desk.locator("#timeline textarea").first.fill("Skambinau.")
    desk.locator("#timeline form button").first.click()
    desk.wait_for_url("**/#timeline")
    desk.clock.fast_forward(1000)
    desk.wait_for_function("() => window.isAnnounced")
