"""Tests of the organisations that an event's page shows to members, and of the forms that say so."""

import re

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext

from members.models import Member, Representative
from news.events import registering
from news.events.organisations import render_attending_members
from news.respondents import Respondent
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.news.moments import at
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
PAGE = "/naujienos/mokymai/"
FORM = "/renginiai/mokymai/registracija/"


def representative(name: str):
    """Create the member `name`, and return its representative `name`@example.org."""
    user = factories.person(f"{name}@example.org")
    Representative.objects.create(member=factories.member(name.title()), user=user, role="owner")
    return user


def names_shown(event, reader) -> list[str]:
    return re.findall(r">([^<]+)</a>", render_attending_members(event, reader))


def by_link(event, who: str) -> str:
    token = Respondent(f"{who}@example.org").token(event)
    return markup(Client().get(f"/renginiai/nuoroda/{token}/", follow=True))


def test_only_active_members_whose_people_have_a_place_are_listed_once_each():
    event = factories.event(places=8)
    reader = representative("reader")
    for name in ("beta", "alfa", "suspended", "former", "removed", "cancelled", "waiting"):
        representative(name)
    (cancelled,) = register(event, "cancelled")
    registering.cancel(event, cancelled.pk)
    register(event, "beta", "Ona", "Jonas")
    factories.member("Gama", contact_email="contact@example.org")
    for name in ("alfa", "contact", "suspended", "former", "removed"):
        register(event, name)
    registering.register(event, Respondent("guest@example.org"), ["Ieva"], "lt", "Ieva Ievaitė")
    register(event, "waiting")
    for status in ("suspended", "former"):
        Member.objects.filter(name=status.title()).update(status=status)
    Representative.objects.filter(user__email="removed@example.org").delete()
    assert names_shown(event, reader) == ["Alfa", "Beta", "Gama"]


def test_only_the_person_who_proposed_the_event_sees_how_many_have_a_place():
    author = representative("alfa")
    event = factories.event(places=2, member=Member.objects.get(name="Alfa"), is_from_member=True, author=author)
    other = representative("beta")
    register(event, "beta", "Pirmoji", "Antroji")
    register(event, "alfa")
    page = markup(browser_of(author).get(PAGE))
    assert ("Užsiregistravusių dalyvių: <strong>2</strong>" in page, "Pirmoji" in page) == (True, False)
    assert "Užsiregistravusių dalyvių" not in markup(browser_of(other).get(PAGE)) + by_link(event, "alfa")


def test_nobody_is_listed_once_the_event_is_over_or_cancelled(clock):
    event = factories.event()
    reader = representative("alfa")
    register(event, "alfa")
    clock.set_to(at(14, 11))
    assert names_shown(event, reader) == ["Alfa"]
    clock.set_to(at(14, 14))
    assert names_shown(event, reader) == []
    clock.set_to(at(5, 10))
    event.cancelled_at = at(5, 9)
    assert names_shown(event, reader) == []


def test_only_logged_in_members_and_staff_see_the_organisations_and_nobody_the_names(client, desk):
    event = factories.event()
    representative("nepakartojama")
    register(event, "nepakartojama", "Ona Onaitė")
    guest = factories.person("guest@example.org")
    register(event, "guest")
    for reader in (browser_of(representative("beta")), desk):
        page = reader.get(PAGE).text
        assert ("Nepakartojama" in page, "Onaitė" in page) == (True, False)
    for page in (client.get(PAGE).text, browser_of(guest).get(PAGE).text, by_link(event, "beta")):
        assert "Nepakartojama" not in page


def test_more_organisations_need_no_more_queries():
    def count_queries() -> int:
        with CaptureQueriesContext(connection) as queries:
            reader.get(PAGE)
        return len(queries)

    event = factories.event()
    reader = browser_of(representative("reader"))
    for name in ("alfa", "beta", "gama"):
        representative(name)
    register(event, "alfa")
    reader.get(PAGE)
    for_one = count_queries()
    register(event, "beta")
    register(event, "gama")
    assert count_queries() == for_one


def test_every_form_says_who_sees_the_registration(client):
    event = factories.event()
    member = browser_of(representative("alfa"))
    for page in (markup(member.get(PAGE)), markup(member.get(FORM)), by_link(event, "alfa")):
        assert "Kiti nariai matys, kad Jūsų organizacija dalyvaus" in page
    guest = browser_of(factories.person())
    for page in (markup(client.get(PAGE)), markup(guest.get(PAGE)), by_link(event, "guest")):
        assert "Nariai mato, kurios klasterio organizacijos dalyvaus." in page
