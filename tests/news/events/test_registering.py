"""Tests of event places, the waiting list and the emails that each person receives."""

import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from copy import copy
from datetime import date
from email import message_from_bytes, policy

import pytest
from django.db import IntegrityError, connection, transaction
from icalendar import Calendar

from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import Announcement, Content, OutgoingMail, Subscription
from members.models import Representative
from members.people.moving import move_data_to_new_address
from news.events import registering
from news.events.registering import RegistrationRefused
from news.models import Post, Registration
from news.respondents import Respondent
from news.tasks import mail_new_posts, remind_of_events
from tests.support import factories
from tests.support.news.moments import at
from tests.support.news.registrations import edit, entry, mails, register, statuses, subjects
from tests.support.processes import after

pytestmark = pytest.mark.django_db
CONFIRMED = "Registracija patvirtinta"
WAITING = "Esate laukiančiųjų sąraše"
MOVED_UP = "Jums skirta vieta"


def test_the_confirmation_has_day_hour_place_and_an_entry():
    register(factories.event(venue="Kaunas, salė 2; įėjimas iš kiemo", online_url="https://meet.example.org/a"), "ona")
    message = message_from_bytes(message_bytes(*mails("ona")), policy=policy.default)
    text = message.get_body(["plain"]).get_content().replace("\xa0", " ")
    for words in (
        "2027 m. gegužės 14 d., 10:00–13:00",
        "Kaunas, salė 2; įėjimas iš kiemo",
        "https://meet.example.org/a",
    ):
        assert words in text
    (file,) = message.iter_attachments()
    assert (file.get_content_type(), file.get_filename()) == ("text/calendar", "renginys.ics")
    assert dict(file["Content-Type"].params) == {"method": "PUBLISH", "charset": "utf-8"}
    assert "DTSTART:20270514T070000Z\r\n" in file.get_content()
    calendar = Calendar.from_ical(file.get_content())
    assert (calendar.events[0].end, calendar.events[0]["location"]) == (at(14, 13), "Kaunas, salė 2; įėjimas iš kiemo")


def test_who_finds_no_place_waits_without_entry_or_link_and_moves_up_in_order():
    event = factories.event(places=2, online_url="https://meet.example.org/a")
    register(event, "ona")
    register(event, "jonas", "Jonas", "Kolegė")
    register(event, "petras", language="en")
    assert statuses(event) == {"Ona": "coming", "Jonas": "coming", "Kolegė": "waiting", "Petras": "waiting"}
    assert "Jonas – registracija patvirtinta\nKolegė – laukiančiųjų sąraše" in mails("jonas")[0].text
    assert (entry(mails("petras")[0]), "meet.example.org" in mails("petras")[0].text) == (None, False)
    for name in ("Ona", "Ona", "Jonas"):
        registering.cancel(event, event.registrations.get(name=name).pk)
    assert statuses(event) == {"Ona": "cancelled", "Jonas": "cancelled", "Kolegė": "coming", "Petras": "coming"}
    assert subjects("ona") == ["Registracija atšaukta"]
    assert subjects("petras") == ["You have a place"]
    assert "Ją gauna: Kolegė." in mails("jonas")[1].text
    # The entry is not cancelled, because the colleague is still coming.
    assert [bool(entry(mail)) for mail in mails("jonas")] == [True, True, False]


def test_one_entry_for_ever_whose_sequence_rises_with_each_email(desk):
    event = factories.event()
    registering.cancel(event, register(event, "ona")[0].pk)
    register(event, "ona")
    edit(desk, event, slug="kitas", venue="Alytus")
    registering.call_off(event, "")
    # This includes the emails that later ones replaced.
    written = OutgoingMail.objects.filter(to="ona@example.org").order_by("pk")
    entries = [entry(mail) for mail in written]
    assert [one["status"] for one in entries] == ["CONFIRMED", "CANCELLED", "CONFIRMED", "CONFIRMED", "CANCELLED"]
    assert [mail.content.file_type.endswith("=CANCEL") for mail in written] == [False, True, False, False, True]
    (public,) = Calendar.from_ical(desk.get("/renginiai/kalendorius.ics").content).events
    assert {one.uid for one in entries} == {public.uid}
    numbers = [one.sequence for one in entries]
    assert numbers == sorted(set(numbers))
    assert (public["status"], public.sequence) == ("CANCELLED", numbers[-1])


def test_a_second_registration_from_an_address_adds_the_new_names_up_to_a_limit():
    event = factories.event()
    register(event, "ona")
    assert register(event, "ona", "ONA") == []
    assert [row.name for row in register(event, "ona", "Ona", "Jonas", "Jonas")] == ["Jonas"]
    assert subjects("ona") == [CONFIRMED] * 2
    with pytest.raises(RegistrationRefused, match="ne daugiau kaip 10"):
        register(event, "ona", *"ABCDEFGHI")
    assert len(register(event, "ona", "İlker", "Ilker", *"ABCDEF")) == 8


@pytest.mark.parametrize(
    ("fields", "moment", "why"),
    [
        ({"last_day": date(2027, 5, 10)}, at(10, 23, 59), ""),
        ({"last_day": date(2027, 5, 10)}, at(11, 0), "Registracija baigėsi"),
        ({"last_day": date(2027, 5, 14)}, at(14, 10), "Registracija baigėsi"),
        ({}, at(14, 9, 59), ""),
        ({}, at(14, 13), "jau įvyko"),
        ({"cancelled_at": at(4, 9)}, at(5, 9), "atšauktas"),
        ({"status": "draft"}, at(5, 9), "nebeskelbiamas"),
        ({"admits_guests": False}, at(5, 9), "tik nariams"),
    ],
)
def test_until_when_and_who_may_register(clock, fields, moment, why):
    event = factories.event(**fields)
    clock.set_to(moment)
    with pytest.raises(RegistrationRefused, match=why) if why else transaction.atomic():
        register(event, "ona")
    assert event.registrations.count() == (not why)


def test_members_are_known_by_their_peoples_addresses_and_never_by_what_a_guest_types():
    alfa = factories.member("Alfa")
    beta = factories.member("Beta", contact_email="Jonas@example.org")
    Representative.objects.create(member=alfa, user=factories.person("ona@example.org"), role="editor")
    factories.member("Gama", email="buves@example.org", status="suspended")
    event = factories.event()
    for who in ("ona", "jonas", "buves"):
        register(event, who)
    registering.register(event, Respondent("svecias@example.org"), ["Rūta"], "lt", "Alfa")
    assert [(row.member, row.organisation) for row in event.registrations.all()] == [
        (alfa, ""),
        (beta, ""),
        (None, ""),
        (None, "Alfa"),
    ]


def test_a_place_is_passed_on_after_the_last_day_but_never_after_the_start(clock, desk):
    event = factories.event(places=1, last_day=date(2027, 5, 10))
    ona, jonas, _petras = (register(event, who)[0] for who in ("ona", "jonas", "petras"))
    clock.set_to(at(14, 9, 59))
    registering.cancel(event, ona.pk)
    clock.set_to(at(14, 10))
    with pytest.raises(RegistrationRefused):
        registering.cancel(event, jonas.pk)
    edit(desk, event, places=5)
    assert statuses(event) == {"Ona": "cancelled", "Jonas": "coming", "Petras": "waiting"}
    assert (Post.objects.get().places, subjects("petras")) == (5, [WAITING])


def test_a_change_of_time_or_place_is_told_to_all_with_what_it_was_and_no_other_change_is(desk):
    event = factories.event(places=1)
    register(event, "ona")
    register(event, "john", language="en")
    edit(desk, event, body_lt="Kitas tekstas", last_day="2027-05-12")
    assert OutgoingMail.objects.count() == 2
    answer = edit(desk, event, starts_at="2027-05-15T14:00", ends_at="2027-05-16T12:00", venue="Alytus")
    assert "Siunčiama laiškų apie pakeitimą: 2." in answer.text
    assert entry(mails("ona")[-1]).start == at(15, 14)
    waits = mails("john")[-1]
    assert (entry(waits), "attached" in waits.text, "pridėtą failą" in mails("ona")[-1].text) == (None, False, True)
    for words in (
        "Time: 15 May 2027, 14:00 – 16 May 2027, 12:00 (Lithuanian time)\n> Venue: Alytus",
        "The time has changed. It was: 14 May 2027, 10:00–13:00",
        "The venue has changed. It was: Kaunas",
    ):
        assert words in waits.text


def test_the_reminder_comes_once_on_the_day_before_to_those_who_had_a_place_earlier(clock, desk):
    event = factories.event(places=2)
    register(event, "ona")
    clock.set_to(at(13, 8))
    register(event, "jonas")
    register(event, "petras")

    def reminded(moment) -> list[int]:
        clock.set_to(moment)
        remind_of_events()
        return [subjects(who).count("Priminimas") for who in ("ona", "jonas", "petras")]

    assert [reminded(moment) for moment in (at(13, 8, 59), at(13, 9), at(13, 20))] == [[0, 0, 0], [1, 0, 0], [1, 0, 0]]
    edit(desk, event, starts_at="2027-05-21T10:00", ends_at="2027-05-21T13:00")
    assert reminded(at(14, 9)) == [0, 0, 0]  # Moving the event discards the unsent reminder.
    assert reminded(at(21, 10)) == [0, 0, 0]  # The event has started, so it is too late for a reminder.
    assert reminded(at(20, 9)) == [1, 1, 0]


@pytest.mark.parametrize("admits_guests", [True, False])
def test_whoever_may_come_is_invited_once_by_a_link_of_their_own(coordinator, admits_guests):
    factories.member("Alfa", contact_email="ona@example.org")
    for who in ("ona", "jonas"):
        Subscription.objects.choose(f"{who}@example.org", Announcement.NEWS, True, "lt")
    event = factories.event(admits_guests=admits_guests, to_members_by=coordinator)
    mail_new_posts()
    (of_member,), (of_subscriber,) = mails("ona"), mails("jonas")
    assert (of_member.subject, of_member.announcement) == ("Kvietimas: Mokymai", "mailings")
    assert Respondent("ona@example.org").token(event) in of_member.text
    assert (
        "tik narių atstovai" in of_member.text,
        Content.objects.filter(text__contains="nuoroda/", mails=None).count(),
    ) == (not admits_guests, 0)
    assert (Respondent("jonas@example.org").token(event) in of_subscriber.text) == admits_guests
    assert of_subscriber.announcement == "news"


def test_invitations_that_have_not_left_get_the_corrected_venue(desk):
    for who in ("ona", "jonas"):
        Subscription.objects.choose(f"{who}@example.org", Announcement.NEWS, True, "lt")
    event = factories.event(places=20, last_day=date(2027, 5, 10))
    mail_new_posts()
    OutgoingMail.objects.filter(to="ona@example.org").update(status="sent", sent_at=at(4, 10))
    edit(desk, event, venue="Alytus")
    assert [["Alytus" in mail.text for mail in mails(who)] for who in ("ona", "jonas")] == [[False], [True]]
    assert "Vietų skaičius: 20. Registracija – iki 2027 m. gegužės 10 d.\n" in mails("jonas")[0].text.replace(
        "\xa0", " "
    )


def test_invitations_that_have_not_left_get_the_corrected_last_day(desk):
    Subscription.objects.choose("ona@example.org", Announcement.NEWS, True, "lt")
    event = factories.event(last_day=date(2027, 5, 10))
    mail_new_posts()
    edit(desk, event, last_day="2027-05-12")
    assert ["gegužės 12 d." in mail.text.replace("\xa0", " ") for mail in mails("ona")] == [True]


def test_registrations_follow_their_person_to_a_new_address():
    event = factories.event(places=3)
    register(event, "ona", "Ona", "Kolegė")
    register(event, "nauja", "Ona")
    register(event, "jonas")
    move_data_to_new_address(factories.person("nauja@example.org"), "Ona@example.org", "nauja@example.org")
    assert list(event.registrations.coming().values_list("name", "email")) == [
        ("Ona", "nauja@example.org"),
        ("Kolegė", "nauja@example.org"),
        ("Jonas", "jonas@example.org"),
    ]


def test_cancelling_the_event_tells_all_and_stops_the_invitations_that_have_not_left():
    Subscription.objects.choose("jonas@example.org", Announcement.NEWS, True, "lt")
    event = factories.event(places=1)
    mail_new_posts()
    register(event, "ona")
    register(event, "petras")
    registering.call_off(event, "Susirgo lektorius.")
    assert [subjects(who) for who in ("ona", "petras")] == [["Renginys atšauktas"]] * 2
    assert "> Susirgo lektorius." in mails("ona")[-1].text
    assert mails("jonas") == []


def test_the_database_gives_no_place_twice():
    event = factories.event(places=1)
    register(event, "ona", "Ona", "Jonas")
    with pytest.raises(IntegrityError, match="the event is full"):
        event.registrations.update(status="coming")


@pytest.mark.django_db(transaction=True)
def test_of_two_who_take_the_last_place_at_once_one_gets_it():
    event = factories.event(places=1)
    after(lambda: register(event, "ona"), lambda: register(event, "jonas"))
    assert statuses(event) == {"Ona": "coming", "Jonas": "waiting"}


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("seed", range(3))
def test_however_many_act_at_once_no_place_is_given_twice_and_nobody_waits_while_one_is_free(seed):
    event = factories.event(places=3)

    def change_places(places: int) -> None:
        post = registering.lock_post(event.pk)
        before = copy(post)
        post.places = max(places, post.registrations.coming().count())
        post.save()
        registering.notify_and_refill_after_edit(post, before)

    def check() -> None:
        """Check the places and the waiting list, using one query to get a consistent snapshot."""
        rows = list(Registration.objects.active().values_list("status", "post__places"))
        states = [status for status, _places in rows]
        assert states == sorted(states)  # Nobody has jumped the queue.
        assert not rows or states.count("coming") == min(len(rows), rows[0][1])

    def act(thread: int) -> None:
        dice = random.Random(f"{seed} {thread}")
        try:
            for _turn in range(15):
                who = f"p{dice.randrange(8)}"
                roll = dice.random()
                with suppress(RegistrationRefused), transaction.atomic():
                    if roll < 0.5:
                        register(event, who, *dice.sample("ABC", dice.randint(1, 2)))
                    elif roll < 0.8:
                        for row in event.registrations.active().filter(email=f"{who}@example.org")[:1]:
                            registering.cancel(event, row.pk)
                    elif roll < 0.9:
                        registering.anonymise_registrations(Registration.objects.filter(email=f"{who}@example.org"))
                    else:
                        change_places(dice.randint(1, 8))
                check()
        finally:
            connection.close()

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(act, range(4)))
    for row in event.registrations.coming():  # Everyone who has a place was notified of it.
        assert any(f"{row.name} – registracija patvirtinta" in mail.text for mail in mails(row.email.partition("@")[0]))
