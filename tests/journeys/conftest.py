"""Where there is no browser, each journey is skipped by name and says how to get one."""

from pathlib import Path

import pytest
from django.test import Client
from playwright.sync_api import expect

from tests.chromium import CHROMIUM, OPTIONS, WHOLE_CHROMIUM
from tests.processes import Inbox, Worker, as_the_portal, smtp_server

# A click returns when the answer's first bytes are there: what the new page says is asked with `expect`, which waits
# for it, and on a busy machine for longer than its usual 5 s.
expect.set_options(timeout=30_000)


def pytest_collection_modifyitems(items):
    if WHOLE_CHROMIUM:
        return
    for item in items:
        if "/journeys/" in str(item.path):
            item.add_marker(pytest.mark.skip(reason="no Chromium on this machine: apt-get install chromium"))


@pytest.fixture(scope="session")
def browser_type_launch_args(browser_type_launch_args):
    return {**browser_type_launch_args, "executable_path": CHROMIUM, "args": OPTIONS}


@pytest.fixture(scope="session")
def browser_context_args(browser_context_args):
    """Nothing moves: what is on its way has neither its colour nor its place."""
    return {**browser_context_args, "locale": "lt-LT", "timezone_id": "Europe/Vilnius", "reduced_motion": "reduce"}


@pytest.fixture(autouse=True)
def committed(transactional_db):
    """What a journey lays out is seen by the server, and gone after it. The server and the worker are the portal's own
    role.
    """
    with as_the_portal():
        yield


@pytest.fixture
def inbox(tmp_path: Path):
    """A mail server's inbox with a worker that delivers into it."""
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
    """Gives a browser's context the session of somebody who has just logged in."""
    from tests.factories import PASSWORD

    def enter(context, email: str) -> None:
        client = Client()
        client.post("/paskyra/login/", {"login": email, "password": PASSWORD})
        cookies = client.cookies.items()
        context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in cookies])

    return enter


@pytest.fixture
def person(browser, browser_context_args, live_server, log_in):
    """Opens a page in a session of its own; with an address, logged in."""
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
