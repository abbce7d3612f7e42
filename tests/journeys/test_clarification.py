"""Browser tests of what reviewers see of an application's past: clarified fields and earlier rejections."""

import pytest
from playwright.sync_api import expect

from applications.models import Application
from applications.workflow import closing
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_an_applicant_clarifies_and_those_who_decide_see_the_difference(person, applicant, coordinator, founders):
    application = factories.submitted(applicant, summary_lt="Gaminame tikslias detales.")
    desk = person(coordinator.email)
    page_at_desk = f"/admin/applications/application/{application.pk}/"
    desk.goto(page_at_desk)
    desk.get_by_role("link", name="Prašyti patikslinti").click()
    desk.get_by_label("Ką pareiškėjas turėtų patikslinti?").fill("Kam skirtos detalės?")
    desk.get_by_label("Dėl kurio skyriaus klausiate?").select_option("Veikla")
    desk.get_by_role("button", name="Išsiųsti klausimą").click()
    expect(desk.locator(".messagelist")).to_contain_text("Klausimas siunčiamas pareiškėjui")

    phone = person(applicant.email, width=320)
    phone.goto(application.get_absolute_url())
    phone.get_by_label("Jūsų atsakymas").fill("Laivams; pataisėme ir santrauką.")
    phone.get_by_role("button", name="Veikla").click()
    expect(phone.locator("main .notice")).to_contain_text("Kam skirtos detalės?")
    phone.get_by_label("Ką veikia Jūsų organizacija?").fill("Gaminame tikslias detales laivams.")
    phone.get_by_role("button", name="Išsaugoti ir rodyti koordinatoriui").click()
    expect(phone.get_by_label("Jūsų atsakymas")).to_have_value("Laivams; pataisėme ir santrauką.")
    phone.get_by_role("button", name="Siųsti atsakymą").click()
    expect(phone.locator("main")).to_contain_text("Jūsų atsakymas išsiųstas")
    assert Application.objects.get(pk=application.pk).status == "submitted"
    assert faults(phone, "status") == []

    desk.goto(page_at_desk)
    row = desk.get_by_role("row", name="Santrauka")
    expect(row.locator("del")).to_have_text("detales.")
    expect(row.locator("ins")).to_have_text("detales laivams.")
    assert row.locator("del").evaluate("word => getComputedStyle(word).textDecorationLine") == "line-through"
    assert faults(desk, "desk") == []
    desk.get_by_role("link", name="Pradėti balsavimą").click()
    desk.get_by_role("button", name="Pradėti steigėjų balsavimą").click()
    expect(desk.locator(".messagelist")).to_be_visible()

    voter = person(founders[0].voter.email, width=390)
    voter.goto(f"/balsavimai/{application.pk}/")
    expect(voter.get_by_role("table")).to_contain_text("detales laivams.")
    assert faults(voter, "ballot") == []


def test_a_rejected_organisation_applies_again_with_its_old_data(person, applicant, coordinator, founders):
    rejected = factories.rejected(applicant, coordinator, founders, name="Alfa")
    closing.reject(rejected, coordinator, "Dar nieko negaminate.")
    page = person(applicant.email, width=360)
    page.goto(rejected.get_absolute_url())
    expect(page.locator("main blockquote")).to_have_text("Dar nieko negaminate.")
    page.get_by_role("link", name="Pildyti naują prašymą pagal šiuos duomenis").click()
    page.fill("[name=first_name]", "Rasa")
    page.fill("[name=last_name]", "Vadovė")
    page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True).click()
    page.locator("[name=consent]").check()
    page.get_by_role("button", name="Pateikti prašymą").click()
    expect(page.locator(".status-submitted")).to_be_visible()
    again = Application.objects.get(status="submitted")
    assert (again.name, again.company_code) == ("Alfa", rejected.company_code)

    desk = person(coordinator.email)
    desk.goto(f"/admin/applications/application/{again.pk}/")
    first = desk.locator("#alike li").first
    expect(first.get_by_role("link", name="Alfa")).to_have_attribute(
        "href", f"/admin/applications/application/{rejected.pk}/"
    )
    expect(first.locator("blockquote")).to_have_text("Dar nieko negaminate.")
