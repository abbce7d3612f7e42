"""A browser test of a mission, a survey and a general meeting, which members answer from their emails on a phone."""

import re
from datetime import timedelta

import pytest
from django.utils import timezone
from openpyxl import load_workbook
from playwright.sync_api import expect

from cluster_portal.mail.models import OutgoingMail
from members.models import Representative
from news.models.questions import Question
from news.tasks import mail_new_posts
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.news.posts import desk_url
from tests.support.news.questions import DAYS, DIET, ROOM, stored

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
SIX = [ROOM, DAYS, DIET, Question("Kiek žmonių?"), Question("Kur?", "one", "Kaune\nNuotoliu"), Question("Pastabos")]


def open_email(phone, who: str, subject: str, label: str) -> Hand:
    text = OutgoingMail.objects.get(to=f"{who}@example.org", subject=subject).content.text
    phone.goto(re.search(r"/renginiai/nuoroda/[^\s>]+", text.partition(label)[2])[0])
    return Hand(phone)


def check_without_leaving(page, auditor) -> None:
    """Audit the page of a browser that runs no scripts, in one that does."""
    auditor.context.add_cookies(page.context.cookies())
    auditor.goto(page.url)
    assert faults(auditor) == []


def last_cells(desk, link: str, count: int) -> list[list]:
    """Download a workbook, and return the last cells of each row. None of them may be a formula."""
    with desk.expect_download() as download:
        desk.get_by_role("link", name=link).first.click()
    with open(download.value.path(), "rb") as file:
        rows = [row[-count:] for row in load_workbook(file).active.iter_rows()]
    assert "f" not in {cell.data_type for row in rows for cell in row}
    return [[cell.value for cell in row] for row in rows]


def test_she_asks_and_reads_the_answers(person, coordinator, live_server, settings):
    settings.SITE_URL = live_server.url
    for name in ("alfa", "beta", "gama"):
        user = factories.person(f"{name}@example.org", first_name="Ona", last_name=name.title())
        Representative.objects.create(member=factories.member(name.title()), user=user, role="owner")
    invites = {"admits_guests": False, "to_members_by": coordinator}
    mission = factories.event("misija", title_lt="Misija", questions=stored(DIET, ROOM, DAYS), **invites)
    meeting = factories.event("susirinkimas", title_lt="Susirinkimas", **invites)
    auditor = person(width=360)

    desk = person(coordinator.email, java_script_enabled=False)
    hand = Hand(desk)
    hand.begin()
    for link in ("Renginiai", "Apklausos", "Nauja apklausa"):
        hand.press("link", link)
    desk.fill("[name=title_lt]", "Planai")
    desk.fill("[name=body_lt]", "Užtruksite dvi minutes.")
    desk.fill("[name=answer_by]", f"{timezone.localdate() + timedelta(days=10)}")
    for number, question in enumerate(SIX, 1):
        desk.locator(".question:not([open]) > summary:visible").click()
        card = desk.get_by_role("group", name=f"Klausimas {number}", exact=True)
        card.get_by_label("Klausimas", exact=True).fill(question.label_lt)
        card.get_by_label("Atsakymo rūšis").select_option(question.kind)
        if question.options_lt:
            card.get_by_label("Variantai, po vieną eilutėje").fill(question.options_lt)
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    mail_new_posts()

    phone = person(width=360, java_script_enabled=False)
    thumb = open_email(phone, "alfa", "Kvietimas: Misija", "Registruotis")
    check_without_leaving(phone, auditor)
    phone.get_by_label(DIET.label_lt).fill("=1+1")
    thumb.press("button", "Registruotis")
    expect(phone.locator(".error-summary")).to_contain_text("Atsakykite į šį klausimą.")
    thumb.press("radio", "Dvivietis")
    thumb.press("button", "Registruotis")
    check_without_leaving(phone, auditor)
    thumb.press("link", "Užregistruoti kolegą")
    phone.get_by_label("Vardas ir pavardė").fill("Jonas Jonaitis")
    for role, name in (("radio", "Dvivietis"), ("checkbox", "Antradienis"), ("checkbox", "Penktadienis")):
        thumb.press(role, name)
    thumb.press("button", "Registruotis")

    for who, room in (("alfa", "Vienvietis"), ("beta", "Dvivietis")):
        open_email(phone, who, "Apklausa: Planai", "Atsakyti į klausimus")
        if who == "beta":
            check_without_leaving(phone, auditor)
        thumb.press("radio", room)
        thumb.press("checkbox", "Penktadienis")
        phone.locator("main [type=submit]").click()
        thumb.press("link", "Keisti atsakymą")
        phone.get_by_label("Pastabos").fill(f"={who}")
        phone.locator("main [type=submit]").click()
        expect(phone.locator("main")).to_contain_text("Jūsų organizacijos atsakymas gautas.")

    open_email(phone, "alfa", "Kvietimas: Susirinkimas", "Registruotis").press("button", "Registruotis")
    open_email(phone, "beta", "Kvietimas: Susirinkimas", "Dalyvauti negalėsime").press("button", "Dalyvauti negalėsime")

    desk.goto(desk_url(meeting))
    expect(desk.locator("#content")).to_contain_text("Dalyvaus 1 iš 3 narių, 1 negali, 1 neatsakė")
    check_without_leaving(desk, auditor)

    desk.goto(desk_url(mission, "?tab=answers"))
    expect(desk.locator(".choice b")).to_have_text(["0", "2", "1", "0", "1"])
    assert last_cells(desk, "Atsisiųsti", 3) == [
        [DIET.label_lt, ROOM.label_lt, DAYS.label_lt],
        ["=1+1", "Dvivietis", None],
        [None, "Dvivietis", "Antradienis; Penktadienis"],
    ]

    hand.begin()
    for link in ("Renginiai", "Apklausos", "Planai"):
        hand.press("link", link)
    expect(desk.locator(".choice b")).to_have_text(["1", "1", "0", "0", "2", "0", "0"])
    expect(desk.locator("details", has_text="Dar neatsakė")).to_contain_text("Gama")
    check_without_leaving(desk, auditor)
    assert last_cells(desk, "Atsisiųsti", 6) == [
        [question.label_lt for question in SIX],
        ["Vienvietis", "Penktadienis", None, None, None, "=alfa"],
        ["Dvivietis", "Penktadienis", None, None, None, "=beta"],
    ]
    hand.press("link", "Redaguoti")
    check_without_leaving(desk, auditor)
    auditor.fill("[name=questions-2-options_lt]", "Kitas")
    auditor.locator("[name=_save]").first.click()
    expect(auditor.locator("[name=questions-2-options_lt]")).to_be_focused()
