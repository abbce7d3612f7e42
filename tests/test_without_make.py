"""Runs the lines of “Without make” in CONTRIBUTING.md, from `migrate` on, in a copy that has no compiled catalogues."""

import os
import re
import shlex
import sys
from pathlib import Path

import mechanicalsoup
import pytest

from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.processes import Child, port_is_free, stop, wait_until
from tests.support.checkout import copy_checkout, developers_shell
from tests.support.factories import PASSWORD
from tests.support.paths import ROOT
from tests.support.processes import eventually, free_port, smtp_server
from tests.support.supervisor import TIMEOUT

EMAIL = "ona@example.org"


def documented_block(language):
    section = (ROOT / "CONTRIBUTING.md").read_text().partition("## Without make")[2]
    return re.search(rf"```{language}\n(.*?)```", section, re.S)[1]


@pytest.fixture
def portal(tmp_path, inbox):
    """Follow the document with servers and a port of the test's own, and yield the portal's URL."""
    checkout = copy_checkout(tmp_path)
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    shell = developers_shell()
    shell["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{shell['PATH']}"
    shell["DJANGO_SUPERUSER_PASSWORD"] = PASSWORD
    _install, migrate, seed, superuser, web, worker = documented_block("sh").splitlines()

    def start(name, line, *options):
        return Child(name, [*shlex.split(line, comments=True), *options], tmp_path, cwd=checkout, env=shell)

    with BackingServices(tmp_path / "services", durable=False) as services, smtp_server(inbox) as email_url:
        variables = dict(line.split("=") for line in documented_block("ini").splitlines())
        variables.update(DATABASE_URL=services.database_url, REDIS_URL=services.redis_url)
        variables.update(EMAIL_URL=email_url, SITE_URL=url, ADMITTING_BODY="board")
        (checkout / ".env").write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
        start("migrate", migrate).wait_for_success(TIMEOUT)
        start("seed", seed).wait_for_success(TIMEOUT)
        start("superuser", superuser, "--noinput", "--email", EMAIL).wait_for_success(TIMEOUT)
        children = [start("web", web, str(port)), start("worker", worker)]
        try:
            wait_until(lambda: not port_is_free(port), children, TIMEOUT, "runserver")
            yield url
        finally:
            stop(children, seconds=0)


def test_the_documented_lines_give_a_portal_in_both_languages_whose_worker_sends_emails(portal, inbox):
    with mechanicalsoup.StatefulBrowser() as browser:
        assert "Marijampolės LEZ" in browser.open(f"{portal}/nariai/").text
        assert "priima valdyba" in browser.open(f"{portal}/apie/").text
        assert "The board decides who joins." in browser.open(f"{portal}/en/about/").text
        assert browser.open(f"{portal}/static/css/site/site.css").status_code == 200

        browser.open(f"{portal}/paskyra/password/reset/")
        browser.select_form("main form").set("email", EMAIL)
        browser.submit_selected()
        [message] = eventually(lambda: inbox.to(EMAIL))
        assert f"{portal}/paskyra/" in message.get_body(["plain"]).get_content()

        browser.open(f"{portal}/admin/")
        browser.select_form("main form").set_input({"login": EMAIL, "password": PASSWORD})
        desk = browser.submit_selected(btnName=False)
        assert (desk.status_code, desk.url) == (200, f"{portal}/admin/")
