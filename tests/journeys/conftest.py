"""Fixtures for the browser tests. Without a browser, each test is skipped."""

from pathlib import Path

import pytest
from django.test import Client
from playwright.sync_api import expect

from tests.support.chromium import CHROMIUM, OPTIONS, WHOLE_CHROMIUM
from tests.support.processes import Inbox, Worker, as_the_portal, smtp_server

# A click returns as soon as the response starts, so tests check the new page with `expect`, which waits. Its default of
# 5 seconds is too short on a busy machine.
expect.set_options(timeout=30_000)


def pytest_collection_modifyitems(items):
    if WHOLE_CHROMIUM:
        return
    for item in items:
        if "/journeys/" in str(item.path):
            item.add_marker(pytest.mark.skip(reason="Chromium is not installed"))


@pytest.fixture(scope="session")
def browser_type_launch_args(browser_type_launch_args):
    return {**browser_type_launch_args, "executable_path": CHROMIUM, "args": OPTIONS}


@pytest.fixture(scope="session")
def browser_context_args(browser_context_args):
    """Turn animations off, because an element in transition has neither its final colour nor its position."""
    return {**browser_context_args, "locale": "lt-LT", "timezone_id": "Europe/Vilnius", "reduced_motion": "reduce"}


@pytest.fixture(autouse=True)
def committed(transactional_db):
    """Commit the test's data so that the server sees it, and run the server and worker as the runtime role."""
    with as_the_portal():
        yield


@pytest.fixture
def inbox(tmp_path: Path):
    """Provide an SMTP server's inbox, with a worker that delivers to it."""
    box = Inbox()
    with smtp_server(box) as email_url:
        worker = Worker(tmp_path / "worker.log", email_url)
        try:
            worker.wait_until_ready()
            yield box
        finally:
            worker.stop()


@pytest.fixture
def log_in(live_server):
    """Return a function that gives a browser context the session of a user who has just logged in."""
    from tests.support.factories import PASSWORD

    def enter(context, email: str) -> None:
        client = Client()
        client.post("/paskyra/login/", {"login": email, "password": PASSWORD})
        cookies = client.cookies.items()
        context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in cookies])

    return enter


@pytest.fixture
def person(browser, browser_context_args, live_server, log_in):
    """Return a function that opens a page in a new session, logged in if an email address is given."""
    contexts = []

    def open_page(email: str = "", width: int = 1280, **options):
        viewport = {"width": width, "height": 800}
        context = browser.new_context(
            **{**browser_context_args, "base_url": live_server.url, "viewport": viewport, **options}
        )
        contexts.append(context)
        if email:
            log_in(context, email)
        return context.new_page()

    yield open_page
    for context in contexts:
        context.close()
