"""Tests of `manage.py create_coordinator` and its one-time link, which opens the desk without an email."""

import re
from datetime import date, timedelta

import pytest
from allauth.account.models import EmailAddress
from allauth.mfa.models import Authenticator
from allauth.mfa.totp.internal.auth import (
    TOTP,
    format_hotp_value,
    generate_totp_secret,
    hotp_value,
    yield_hotp_counters_from_time,
)
from django.core.cache import cache
from django.core.management import CommandError
from django.test import Client
from django.urls import reverse

from cluster_portal.desk.permissions import DeskArea
from members.models import LogIn, User
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.accounts import ONA, create_coordinator
from tests.support.processes import after

pytestmark = pytest.mark.django_db


def rights(address: str) -> tuple[bool, bool, list[str]]:
    return User.objects.values_list("is_staff", "is_superuser", "desk_areas").get(email=address)


def test_the_first_one_may_do_all_and_others_work_at_the_desk(applicant):
    everything = list(DeskArea.values)
    said, _link = create_coordinator("  Ona@Example.org ")
    assert "ona@example.org is an administrator" in said
    assert "works at the coordinator’s desk" in create_coordinator("jonas@example.org")[0]
    create_coordinator(applicant.email)
    news = factories.person(is_staff=True, desk_areas=["news"])
    create_coordinator(news.email)
    create_coordinator("ieva@example.org", administrator=True)
    assert [rights(one) for one in (ONA, "jonas@example.org", applicant.email, news.email, "ieva@example.org")] == [
        (True, True, everything),
        (True, False, everything),
        (True, False, everything),
        (True, False, ["news"]),  # The existing desk areas are unchanged.
        (True, True, everything),
    ]


@pytest.mark.parametrize(
    ("successor", "gets_access"),
    [({}, False), ({"is_active": False}, True), ({"desk_until": date(2020, 1, 1)}, True)],
)
def test_the_installers_call_gives_access_only_in_a_portal_without_active_staff(successor, gets_access):
    factories.person(ONA)
    factories.person("jonas@example.org", is_staff=True, desk_areas=["news"], **successor)
    said, last_line = create_coordinator(if_no_staff=True)
    assert rights(ONA)[:2] == (gets_access, gets_access)
    assert last_line.startswith("/paskyra/nuoroda/") == gets_access
    assert ("jonas@example.org" in said and "portal create-coordinator" in last_line) != gets_access


def test_the_link_logs_in_once_by_its_button_alone(client):
    _said, link = create_coordinator()
    assert EmailAddress.objects.get().verified
    for _program in range(2):
        client.head(link, follow=True)
        page = client.get(link, follow=True)
    assert (page.status_code, ONA in page.content.decode(), LogIn.objects.count()) == (200, True, 0)
    assert client.post(link).url == "/admin/"
    assert LogIn.objects.values_list("user__email", "means", "refusal").get() == (ONA, "link", "")
    assert client.get("/admin/").status_code == 200

    again = Client().get(link, follow=True)
    assert (again.status_code, "portal create-coordinator" in again.content.decode()) == (404, True)
    assert Client().post(link).status_code == 404


@pytest.mark.django_db(transaction=True)
def test_of_two_who_press_the_button_at_once_one_is_let_in():
    _said, link = create_coordinator()
    assert after(lambda: Client().post(link), lambda: Client().post(link)).status_code == 404
    assert LogIn.objects.get().means == "link"


def change_password(person: User) -> None:
    person.set_password("upė teka pro pilį")
    person.save()


@pytest.mark.parametrize(
    "change",
    [
        lambda person: create_coordinator(),
        lambda person: cache.clear(),  # This simulates expiry after a day.
        change_password,
        lambda person: User.objects.update(email="kita@example.org"),
        lambda person: User.objects.update(is_staff=False),
        lambda person: User.objects.update(is_active=False),
        lambda person: Client().post("/paskyra/login/", {"login": ONA, "password": factories.PASSWORD}),
    ],
)
def test_a_newer_link_a_day_or_another_state_of_the_account_ends_it(change, client):
    factories.person(ONA, is_staff=True)
    _said, link = create_coordinator()
    change(User.objects.get())
    assert client.post(link).status_code == 404
    assert not LogIn.objects.filter(means="link").exists()


def test_the_link_holds_for_a_day(monkeypatch):
    kept = []
    monkeypatch.setattr(cache, "set", lambda name, value, seconds: kept.append(timedelta(seconds=seconds)))
    create_coordinator()
    assert kept == [timedelta(days=1)]


def test_no_link_stands_for_the_second_factor(client):
    person = factories.person(ONA, is_staff=True)
    TOTP.activate(person, generate_totp_secret())
    _said, link = create_coordinator()
    assert client.post(link).url == reverse("mfa_authenticate")
    assert client.get("/admin/").status_code == 302
    assert client.get(link, follow=True).status_code == 200  # The link still works, in case the code was mistyped.


@pytest.mark.django_db(transaction=True)  # allauth sends its notification on commit.
def test_whoever_comes_by_the_link_sets_the_second_factor_up_without_an_email(client, settings):
    """This must work however long the cluster's set-up took.

    Other users would have to reauthenticate with an emailed code, but email may not work yet.
    """
    settings.DEMO = False
    client.post(create_coordinator()[1])
    factories.leave_open(client)
    assert client.get("/admin/").url == reverse("mfa_index")
    assert client.get(reverse("account_set_password")).status_code == 200
    form = client.get(reverse("mfa_activate_totp")).context["form"]
    code = format_hotp_value(hotp_value(form.secret, next(iter(yield_hotp_counters_from_time()))))
    client.post(reverse("mfa_activate_totp"), {"code": code})
    assert Authenticator.objects.filter(user__email=ONA, type="totp").exists()
    assert client.get("/admin/").status_code == 200
    factories.leave_open(client)
    assert client.get(reverse("account_set_password")).url.startswith(reverse("mfa_reauthenticate"))


def test_whoever_was_logged_in_before_is_told_and_logged_out_first(client, applicant):
    client.force_login(applicant)
    link = create_coordinator()[1]
    assert f"<strong>{applicant.email}</strong>; nuo šios" in markup(client.get(link, follow=True))
    client.post(link)
    assert client.get("/").wsgi_request.user.email == ONA


def test_whoever_opens_the_used_link_again_is_led_to_the_desk(client):
    link = create_coordinator()[1]
    client.post(link)
    again = markup(client.get(link, follow=True))
    assert ('href="/admin/">Atverti' in again, "portal create-coordinator" in again) == (True, False)


def test_what_cannot_be_is_refused_in_a_sentence():
    factories.person("sena@example.org", is_active=False)
    for address, words in (("ona", "“ona” is no email address"), ("sena@example.org", "is closed")):
        with pytest.raises(CommandError, match=words):
            create_coordinator(address)
    assert re.findall("@", " ".join(User.objects.values_list("email", flat=True))) == ["@"]
