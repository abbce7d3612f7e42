"""Browser test of a training event from announcement to annual report, with a real worker and SMTP server."""

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone
from playwright.sync_api import expect

from members.models import Representative
from news.models import Post
from news.tasks import mail_new_posts
from tests import factories
from tests.journeys.hand import Hand
from tests.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_training_is_announced_filled_moved_held_and_counted(person, inbox, coordinator, live_server, settings):
    settings.SITE_URL = live_server.url
    for number in range(4):
        user = factories.person(f"narys{number}@example.org", first_name="Narys", last_name=str(number))
        Representative.objects.create(member=factories.member(f"Įmonė {number}"), user=user, role="owner")

    def email(who: str, subject: str):
        return eventually(lambda: [one for one in inbox.to(f"{who}@example.org") if subject in one["Subject"]])[0]

    def link(who: str, subject: str) -> str:
        return re.search(r"/renginiai/nuoroda/\S+", email(who, subject).get_body(["plain"]).get_content())[0]

    desk, day = person(coordinator.email), timezone.localdate() + timedelta(days=10)
    hand = Hand(desk)
    hand.begin()
    hand.press("link", "Nauja naujiena")
    desk.locator("[name=title_lt]").fill("Meistrų mokymai")
    desk.locator("[name=body_lt]").fill("Trys valandos ceche.")
    expect(desk.locator("[name=venue]")).to_be_hidden()
    hand.press("checkbox", "Tai renginys su registracija (mokymai, vizitas, paroda)")
    desk.locator("[name=starts_at]").fill(f"{day}T10:00")
    expect(desk.locator("[name=ends_at]")).to_have_value(f"{day}T12:00")
    desk.locator("[name=venue]").fill("Kaunas")
    desk.locator("[name=places]").fill("20")
    hand.press("checkbox", "Gali dalyvauti ir svečiai")
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Paskelbta 1 naujiena.")
    assert hand.presses == 5
    mail_new_posts()

    phone = person(width=360, java_script_enabled=False)
    visitor = Hand(phone)
    phone.goto(link("narys0", "Kvietimas"))  # Register from the email, with one click.
    visitor.press("button", "Registruotis")
    expect(phone.get_by_role("status")).to_contain_text("Registracija patvirtinta")

    member = person("narys1@example.org")  # Register on the event's page, with a colleague.
    member.goto("/")
    Hand(member).press("link", "Meistrų mokymai")
    member.get_by_label("Kas dalyvaus?").fill("Narys 1\nKolegė")
    Hand(member).press("button", "Registruotis")
    expect(member.get_by_role("status")).to_contain_text("Registracija patvirtinta")

    for who, count in (("narys2", 8), ("narys3", 8)):  # Register many colleagues.
        Client().post(link(who, "Kvietimas"), {"names": "\n".join(f"Meistras {who} {one}" for one in range(count))})

    # Ona gets the last place, and Jonas joins the waiting list.
    for guest, button in (
        ("ona", "Registruotis"),
        ("jonas", "Įsirašyti į laukiančiųjų sąrašą"),
    ):
        phone.goto("/naujienos/meistru-mokymai/")
        phone.get_by_label("Vardas ir pavardė").fill(guest.title())
        phone.get_by_label("Jūsų el. pašto adresas").fill(f"{guest}@example.org")
        visitor.press("button", button)
        phone.goto(link(guest, "Patvirtinkite"))
        visitor.press("button", button)
    expect(phone.get_by_role("status")).to_contain_text("Laukiančiųjų sąraše: Jonas.")

    phone.goto(link("narys0", "Registracija patvirtinta"))
    phone.get_by_role("button", name="Atšaukti").click()
    assert [file.get_filename() for file in email("jonas", "Jums skirta vieta").iter_attachments()] == ["renginys.ics"]

    hand.begin()
    hand.press("link", "Meistrų mokymai")
    expect(desk.locator(".desk-attendees")).to_contain_text("Užimta vietų: 20 iš 20")
    desk.locator("[name=starts_at]").fill(f"{day}T14:00")
    hand.press("button", "Išsaugoti")
    hand.said("Siunčiama laiškų apie pakeitimą: 5.")
    assert re.search(
        r"(?s)14:00–16:00.*Buvo: .*10:00–12:00", email("ona", "Pasikeitė").get_body(["plain"]).get_content()
    )

    start = timezone.localtime() - timedelta(days=1)
    Post.objects.update(starts_at=start, ends_at=start + timedelta(hours=2))
    desk.set_viewport_size({"width": 360, "height": 800})
    hand.begin()
    hand.press("link", "Meistrų mokymai")
    for name in ("Kolegė", "Narys 1", "Meistras narys2 0", "Jonas"):
        desk.get_by_role("checkbox", name=name).check()
    hand.press("button", "Išsaugoti, kas dalyvavo")
    hand.said("Dalyvavo: 4.")

    desk.goto(f"/admin/reports/year/?year={start.year}")
    for label, count in (("Renginiai", 1), ("Renginių dalyviai", 4), ("Renginiuose dalyvavę nariai", 2)):
        expect(desk.get_by_role("row", name=f"{label} {count}", exact=True)).to_be_visible()


def test_an_end_that_was_typed_stays_when_the_start_is_changed_after_it(person, coordinator):
    event = factories.event()
    day = timezone.localdate(event.starts_at) + timedelta(days=7)
    desk = person(coordinator.email)
    desk.goto(f"/admin/news/post/{event.pk}/change/")
    desk.locator("[name=ends_at]").fill(f"{day}T13:00")
    desk.locator("[name=starts_at]").fill(f"{day}T10:00")
    assert desk.locator("[name=ends_at]").input_value() == f"{day}T13:00"
