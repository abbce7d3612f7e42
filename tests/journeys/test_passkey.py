"""Browser test of creating a passkey and logging in with it, using Chromium's virtual authenticator."""

import pytest
from playwright.sync_api import expect

from tests.journeys.accounts import plug_in_a_device
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_passkey_is_created_and_then_logs_in_without_a_word(person):
    page = person(factories.person("raktas@example.org").email, width=360)
    plug_in_a_device(page)
    page.goto("/paskyra/2fa/")
    page.get_by_role("link", name="Pridėti prieigos raktą").click()
    page.fill("[name=name]", "Darbo kompiuteris")
    found = faults(page, "adding a passkey")
    page.get_by_role("button", name="Sukurti prieigos raktą").click()
    expect(page.get_by_role("heading", name="Atkūrimo kodai")).to_be_visible()
    page.goto("/paskyra/2fa/webauthn/")
    expect(page.get_by_text("Darbo kompiuteris").first).to_be_visible()
    assert found + faults(page, "passkeys") == []

    # The browser offers the passkey through autofill, and the virtual authenticator accepts it immediately.
    log_in = "/paskyra/login/?next=/paskyra/mano-duomenys/"
    page.context.clear_cookies()
    page.goto(log_in)
    expect(page.get_by_role("heading", name="Mano duomenys")).to_be_visible()

    # A browser without passkey autofill can use the button.
    page.add_init_script("PublicKeyCredential.isConditionalMediationAvailable = async () => false")
    page.context.clear_cookies()
    page.goto(log_in)
    page.get_by_role("button", name="Prisijungti prieigos raktu").click()
    expect(page.get_by_role("heading", name="Mano duomenys")).to_be_visible()
