"""Tests of the demo's page “Try it as”."""

import pytest
from allauth.mfa.models import Authenticator
from django.contrib.auth import get_user
from django.test import Client

from members.accounts.demo_roles import PASSWORD
from members.models import LogIn, User
from members.people.voters import create_voter
from tests.support import factories

pytestmark = pytest.mark.django_db


def account(name: str, **fields) -> User:
    """Return an account that has the published password."""
    user = factories.person(f"{name}@example.org", **{"is_demo": True, **fields})
    user.set_password(PASSWORD)
    user.save()
    return user


def test_one_press_changes_the_account_and_gives_it_the_language_of_the_page(client):
    applicant = account("applicant")
    factories.member("Admitted earlier").representatives.create(user=applicant, role="owner")
    coordinator = account("coordinator", is_staff=True, desk_areas=["applications"])
    assert client.post("/en/demo/", {"login": coordinator.email}).url == "/admin/"
    assert client.get("/admin/")["Content-Language"] == "en"
    assert client.post("/en/demo/", {"login": applicant.email}).url == "/en/applications/"
    assert (get_user(client), get_user(client).language) == (applicant, "en")
    client.post("/demo/", {"login": applicant.email})
    assert get_user(client).language == "lt"
    assert LogIn.objects.filter(means=LogIn.Means.PASSWORD, refusal="").count() == 3


def test_the_page_is_never_stored_and_offers_only_the_demos_voters(client):
    create_voter(factories.member("Alfa", is_founder=True), account("alfa"))
    create_voter(factories.member("Beta", is_founder=True), account("beta", is_demo=False))
    page = client.get("/demo/")
    assert "no-store" in page["Cache-Control"]
    assert ("alfa@example.org" in page.text, "beta@example.org" in page.text) == (True, False)


def test_a_changed_password_is_refused_and_the_visitor_stays_who_they_were(client):
    applicant = account("applicant")
    member = account("member")
    member.set_password("a password of my own")
    member.save()
    client.force_login(applicant)
    page = client.post("/en/demo/", {"login": member.email})
    assert "error-summary" in page.text
    assert get_user(client) == applicant
    assert (LogIn.objects.get(user=member).refusal, User.objects.get(pk=member.pk).language) == ("wrong", "lt")


def test_a_second_factor_is_still_asked_for(client):
    coordinator = account("coordinator", is_staff=True)
    Authenticator.objects.create(user=coordinator, type="totp", data={})
    assert "/2fa/authenticate/" in client.post("/demo/", {"login": coordinator.email}).url
    assert get_user(client).is_anonymous


@pytest.mark.parametrize("fields", [{"is_demo": False}, {"is_active": False}])
def test_a_real_or_closed_account_cannot_be_chosen(client, fields):
    assert client.post("/demo/", {"login": account("ona", **fields).email}).status_code == 404


def test_another_site_cannot_press_the_button():
    visitor = Client(enforce_csrf_checks=True)
    assert visitor.post("/demo/", {"login": account("applicant").email}).status_code == 403


def test_only_a_demo_has_the_page_and_links_to_it(client, settings, coordinator):
    applicant = account("applicant")
    client.force_login(coordinator)
    for path in ("/", "/admin/"):
        assert 'href="/demo/"' in client.get(path).text
    settings.DEMO = False
    for path in ("/", "/admin/"):
        assert 'href="/demo/"' not in client.get(path).text
    assert client.get("/demo/").status_code == 404
    assert client.post("/demo/", {"login": applicant.email}).status_code == 404
