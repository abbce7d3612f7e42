"""Browser test of the logo wall embedded in another site, under both sites' content security policies."""

import re
import threading
from datetime import date
from html import unescape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from playwright.sync_api import expect

from cluster_portal.base.required import require_not_none
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


class Host(BaseHTTPRequestHandler):
    """Serves a third-party page that contains the snippet and has its own content security policy."""

    server: HostServer

    def do_GET(self):
        body = f"<!DOCTYPE html><title>Host</title>{self.server.snippet}".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.send_header("Content-Security-Policy", f"default-src 'none'; frame-src {self.server.framed}")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        """Suppress the request log."""


class HostServer(ThreadingHTTPServer):
    """A third-party site that shows `snippet` and whose policy allows frames from the URL `framed`."""

    def __init__(self, snippet: str, framed: str) -> None:
        super().__init__(("127.0.0.1", 0), Host)
        self.snippet, self.framed = snippet, framed


@pytest.mark.parametrize(("page", "path"), [("/itraukti/", "/itraukti/siena/"), ("/en/embed/", "/en/embed/wall/")])
def test_the_snippet_works_in_another_site_under_its_policy(page, path, browser, live_server, settings, client):
    settings.SITE_URL = live_server.url
    factories.member("Alfa")
    snippet = unescape(
        require_not_none(re.search(r"<textarea[^>]*>(.*?)</textarea>", client.get(page).content.decode()))[1]
    )
    server = HostServer(snippet, live_server.url)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    context = browser.new_context()
    try:
        faults: list[str] = []
        tab = context.new_page()
        tab.on("console", lambda message: faults.extend([message.text] if message.type == "error" else []))
        tab.goto(f"http://localhost:{server.server_port}/")
        link = tab.frame_locator(f"iframe[src='{live_server.url}{path}']").get_by_role("link", name="Alfa")
        expect(link).to_have_css("display", "flex")  # The style sheet has loaded.
        assert [fault for fault in faults if "favicon" not in fault] == []
        # Any other page of the portal refuses to be framed.
        server.snippet = f'<iframe src="{live_server.url}/nariai/"></iframe>'
        with tab.expect_console_message(
            lambda message: "frame-ancestors" in message.text or "X-Frame-Options" in message.text
        ):
            tab.goto(f"http://localhost:{server.server_port}/")
    finally:
        context.close()
        server.shutdown()
        server.server_close()


def test_the_snippet_is_copied_by_its_button(browser, live_server):
    context = browser.new_context(base_url=live_server.url, permissions=["clipboard-read", "clipboard-write"])
    try:
        tab = context.new_page()
        tab.goto("/itraukti/")
        tab.get_by_role("button", name="Kopijuoti").first.click()
        tab.get_by_text("Nukopijuota").first.wait_for()
        copied = tab.evaluate("navigator.clipboard.readText()")
        assert copied == tab.locator("textarea").first.input_value()
        assert copied.startswith("<iframe src=")
    finally:
        context.close()


# A word that is broken between two lines has two rectangles.
BROKEN_WORDS = """() => [...document.querySelectorAll("li span:last-child")].flatMap(({firstChild: name}) =>
    [...name.data.matchAll(/\\S+/g)].filter(({0: word, index}) => {
        const range = new Range();
        range.setStart(name, index);
        range.setEnd(name, index + word.length);
        return range.getClientRects().length > 1;
    }).map(([word]) => word))"""
WHOLE_TILES = "tiles => tiles.filter(tile => tile.getBoundingClientRect().bottom <= innerHeight).length"


def test_the_pasted_frame_shows_12_members_on_a_phone_and_25_on_a_wide_page(person):
    names = ["Alfa", "ELEKTRONIKA", "Baltijos staklės", "Pajūrio technologijos universitetas", "Metalo sprendimai"]
    for number in range(25):
        factories.member(f"{names[number % 5]} {number}", joined_on=date(2026, 1, 1 + number))
    tab = person()
    tab.goto("/itraukti/siena/")
    for width, least in ((312, 12), (360, 12), (610, 25), (1280, 25)):
        tab.set_viewport_size({"width": width, "height": 480})
        assert tab.locator("li").evaluate_all(WHOLE_TILES) >= least
        assert tab.evaluate(BROKEN_WORDS) == []
