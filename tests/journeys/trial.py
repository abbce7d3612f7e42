"""A trial in processes of its own, and what applicants and voters do in it."""

import re
import signal
import subprocess
import sys
from contextlib import closing, contextmanager

import psycopg2
from playwright.sync_api import expect

from cluster_portal.local_services.postgres import database_url
from tests.support.factories import company_code
from tests.support.members.accounts import code_in
from tests.support.paths import ROOT
from tests.support.processes import free_port
from tests.support.supervisor import TIMEOUT, environment, read_until_ready, supervisor

APPLICANT = "vadove@example.org"


class Trial:
    """A running trial, with the lines that its start printed."""

    def __init__(self, data_dir, said: list[str], new_context) -> None:
        self.data_dir = data_dir
        self.said = "\n".join(said)
        self.new_context = new_context

    def printed_url(self, after: str) -> str:
        assert after in self.said, self.said
        return self.said.partition(after)[2].split()[0]

    def open_page(self, **options):
        """Open a page on a phone, in a new session."""
        url = self.printed_url("Portal ready at ")
        return self.new_context(base_url=url, viewport={"width": 360, "height": 740}, **options).new_page()

    def run_python(self, code: str) -> None:
        command = [sys.executable, "manage.py", "shell", "--command", code]
        subprocess.run(command, cwd=ROOT, env=environment(self.data_dir), check=True)

    def sql(self, statement: str) -> list[tuple]:
        with closing(psycopg2.connect(database_url(self.data_dir))) as database, database, database.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall()


@contextmanager
def running_trial(data_dir, new_context, **variables: str):
    env = environment(data_dir, PORT=str(free_port()), **variables)
    portal = supervisor("-m", "cluster_portal", "run", "--new", **env)
    try:
        yield Trial(data_dir, read_until_ready(portal), new_context)
    finally:
        portal.send_signal(signal.SIGTERM)
        portal.communicate(timeout=TIMEOUT)


def fill(page, **values: str) -> None:
    for name, value in values.items():
        page.fill(f"main [name={name}]", value)


def latest_email(mailbox, to: str) -> str:
    mailbox.goto("/demo/mail/")
    row = mailbox.locator("main li").filter(has_text=to).first
    if row.locator("summary").count():
        row.locator("summary").click()
        row.get_by_role("link", name=to, exact=True).click()
    else:
        row.get_by_role("link").click()
    return mailbox.locator(".font-monospace").inner_text()


def apply(page, mailbox) -> None:
    page.goto("/prasymai/naujas/")
    fill(page, email=APPLICANT)
    page.get_by_role("button", name="Atsiųsti kodą").click()
    page.locator("[name=code]").wait_for()
    fill(page, code=code_in(latest_email(mailbox, APPLICANT)))
    page.get_by_role("button", name="Tęsti").click()
    save = page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True)
    fill(page, company_code=company_code(7), first_name="Rasa", last_name="Vadovė")
    save.click()
    fill(page, name="Nauja kepykla", legal_name="UAB „Nauja kepykla“")
    page.select_option("[name=municipality]", "LT-25")
    save.click()
    fill(page, summary_lt="Kepame duoną.", motivation="Norime eksportuoti kartu.", offers="duona")
    save.click()
    page.check("[name=consent]")
    page.get_by_role("button", name="Pateikti prašymą").click()
    expect(page.locator(".status-submitted")).to_be_visible()


def vote_from_email(mailbox, to: str) -> None:
    call = latest_email(mailbox, to)
    mailbox.goto(re.search(r"http\S+/balsavimai/\S+", call)[0])
    mailbox.check("[name=choice][value=for]")
    with mailbox.expect_navigation():
        mailbox.click(".btn-vote")
