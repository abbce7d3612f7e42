"""Browser tests that files which the web server would refuse are not sent."""

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from applications.models import Application
from tests.support import factories
from tests.support.applications.desk import url

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
LETTER = {"name": "Prašymas.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.4 %%EOF"}


def photograph(folder, megabytes):
    file = folder / "nuotrauka.jpg"
    file.write_bytes(bytes(megabytes * 1024**2))
    return file


def message_of(field):
    expect(field).to_be_focused()
    return field.evaluate("field => field.validationMessage")


def test_a_letter_of_six_photographs_is_stopped_and_a_smaller_one_is_entered(person, coordinator, tmp_path):
    desk = person(coordinator.email)
    desk.goto("/admin/applications/application/enter/")
    typed = {
        "received_on": timezone.localdate(),
        "name": "Alfa",
        "contact_name": "Ona",
        "contact_email": "ona@example.org",
    }
    for name, value in typed.items():
        desk.fill(f"[name={name}]", str(value))
    letter = desk.locator("[name=document]")
    letter.set_input_files([photograph(tmp_path, 5)] * 6)
    desk.click("[name=_preview]")
    assert "25 MB" in message_of(letter)

    letter.set_input_files(LETTER)
    desk.click("[name=_preview]")
    expect(desk.locator("[name=previewed]")).to_be_attached()
    assert letter.get_attribute("required") is None
    desk.click("button.default")
    expect(desk.locator(".messagelist")).to_be_visible()
    assert Application.objects.get().attachments.get().name == LETTER["name"]


def test_a_field_without_a_limit_of_its_own_is_stopped_even_when_folded(
    person, applicant, coordinator, founders, tmp_path
):
    desk = person(coordinator.email)
    desk.goto(url(factories.approved(applicant, coordinator, founders), "admit"))
    logo = desk.locator("[name=logo]")
    logo.set_input_files(photograph(tmp_path, 30))
    desk.click(".desk-steps button")
    assert "Pasirinkite mažesnį" in message_of(logo)
    logo.set_input_files([])
    assert message_of(logo) == ""
