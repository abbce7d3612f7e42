"""Browser tests of an event: from announcement to annual report with a real worker and SMTP server, and at its door."""

import re
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.test import Client
from django.utils import timezone
from playwright.sync_api import expect

from members.models import Representative
from news.models import Post, Registration
from news.tasks import mail_new_posts
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_training_is_announced_filled_moved_held_and_counted(person, inbox, coordinator, live_server, settings):
    settings.SITE_URL = live_server.url
    for number in range(4):
        user = factories.person(f"narys{number}@example.org", first_name="Narys", last_name="Narevičius")
        Representative.objects.create(member=factories.member(f"Įmonė {number}"), user=user, role="owner")

    def email(who: str, subject: str):
        return eventually(lambda: [one for one in inbox.to(f"{who}@example.org") if subject in one["Subject"]])[0]

    def link(who: str, subject: str) -> str:
        return re.search(r"/renginiai/nuoroda/\S+", email(who, subject).get_body(["plain"]).get_content())[0]

    desk, day = person(coordinator.email), timezone.localdate() + timedelta(days=10)
    hand = Hand(desk)
    hand.begin()
    hand.new("Renginys")
    desk.locator("[name=title_lt]").fill("Meistrų mokymai")
    desk.locator("#id_body_lt_editor").fill("Trys valandos ceche.")
    desk.locator("[name=starts_at]").fill(f"{day}T10:00")
    expect(desk.locator("[name=ends_at]")).to_have_value(f"{day}T12:00")
    desk.locator("[name=venue]").fill("Kaunas")
    desk.locator("[name=places]").fill("20")
    hand.press("checkbox", "Gali dalyvauti ir svečiai")
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Paskelbta: „Meistrų mokymai“.")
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
    member.get_by_label("Kas dalyvaus?").fill("Narys\nKolegė")
    Hand(member).press("button", "Registruotis")
    expect(member.get_by_role("status")).to_contain_text("Registracija patvirtinta")

    for who, job in (("narys2", "Meistras"), ("narys3", "Tekintojas")):  # Register many colleagues.
        Client().post(link(who, "Kvietimas"), {"names": "\n".join(f"{job} {initial}." for initial in "ABCDEFGH")})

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
    hand.open("Meistrų mokymai")
    expect(desk.locator(".figures")).to_contain_text("Užimta vietų 20 / 20")
    hand.press("link", "Redaguoti")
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
    hand.open("Meistrų mokymai")
    for name in ("Kolegė", "Narys", "Meistras A.", "Jonas"):
        desk.get_by_role("button", name=name, pressed=False).first.click()
    expect(desk.locator(".figures")).to_contain_text("Dalyvavo 4 / 20")

    desk.goto(f"/admin/reports/year/?year={start.year}")
    for label, count in (("Renginiai", 1), ("Renginių dalyviai", 4), ("Renginiuose dalyvavę nariai", 2)):
        row = desk.get_by_role("row").filter(has=desk.get_by_role("link", name=label, exact=True))
        expect(row.get_by_role("cell").first).to_have_text(str(count))


@pytest.fixture
def door(coordinator):
    """Return the URL of a full event that is under way, has a long title, and expects twenty people."""
    title = "Mažų serijų suvirinimas bendradarbiaujančiaisiais robotais: praktiniai mokymai vadovams ir meistrams"
    event = factories.event(title_lt=title, places=20, starts_at=timezone.now() - timedelta(minutes=5))
    names = [f"Dalyvis {number}" for number in range(18)] + ["Šarūnas Ąžuolas", "Žydrė Ąžuolė"]
    Registration.objects.bulk_create(Registration(post=event, name=name, status="coming") for name in names)
    return f"/admin/news/post/{event.pk}/"


@pytest.mark.parametrize("scripts", [True, False])
def test_at_the_door_a_name_is_found_and_ticked_and_a_walk_in_is_added(person, coordinator, door, scripts):
    Post.objects.update(admits_guests=False)
    Registration.objects.update(member=factories.member("Alfa"))
    factories.member("Beta")
    phone = person(coordinator.email, width=390, java_script_enabled=scripts)
    hand = Hand(phone)
    phone.goto(door)
    phone.get_by_label("Rasti vardą").fill("azuol")
    phone.keyboard.press("Enter")
    expect(phone.locator(".tick:visible b")).to_have_text(["Šarūnas Ąžuolas", "Žydrė Ąžuolė"])
    phone.locator(".tick", has_text="Žydrė").click()
    expect(phone.get_by_role("button", name="Žydrė", pressed=True)).to_be_focused()
    expect(phone.locator(".figures")).to_contain_text("Atvyko 1 / 20")
    expect(phone.get_by_role("region").get_by_text("Dalyvauja 1 narys iš 2.", exact=True)).to_be_in_viewport()
    expect(phone.locator(".tick:visible")).to_have_count(2)

    hand.press("link", "Įrašyti atvykusį")
    expect(phone.get_by_label("Vardas ir pavardė")).to_be_focused()
    phone.keyboard.type("Agnė Liepaitė")
    phone.locator("[name=member]").select_option(label="Beta")
    hand.press("button", "Įrašyti į sąrašą")
    hand.said("Agnė Liepaitė: atvyko be registracijos.")
    expect(phone.locator("#turnout")).to_have_text("Dalyvauja 2 nariai iš 2.")
    expect(phone.get_by_role("button", name="Agnė", pressed=True)).to_be_in_viewport(ratio=1)


def test_a_tick_is_announced_and_one_that_was_not_saved_says_so(person, coordinator, door):
    phone = person(coordinator.email, width=390)
    phone.goto(door)
    tick = phone.locator(".tick", has_text="Žydrė")
    phone.context.set_offline(True)
    tick.click()
    expect(phone.get_by_role("alert")).to_contain_text("Žydrė Ąžuolė. Neišsaugota. Patikrinkite ryšį")
    expect(tick).to_have_attribute("aria-pressed", "false")

    phone.context.set_offline(False)
    tick.dblclick(delay=100)
    expect(phone.locator("#door-status")).to_have_text("Žydrė Ąžuolė. Išsaugota. Dalyvavo: 1.")
    expect(phone.get_by_role("alert")).to_have_count(0)

    Session.objects.all().delete()
    tick.click()
    expect(phone.get_by_role("alert")).to_contain_text("Neišsaugota: baigėsi seansas.")
    assert Registration.objects.get(attended=True).name == "Žydrė Ąžuolė"


def test_an_end_that_was_typed_stays_when_the_start_is_changed_after_it(person, coordinator):
    event = factories.event()
    day = timezone.localdate(event.starts_at) + timedelta(days=7)
    desk = person(coordinator.email)
    desk.goto(f"/admin/news/post/{event.pk}/change/")
    desk.locator("[name=ends_at]").fill(f"{day}T13:00")
    desk.locator("[name=starts_at]").fill(f"{day}T10:00")
    assert desk.locator("[name=ends_at]").input_value() == f"{day}T13:00"
