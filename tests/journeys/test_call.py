"""Browser test of a call for partners from its email to its project, with a real worker and SMTP server."""

import re
from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from members.models import Representative
from news.tasks import mail_new_posts
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_call_is_emailed_answered_closed_and_counted(person, inbox, coordinator, live_server, settings, tmp_path):
    settings.SITE_URL = live_server.url
    for name, offer in (("alfa", "lazerinis pjovimas"), ("beta", "dažymas")):
        member = factories.member(name.title(), offers=[offer])
        Representative.objects.create(member=member, user=factories.person(f"{name}@example.org"), role="owner")

    def email(who: str, subject: str) -> str:
        found = eventually(lambda: [one for one in inbox.to(f"{who}@example.org") if subject in one["Subject"]])
        return found[0].get_body(["plain"]).get_content()

    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.new("Partnerių paieška")
    desk.locator("[name=title_lt]").fill("Bendras stendas")
    desk.locator("#id_body_lt_editor").fill("Važiuojame į parodą.")
    terms = {"name": "Sąlygos.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.4 %%EOF"}
    files = desk.locator("[name=new_files]")
    # Together these files exceed the web server's upload limit. Playwright takes half a minute to pass them in memory.
    large = tmp_path / "didelis.pdf"
    large.write_bytes(bytes(9 * 1024**2))
    files.set_input_files([large] * 3)
    hand.press("button", "Paskelbti…")
    assert "25" in files.evaluate("field => field.validationMessage")
    files.set_input_files(terms)
    hand.press("checkbox", "Tik nariams")
    desk.locator("[name=answer_by]").fill(f"{timezone.localdate() + timedelta(days=10)}")
    desk.locator("[name=shares_answers]").check()
    desk.locator("[name=offers]").focus()
    hand.press("button", "+ lazerinis pjovimas")
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Siunčiama laiškų: 1.")
    mail_new_posts()

    phone = person(width=360, java_script_enabled=False)
    phone.goto(re.search(r"/renginiai/nuoroda/\S+", email("alfa", "Partnerių paieška:"))[0])
    phone.get_by_label("Kuo galėtumėte prisidėti?").fill("Išpjausime stendą.")
    Hand(phone).press("button", "Mus domina")
    expect(phone.get_by_role("status")).to_contain_text("perduotas koordinatoriui")

    member = person("beta@example.org")  # This member got no email and finds the call in the portal.
    member.goto("/")
    Hand(member).press("link", "Bendras stendas")
    expect(member.get_by_role("link", name="Sąlygos.pdf")).to_be_visible()
    expect(member.get_by_text("Išpjausime stendą.")).to_be_visible()
    Hand(member).press("button", "Mus domina")
    expect(member.get_by_role("status")).to_contain_text("perduotas koordinatoriui")

    hand.begin()
    hand.open("Bendras stendas")
    expect(desk.locator("#answers .row")).to_contain_text(["Išpjausime stendą.", "Beta"])
    hand.press("link", "Rašyti atsakiusiesiems")
    desk.locator("[name=subject_lt]").fill("Susitikimas")
    desk.get_by_role("textbox", name="Tekstas").fill("Susitinkame pirmadienį.")
    desk.locator("[name=_save]").click()
    desk.locator("[name=send]").click()
    assert all("Susitinkame pirmadienį." in email(who, "Susitikimas") for who in ("alfa", "beta"))

    hand.begin()
    hand.open("Bendras stendas")
    hand.press("link", "Įrašyti rezultatą")
    desk.locator("[name=outcome]").fill("Stende dalyvavo du nariai. " + "Sulaukta daug užsakymų. " * 8)
    hand.press("button", "Išsaugoti rezultatą")
    hand.press("checkbox", "Alfa")
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Paskelbta")
    member.reload()
    expect(member.locator(".call")).to_contain_text("Stende dalyvavo du nariai.")
    # A long outcome must not push the names of the members out of sight.
    desk.set_viewport_size({"width": 1280, "height": 800})
    desk.goto(f"/admin/reports/year/?year={timezone.localdate().year}")
    projects = desk.locator("section", has=desk.get_by_role("heading", name="Bendri narių projektai"))
    expect(projects).to_contain_text(re.compile("Stende dalyvavo du nariai.*Alfa", re.DOTALL))
    assert projects.evaluate("box => box.scrollWidth <= box.clientWidth")
