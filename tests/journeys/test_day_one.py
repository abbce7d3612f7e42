"""Browser test of a coordinator who starts a trial with one command, plays an admission, and moves to a server."""

import re
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import expect

from cluster_portal.desk.start_page import open_setup_items
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, PaymentNotice
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.journeys.trial import APPLICANT, apply, fill, latest_email, running_trial, vote_from_email
from tests.support import food_cluster
from tests.support.fees.factories import IBAN

pytestmark = pytest.mark.journey
DIRECTOR = "vadovas@example.org"
LOGO = (
    b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 90 30"><rect width="90" height="30" fill="#a01010"/></svg>'
)


@pytest.fixture
def new_portal(tmp_path, new_context):
    with running_trial(tmp_path / "data", new_context) as trial:
        yield trial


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


def test_from_one_command_and_a_workbook_to_the_first_admission_and_a_server(
    new_portal, bare, superuser, person, settings
):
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
    hand.press("button", "Pradėti valdybos balsavimą")
    for index in range(3):
        vote_from_email(mailbox, food_cluster.contact_email(index))
    hand.page.reload()
    hand.press("link", "Užbaigti balsavimą")
    hand.press("button", "Užbaigti valdybos balsavimą")
    hand.press("link", "Priimti į klasterį")
    hand.press("button", "Priimti nariu")
    assert "Nario numeris – 25" in latest_email(mailbox, APPLICANT)
    mailbox.goto("/naujienos/")
    expect(mailbox.locator("main")).to_contain_text("„Nauja kepykla“ tapo Maisto klasterio nare")

    new_portal.run_python("from tests.support.moving import add_content; add_content()")
    settings.DEMO = False
    server = CarefulHand(person(superuser.email, width=360))
    move(hand, server)
    assert sorted(Member.objects.values_list("number", flat=True)) == [*range(1, 25), *range(101, 105)]
    assert not PaymentNotice.objects.exists()
    assert not OutgoingMail.objects.exists()
    remaining = {item.page.removeprefix("admin:") for item in open_setup_items(superuser) if not item.is_for_servers}
    not_done_in_trial = {"members_member_translate", "identity_identity_changelist?part=terms"}
    assert remaining == {"members_member_voters", "members_member_invite"} | not_done_in_trial
    Identity.objects.update(second_factor="offered")
    server.page.goto("/admin/members/member/voters/")
    founder = server.page.get_by_role("group", name=food_cluster.FOUNDERS[-1])
    expect(founder).to_contain_text(f"Vytas Vadovas, {DIRECTOR}")
    expect(founder.locator("input[name^=email_]")).to_have_value("")
    assert faults(server.page) == []
    # Once the trial hides what was left out, both portals must show the same.
    new_portal.sql("UPDATE members_member SET status = 'mistake' WHERE number = 25 RETURNING id")
    new_portal.sql("UPDATE news_post SET status = 'draft' WHERE member_id IS NOT NULL RETURNING id")
    pages = read_public_pages(person())
    assert len(pages) > 2 * 28
    assert pages == read_public_pages(mailbox)


def move(trial: CarefulHand, server: CarefulHand) -> None:
    trial.begin()
    trial.page.set_viewport_size({"width": 1280, "height": 800})
    trial.press("link", "Nustatymai")
    trial.press("link", "Perkėlimas į serverį")
    trial.page.set_viewport_size({"width": 360, "height": 740})
    assert faults(trial.page) == []
    with trial.page.expect_download() as download:
        trial.page.get_by_role("button", name="Atsisiųsti failą").press("Enter")
    trial.presses += 1
    server.begin()
    server.choose_file("file", download.value.suggested_filename, download.value.path().read_bytes())
    server.page.set_default_timeout(120_000)
    server.press("button", "Įkelti failą")
    expect(server.page.get_by_text("Portalas veikia.")).to_be_visible()
    assert trial.presses + server.presses <= 8


def read_public_pages(page) -> dict[str, list[str]]:
    """Return the words and the places of the pictures on each page of the sitemap, below the banner."""
    pages = {}
    for url in re.findall("<loc>(.*?)</loc>", page.request.get("/sitemap.xml").text()):
        path = urlsplit(url).path
        html = page.request.get(path).text()
        pages[path] = re.sub(
            r"<[^>]*>|https?://[^/]+", " ", html[html.index("<main") :].replace("<img", "picture <img")
        ).split()
    return pages


def set_up(hand: CarefulHand, link: str) -> None:
    hand.page.goto(link)
    hand.presses += 1
    fill(hand.page, first_name="Ona", last_name="Onaitė", email="ona@example.org", primary_colour="#a01010")
    fill(hand.page, name_lt="Maisto klasteris", name_genitive_lt="Maisto klasterio")
    hand.page.get_by_label("Valdyba", exact=True).press("Space")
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
    founder = page.get_by_role("group", name=food_cluster.FOUNDERS[-1])
    founder.locator("input[name^=name_]").fill("Vytas Vadovas")
    founder.locator("input[name^=email_]").fill(DIRECTOR)
    hand.press("button", "Paskirti balsuotojus")

    hand.take_next_step("Įkelkite logotipą")
    hand.choose_file("mark", "logotipas.svg", LOGO)
    fill(page, introduction_lt="Vienijame maisto gamintojus.", contact_email="info@example.org")
    fill(page, postal_address="Sodų g. 1, Kaunas")
    hand.press("button", "Išsaugoti")

    hand.take_next_step("Nustatykite nario mokestį")
    fill(page, payee="Asociacija „Maisto klasteris“", iban=IBAN, **{"class-0-amount": "300"})
    hand.press("button", "Išsaugoti")
    hand.press("link", "Priskaičiuoti mokesčius")
    hand.press("button", "Išsaugoti mokesčius")
    hand.press("link", "Siųsti mokėjimo pranešimus")
    hand.press("button", "Siųsti mokėjimo pranešimus")

    hand.take_next_step("priėmimo tvarką")
    hand.press("button", "Palikti šią tvarką")

    hand.take_next_step("Pakvieskite narius")
    hand.press("button", "Siųsti kvietimus")
