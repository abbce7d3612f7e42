"""Browser test of a coordinator who starts an empty portal with one command, and admits her first new member."""

import re
import signal
from contextlib import closing

import psycopg2
import pytest
from playwright.sync_api import expect

from cluster_portal.local_services.postgres import database_url
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import food_cluster
from tests.support.factories import company_code
from tests.support.fees.factories import IBAN
from tests.support.members.accounts import code_in
from tests.support.processes import free_port
from tests.support.supervisor import TIMEOUT, environment, read_until_ready, supervisor

pytestmark = [pytest.mark.slow, pytest.mark.journey]
APPLICANT = "vadove@example.org"
LOGO = (
    b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 90 30"><rect width="90" height="30" fill="#a01010"/></svg>'
)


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

    def sql(self, statement: str) -> list[tuple]:
        with closing(psycopg2.connect(database_url(self.data_dir))) as database, database, database.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall()


@pytest.fixture
def new_portal(tmp_path, new_context):
    data_dir = tmp_path / "data"
    portal = supervisor("-m", "cluster_portal", "run", "--new", **environment(data_dir, PORT=str(free_port())))
    try:
        yield Trial(data_dir, read_until_ready(portal), new_context)
    finally:
        portal.send_signal(signal.SIGTERM)
        portal.communicate(timeout=TIMEOUT)


class CarefulHand(Hand):
    """Presses with the keyboard, and checks the accessibility of every page on which it presses a button."""

    def press(self, role, name: str, within=None) -> None:
        element = (within or self.page).get_by_role(role, name=name).first
        element.wait_for()
        if role == "button":
            assert faults(self.page) == []
        with self.page.expect_navigation():
            element.press("Enter")
        self.presses += 1

    def take_next_step(self, title: str) -> None:
        """Go to the desk if this is another page, and open the first of “First steps”, which must have this title."""
        if not self.page.url.endswith("/admin/"):
            self.press("link", "Darbastalis")
        first = self.page.get_by_role("region", name="Pirmieji žingsniai").get_by_role("listitem").first
        self.press("link", title, first)

    def choose_file(self, field: str, name: str, content: bytes) -> None:
        self.page.set_input_files(f"[name={field}]", {"name": name, "mimeType": "", "buffer": content})
        self.presses += 1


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


def test_from_one_command_and_a_workbook_to_the_first_admission(new_portal):
    hand = CarefulHand(new_portal.open_page())
    set_up(hand, new_portal.printed_url("Set up your cluster: "))
    take_first_steps(hand)
    assert hand.presses <= 30
    tables = {"member": 24, "representative": 5, "paymentnotice": 24, "memberinvitation": 24, "area": 0, "taggroup": 0}
    assert {table: len(new_portal.sql(f"SELECT FROM members_{table}")) for table in tables} == tables

    # The applicant and the voters do without JavaScript.
    mailbox = new_portal.open_page(java_script_enabled=False)
    apply(new_portal.open_page(java_script_enabled=False), mailbox)
    hand.begin()
    hand.open("Nauja kepykla")
    hand.press("link", "Pradėti balsavimą")
    hand.press("button", "Pradėti steigėjų balsavimą")
    for index in range(3):
        call = latest_email(mailbox, food_cluster.contact_email(index))
        mailbox.goto(re.search(r"http\S+/balsavimai/nuoroda/\S+", call)[0])
        mailbox.check("[name=choice][value=for]")
        with mailbox.expect_navigation():
            mailbox.click(".btn-vote")
    hand.page.reload()
    hand.press("link", "Užbaigti balsavimą")
    hand.press("button", "Užbaigti steigėjų balsavimą")
    hand.press("link", "Priimti į klasterį")
    hand.press("button", "Priimti nariu")
    assert "Nario numeris – 25" in latest_email(mailbox, APPLICANT)
    mailbox.goto("/naujienos/")
    expect(mailbox.locator("main")).to_contain_text("„Nauja kepykla“ tapo Maisto klasterio nare")


def set_up(hand: CarefulHand, link: str) -> None:
    hand.page.goto(link)
    hand.presses += 1
    fill(hand.page, first_name="Ona", last_name="Onaitė", email="ona@example.org", primary_colour="#a01010")
    fill(hand.page, name_lt="Maisto klasteris", name_genitive_lt="Maisto klasterio")
    fill(hand.page, founders="\n".join(food_cluster.FOUNDERS), coordinator=food_cluster.FOUNDERS[0])
    hand.press("button", "Atverti portalą")
    assert faults(hand.page) == []


def take_first_steps(hand: CarefulHand) -> None:
    page = hand.page
    hand.take_next_step("Importuokite narių sąrašą")
    hand.choose_file("file", "nariai.xlsx", food_cluster.workbook())
    hand.press("button", "Tikrinti failą")
    hand.press("button", "Importuoti 24 narius")
    expect(page.locator("main")).to_contain_text("Ariogala")

    hand.take_next_step("balsuotoj")
    hand.press("button", "Paskirti balsuotojus")

    hand.take_next_step("Įkelkite logotipą")
    hand.choose_file("mark", "logotipas.svg", LOGO)
    fill(page, introduction_lt="Vienijame maisto gamintojus.", contact_email="info@example.org")
    fill(page, postal_address="Sodų g. 1, Kaunas")
    hand.press("button", "Išsaugoti")

    hand.take_next_step("balsavimo tvarką")
    hand.press("button", "Palikti šią tvarką")

    hand.take_next_step("Nustatykite nario mokestį")
    fill(page, payee="Asociacija „Maisto klasteris“", iban=IBAN, **{"class-0-amount": "300"})
    hand.press("button", "Išsaugoti")
    hand.press("link", "Priskaičiuoti mokesčius")
    hand.press("button", "Išsaugoti mokesčius")
    hand.press("link", "Siųsti mokėjimo pranešimus")
    hand.press("button", "Siųsti mokėjimo pranešimus")

    hand.take_next_step("Pakvieskite narius")
    hand.press("button", "Siųsti kvietimus")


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
    page.locator("main summary").first.press("Enter")
    fill(page, summary_lt="Kepame duoną.", motivation="Norime eksportuoti kartu.", offers="duona")
    save.click()
    page.check("[name=consent]")
    page.get_by_role("button", name="Pateikti prašymą").click()
    expect(page.locator(".status-submitted")).to_be_visible()
