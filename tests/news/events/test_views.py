"""Tests of the public event lists, pages and feeds, and of registering on those pages."""

import json
import re
from datetime import timedelta

import pytest
from django.db.models import F
from django.test import Client
from icalendar import Calendar

from cluster_portal.base.models import Limit
from cluster_portal.mail.models import OutgoingMail
from members.models import Representative
from news.events import registration_views
from news.events.desk.admin import CorrectionForm
from news.events.desk.steps import AddAttendee
from news.mail import confirmations
from news.models import Post
from news.respondents import Respondent
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.moments import at
from tests.support.news.registrations import mails, register, statuses

pytestmark = pytest.mark.django_db
PAGE = "/naujienos/mokymai/"
FORM = "/renginiai/mokymai/registracija/"


def own_page(client, event, who: str = "ona", name: str = "") -> str:
    return client.get(f"/renginiai/nuoroda/{Respondent(f'{who}@example.org', name).token(event)}/").url


def test_a_cluster_without_events_shows_nothing_of_them(client):
    factories.event(status="draft")
    Post.objects.create(slug="a", title_lt="A", body_lt="A", status="published", published_at=at(1, 9))
    assert [path for path in ("/", "/naujienos/", "/sitemap.xml") if "/renginiai/" in client.get(path).text] == []
    assert "Renginių ir partnerių paieškų dar nėra" in client.get("/renginiai/").text
    assert Calendar.from_ical(client.get("/en/events/calendar.ics").content).events == []
    assert client.get(FORM).status_code == client.get("/renginiai/a/registracija/").status_code == 404


def test_what_comes_is_first_and_what_was_below(client):
    for title, day in (("Seniausias", 1), ("Vėlesnis", 20), ("Buvęs", 3), ("Atšauktas", 5), ("Artimas", 6)):
        factories.event(f"d{day}", title_lt=title, starts_at=at(day, 10), cancelled_at=at(4, 9) if day == 5 else None)
    in_order = ["Atšauktas", "Artimas", "Vėlesnis", "Buvęs", "Seniausias"]
    headings = re.findall(r"<h[23][^>]*>(?:<a [^>]*>)?([^<]+)", markup(client.get("/renginiai/")))
    assert headings == ["Artimiausi renginiai", *in_order[:3], "Praėję renginiai ir baigtos paieškos", *in_order[3:]]
    assert [one["title"] for one in client.get("/api/v1/events").json()["results"]] == in_order
    assert re.findall(r'<a class="cover"[^>]*>([^<]+)', markup(client.get("/"))) == ["Artimas", "Vėlesnis"]
    assert [path for path in ("/naujienos/", "/sitemap.xml") if "/renginiai/" not in markup(client.get(path))] == []


def test_programs_are_told_when_and_where(client, settings):
    factories.event(title_en="Training", places=20, online_url="https://meet.example.org/a")
    url = f"{settings.SITE_URL}/en/news/mokymai/"
    assert client.get("/api/v1/events?lang=en").json()["results"] == [
        {
            "slug": "mokymai",
            "title": "Training",
            "summary": "",
            "language": "en",
            "starts_at": "2027-05-14T07:00:00Z",
            "ends_at": "2027-05-14T10:00:00Z",
            "venue": "Kaunas",
            "is_online": True,
            "places": 20,
            "last_day": None,
            "admits_guests": True,
            "is_open": True,
            "is_cancelled": False,
            "url": url,
        }
    ]
    (data,) = re.findall(r'ld\+json">(.*?)</script>', markup(client.get("/en/news/mokymai/")))
    (event,) = [thing for thing in json.loads(data)["@graph"] if thing["@type"] == "Event"]
    assert (event["startDate"], event["eventStatus"]) == (
        "2027-05-14T10:00:00+03:00",
        "https://schema.org/EventScheduled",
    )
    assert [place["@type"] for place in event["location"]] == ["Place", "VirtualLocation"]
    assert "14 May 2027, 10:00–13:00" in markup(client.get("/en/news/atom.xml"))


def test_no_public_page_has_a_name_or_the_link_to_join(client):
    event = factories.event(places=5, online_url="https://meet.example.org/a")
    register(event, "ona", "Nepakartojama")
    paths = [
        "/",
        PAGE,
        FORM,
        "/naujienos/",
        "/naujienos/atom.xml",
        "/renginiai/",
        "/renginiai/kalendorius.ics",
        "/api/v1/events",
    ]
    paths.append(own_page(client, event, "jonas"))
    assert [path for path in paths if re.search("Nepakartojama|meet.example|ona@", client.get(path).text)] == []
    assert "Liko vietų: 4." in client.get(PAGE).text
    assert "meet.example" in client.get(own_page(client, event)).text


def test_a_guest_is_registered_only_by_the_button_behind_the_emailed_link():
    event = factories.event()
    guest = Client(enforce_csrf_checks=True)
    asked = guest.post(FORM, {"name": "Ona Pirk.lt", "email": "Ona@Example.org"}, follow=True)
    assert "Išsiuntėme laišką adresu ona@example.org." in asked.text
    (mail,) = mails("ona")
    assert "Pirk.lt" not in mail.text
    page = guest.get(re.search(r"/renginiai/nuoroda/\S+", mail.text)[0], follow=True)
    assert ("Ona Pirk.lt</textarea>" in markup(page), statuses(event)) == (True, {})
    typed = {
        "names": "Ona\r\n\r\n Jonas ",
        "organisation": "Kolegija",
        "csrfmiddlewaretoken": page.context["csrf_token"],
    }
    assert "Registracija patvirtinta" in markup(guest.post(page.request["PATH_INFO"], typed, follow=True))
    assert [(row.name, row.email, row.organisation) for row in event.registrations.all()] == [
        ("Ona", "ona@example.org", "Kolegija"),
        ("Jonas", "ona@example.org", "Kolegija"),
    ]


def test_a_guests_second_link_offers_the_second_name_until_it_is_registered(client):
    event = factories.event()
    register(event, "ona")
    page = own_page(client, event, name="Jonas")
    assert re.search(r"(?s)<details id=.colleague. open>.*Jonas</textarea>", markup(client.get(page)))
    assert '<details id="colleague" open>' not in markup(client.post(page, {"names": "Jonas Jonaitis"}, follow=True))
    assert list(statuses(event)) == ["Ona", "Jonas Jonaitis"]


def test_whoever_got_no_place_still_reads_so_after_the_start(client, clock):
    event = factories.event(places=1)
    register(event, "ona", "Ona", "Jonas")
    clock.set_to(at(14, 11))
    assert re.search(r"Jonas</strong><br>Laukiančiųjų sąraše", markup(client.get(own_page(client, event))))


def test_the_names_stay_where_the_log_in_has_ended_or_the_event_is_gone(client):
    page = own_page(client, factories.event())
    without_log_in = client.post(FORM, {"names": "Nepakartojama"})
    Post.objects.update(status="draft")
    answers = [without_log_in, client.post(page, {"names": "Nepakartojama"})]
    assert [(answer.status_code, "Nepakartojama" in answer.text) for answer in answers] == [(422, True), (410, True)]


def test_strangers_cannot_flood_a_mailbox_and_an_address_that_never_confirms_is_forgotten(client, clock):
    factories.event()
    answers = [client.post(FORM, {"name": "Ona", "email": "ona@example.org"}) for _time in range(6)]
    assert [answer.status_code for answer in answers] == [200] * 5 + [422]
    assert 'value="ona@example.org"' in answers[-1].text
    clock.set_to(at(11, 10, 1))
    assert (confirmations.delete_expired_confirmations(), OutgoingMail.objects.count()) == (5, 0)


def test_a_mailbox_gets_five_links_a_day_from_all_clients_together(client):
    factories.event()

    def ask(hour: int) -> int:
        typed = {"name": "Ona", "email": f"o.na+{hour}@example.org"}
        status = client.post(FORM, typed, REMOTE_ADDR=f"203.0.113.{hour}").status_code
        Limit.objects.update(ends=F("ends") - timedelta(hours=1))
        return status

    assert [ask(hour) for hour in range(25)] == [200] * 5 + [422] * 19 + [200]


def test_a_whole_office_can_register_but_one_client_cannot_write_to_everybody(client, monkeypatch):
    assert registration_views.DAILY_LINKS_PER_CLIENT >= 100
    monkeypatch.setattr(registration_views, "DAILY_LINKS_PER_CLIENT", 12)
    factories.event()
    answers = [client.post(FORM, {"name": "Ona", "email": f"a{number}@example.org"}) for number in range(13)]
    assert [answer.status_code for answer in answers] == [200] * 12 + [422]


def test_a_guest_who_has_cancelled_is_not_told_to_confirm(client):
    event = factories.event()
    (ona,) = register(event, "ona")
    page = markup(client.post(own_page(client, event), {"cancel": ona.pk}, follow=True))
    assert "Apsigalvojote?" in page
    assert "Jūs dar neužsiregistravote" not in page
    assert "Ona</textarea>" in page


def test_the_menu_leads_to_the_events_for_those_who_may_see_one(client, desk):
    factories.event(members_only=True, admits_guests=False)
    assert ['href="/renginiai/"' in visitor.get("/apie/").text for visitor in (client, desk)] == [False, True]
    factories.event("viesas")
    assert 'href="/renginiai/"' in client.get("/apie/").text


@pytest.mark.parametrize("path", ["/", "/nariai/alfa/", "/naujienos/", "/paieska/?q=mokymai"])
def test_lists_date_an_event_by_its_own_day(client, path):
    factories.event(member=factories.member("Alfa"))
    assert set(re.findall(r'<time datetime="(2027-\d\d-\d\d)', markup(client.get(path)))) == {"2027-05-14"}


@pytest.mark.parametrize("text", ["Tekstas", "**Trys valandos** ceche. Ateikite."])
def test_a_posts_page_shows_its_summary_once(client, text):
    factories.event(summary_lt="Trys valandos ceche.", body_lt=text)
    assert client.get(PAGE).text.partition("<article>")[2].count("Trys valandos") == 1


def test_a_members_person_who_is_logged_in_registers_on_the_page_and_no_other_site_does():
    event = factories.event(admits_guests=False)
    ona = factories.person("ona@example.org", first_name="Ona", last_name="O")
    Representative.objects.create(member=factories.member("Alfa"), user=ona, role="editor")
    client = Client(enforce_csrf_checks=True)
    client.force_login(ona)
    page = client.get(PAGE)
    assert ("Ona O</textarea>" in markup(page), "organisation" in page.context["form"].fields) == (True, False)
    assert client.post(FORM, {"names": "Ona O"}).status_code == 403
    assert client.post(FORM, {"names": "Ona O", "csrfmiddlewaretoken": page.context["csrf_token"]}).url == PAGE
    assert event.registrations.get().member.name == "Alfa"


def test_a_link_cancels_its_own_registrations_alone(client):
    event = factories.event()
    (ona,), (jonas,) = register(event, "ona"), register(event, "jonas")
    for key in (jonas.pk, "x", ona.pk):
        assert client.post(own_page(client, event), {"cancel": key}).status_code == 302
    assert statuses(event) == {"Ona": "cancelled", "Jonas": "coming"}


@pytest.mark.parametrize("typed", ["Ona 861234567", "ona@example.org", "–"])
def test_no_form_takes_a_phone_or_an_address_for_a_name(typed):
    event = factories.event()
    [row] = register(event, "ona")
    data = {"name": typed, "names": typed, "email": "ona@example.org"}
    for form in (
        registration_views.AskForLinkForm(data),
        registration_views.RegistrationForm(event, [], data),
        AddAttendee(data, record=event),
        CorrectionForm(data, instance=row),
    ):
        assert f"„{typed}“ nėra vardas" in form.errors.as_text()


@pytest.mark.parametrize(
    ("names", "moment", "why"),
    [
        ("Ona Onaitė, direktorė", at(5, 9), "be kablelių"),
        ("O" * 101, at(5, 9), "be kablelių"),
        ("Ona Onaitė\n+370 612 34567\nVienvietis\nVegetarė\nMoka Alfa", at(5, 9), "„+370 612 34567“ nėra vardas"),
        ("\n".join("ABCDEFGHIJK"), at(5, 9), "ne daugiau kaip 10"),
        ("Ona Onaitė", at(14, 10), "Registracija baigėsi"),
    ],
)
def test_a_refusal_says_why_and_keeps_what_was_typed(client, clock, names, moment, why):
    event = factories.event()
    clock.set_to(moment - timedelta(minutes=1))
    page = own_page(client, event)
    clock.set_to(moment)
    answer = client.post(page, {"names": names})
    assert (answer.status_code, why in answer.text, names in answer.text, statuses(event)) == (422, True, True, {})
