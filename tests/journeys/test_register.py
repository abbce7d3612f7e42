"""Browser test of importing members from an Excel CSV file, on a phone without JavaScript."""

import pytest
from playwright.sync_api import expect

from members.models import Member
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_register_is_imported_from_the_start_page(person):
    coordinator = factories.person(is_staff=True).email
    page, found = person(coordinator, 360, java_script_enabled=False), []
    beside = person(coordinator, 360)  # The audit needs JavaScript, so it runs on the same page in a second session.

    def look(step: str) -> None:
        beside.goto(page.url)
        found.extend(faults(beside, step))

    def choose(rows: str, is_first: bool = False) -> None:
        content = f"Pavadinimas;Įmonės kodas;Pastabos\r\n{rows}".encode("cp1257")
        page.set_input_files("[name=file]", {"name": "nariai.csv", "mimeType": "text/csv", "buffer": content})
        page.get_by_role("button", name="Tikrinti failą").click()
        if is_first:  # The column mapping is remembered for the next upload.
            expect(page.get_by_label("Pastabos")).to_have_value("private_note")
            look("columns")
            page.get_by_role("button", name="Tikrinti failą").click()

    page.goto("/admin/")
    page.locator(".bar .narrow > summary").click()
    page.locator(".bar").get_by_role("link", name="Nariai").click()
    page.locator("summary", has_text="Veiksmai").click()
    page.get_by_role("link", name="Importuoti narius").click()
    look("choose")
    choose("Žąsis;1;\r\n", is_first=True)
    expect(page.get_by_text("Patikrinkite šiuos langelius")).to_be_visible()
    look("cells")
    page.get_by_role("textbox", name="Žąsis Įmonės kodas").fill("2")
    page.keyboard.press("Enter")
    expect(page.locator("[aria-invalid]")).to_have_value("2")
    page.get_by_role("button", name="Pasirinkti kitą failą").click()
    choose("".join(f"UAB „Žąsis {number}“;{factories.company_code(number)};x\r\n" for number in range(20)))
    expect(page.get_by_role("heading", name="Nauji nariai 20")).to_be_visible()
    look("changes")
    page.get_by_role("button", name="Importuoti 20 narių").click()
    expect(page.get_by_role("heading", name="Nariai importuoti")).to_be_visible()
    look("imported")
    page.get_by_role("link", name="Į narių sąrašą").click()
    page.locator("summary", has_text="Veiksmai").click()
    page.get_by_role("link", name="Atsisiųsti (Excel)").click()
    look("download")
    with page.expect_download() as download:
        page.get_by_role("button", name="Atsisiųsti").click()
    assert download.value.suggested_filename == "nariai.xlsx"
    assert (found, Member.objects.filter(name__startswith="Žąsis").count()) == ([], 20)
