"""Browser test of the main flow: application, founders' vote, admission and announcement."""

import re
from collections import Counter

import pytest
from django.conf import settings as django_settings
from django.db import connection
from playwright.sync_api import expect

from cluster_portal.base.required import require_not_none
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from tests.support.factories import company_code
from tests.support.members.accounts import code_in
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
LEZ = "vadove@example.org"
PDF = b"%PDF-1.4\n1 0 obj<</Type/Catalog>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"


def test_from_application_to_announcement(person, inbox, founders, coordinator, settings, live_server):
    settings.SITE_URL = live_server.url
    founders[0].voter.language = "en"
    founders[0].voter.save()

    # A new user enters only an email address, and then the code in the same tab.
    page = person()
    page.goto("/")
    page.get_by_role("link", name="Pildyti prašymą").first.click()
    page.fill("main [name=email]", LEZ)
    page.get_by_role("button", name="Atsiųsti kodą").click()
    (mail,) = eventually(lambda: inbox.to(LEZ))
    page.fill("[name=code]", code_in(mail.get_body(("plain",)).get_content()))
    page.get_by_role("button", name="Tęsti").click()
    page.wait_for_url("**/prasymai/naujas/")

    # The applicant fills in each step. A wrong check digit causes a warning but loses no input.
    save = page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True)
    page.fill("[name=company_code]", "123456789")
    page.fill("[name=first_name]", "Rasa")
    page.fill("[name=last_name]", "Vadovė")
    save.click()
    expect(page.locator("[name=company_code_confirmed]")).to_be_visible()
    expect(page.locator("[name=last_name]")).to_have_value("Vadovė")
    page.fill("[name=company_code]", company_code(7))
    save.click()
    page.fill("[name=name]", "Marijampolės LEZ")
    page.fill("[name=legal_name]", "UAB „Marijampolės laisvosios ekonominės zonos valdymo bendrovė“")
    page.select_option("[name=municipality]", "LT-25")
    save.click()
    page.locator("[name=areas]").first.check()
    page.fill("[name=summary_lt]", "Laisvosios ekonominės zonos valdytoja.")
    page.fill("[name=offers]", "sklypai gamybai, infrastruktūra")
    save.click()
    page.fill("[name=motivation]", "Norime pažinti šalies gamintojus.")
    save.click()
    page.locator("main a[href$='/attachments/']").click()
    page.set_input_files("[name=file]", {"name": "apie mus.pdf", "mimeType": "application/pdf", "buffer": PDF})
    page.get_by_role("button", name="Pridėti failą").click()
    expect(page.get_by_role("link", name="apie mus.pdf")).to_be_visible()
    page.get_by_role("button", name="Tęsti", exact=True).click()
    page.locator("[name=consent]").check()
    page.get_by_role("button", name="Pateikti prašymą").click()
    page.wait_for_url(re.compile(r"/prasymai/\d+/$"))
    status_page = page.url
    expect(page.locator(".status-submitted")).to_be_visible()
    pk = require_not_none(re.search(r"(\d+)/$", status_page))[1]

    # The coordinator asks for one clarification, and the applicant answers.
    desk = person(coordinator.email)
    step(desk, pk, "request_information", question="Kiek sklypų siūlote?")
    page.goto(status_page)
    assert "Kiek sklypų siūlote?" in page.locator("main").inner_text()
    page.fill("[name=answer]", "Dvylika.")
    page.get_by_role("button", name="Siųsti atsakymą").click()
    expect(page.locator(".status-submitted")).to_be_visible()
    step(desk, pk, "open_voting")

    # One founder votes on a phone by the emailed link, and the others log in. The third vote in favour decides.
    call = eventually(lambda: inbox.to(founders[0].voter.email))[-1].get_body(("plain",)).get_content()
    by_link = require_not_none(re.search(r"https?://\S+/ballots/link/\S+", call))[0]
    for number, founder in enumerate(founders[:3]):
        ballot = person(founder.voter.email if number else "", 1280 if number else 360)
        ballot.goto(f"/balsavimai/{pk}/" if number else by_link)
        ballot.locator("[name=choice][value=for]").check()
        ballot.fill("[name=comment]", "Pritariame.")
        ballot.locator(".btn-vote").click()
        ballot.wait_for_load_state()
        assert re.search(r"/(balsavimai|ballots)/", ballot.url)
    late = person(founders[3].voter.email)
    late.goto(f"/balsavimai/{pk}/")
    assert late.locator("[name=choice]").count() == 0

    # The coordinator admits the organisation, and a second admission is refused.
    look_at_the_announcement(desk, pk)
    step(desk, pk, "admit")
    desk.goto(f"/admin/applications/application/{pk}/admit/")
    assert desk.locator("button.default").count() == 0

    # The directory, home page, news and both feeds show the new member to anonymous visitors.
    anyone = person()
    for path in ("/nariai/?q=marijampoles", "/nariai/marijampoles-lez/", "/", "/en/", "/en/members/"):
        anyone.goto(path)
        assert "Marijampolės LEZ" in anyone.locator("main").inner_text()
    anyone.goto("/naujienos/")
    assert "„Marijampolės LEZ“ tapo Gamybos inovacijų slėnio klasterio nare" in anyone.locator("main").inner_text()
    for feed in ("/naujienos/atom.xml", "/en/news/atom.xml"):
        assert "Marijampolės LEZ" in anyone.request.get(feed).text()
    assert anyone.request.get("/api/v1/members?q=marijampoles").json()["results"][0]["slug"] == "marijampoles-lez"
    assert anyone.context.cookies() == []

    # Every email arrived once, in its recipient's language. The founder who voted by the link gets one more.
    voters = [founder.voter.email for founder in founders]
    expected = Counter({LEZ: 4, coordinator.email: 3, **dict.fromkeys(voters, 3), voters[0]: 4})
    eventually(lambda: len(inbox.mails) >= expected.total())
    assert Counter(to for to, _message in inbox.mails) == expected
    assert len({message["Message-ID"] for _to, message in inbox.mails}) == expected.total()
    languages = {to: {message["Content-Language"] for message in inbox.to(to)} for to in expected}
    assert languages == {**{to: {"lt"} for to in expected}, voters[0]: {"en"}}
    assert django_settings.EMAIL_URL == ""  # The web process itself sent nothing.
    assert roles_at_work() == {RUNTIME_ROLE}  # The server and the worker use the role that owns no tables.


def roles_at_work() -> set[str]:
    """Return the PostgreSQL roles that connected to the test database after the test did."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT DISTINCT usename FROM pg_stat_activity WHERE datname = current_database()"
            " AND backend_type = 'client backend' AND backend_start >"
            " (SELECT backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid())"
        )
        return {role for (role,) in cursor.fetchall()}


def look_at_the_announcement(desk, pk: str) -> None:
    """Preview the admission emails with custom text, without admitting the organisation."""
    desk.goto(f"/admin/applications/application/{pk}/admit/")
    desk.get_by_text("Laiškas nariams").click()
    desk.fill("#id_text_lt_editor", "Džiaugiamės!")
    desk.get_by_role("button", name="Atnaujinti laiško peržiūrą").click()
    announced = desk.locator("#letters details").filter(has_text="Naujas klasterio narys")
    announced.locator("summary").click()
    expect(announced.get_by_role("blockquote").filter(has_text="Džiaugiamės!")).to_be_visible()
    assert "/admit/" in desk.url


def step(desk, pk: str, verb: str, **fields: str) -> None:
    """Open the coordinator's step `verb` for the application, fill in `fields` and confirm it."""
    desk.goto(f"/admin/applications/application/{pk}/")
    desk.locator(f".buttons a[href*='/{verb}/']").click()
    for name, value in fields.items():
        desk.fill(f"[name={name}]", value)
    for _page in range(2):  # A step that takes text shows a preview before the final confirmation.
        desk.locator("#content form button.default, #content form button[type=submit]").first.click()
        desk.wait_for_load_state()
        if f"/{verb}/" not in desk.url:
            break
    assert desk.url.endswith(f"/{pk}/"), desk.locator("#content").inner_text()
