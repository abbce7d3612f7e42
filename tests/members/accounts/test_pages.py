"""Tests that account pages show each error once, at the top, and offer no controls that do nothing."""

import re

import pytest
from allauth.account.models import EmailAddress
from django.urls import reverse

from tests.support import factories
from tests.support.markup import markup


def title(page: str) -> str:
    return re.findall(r"<title>(.*?)</title>", page, re.DOTALL)[0].strip()


@pytest.fixture
def at_home(client, applicant):
    client.post(reverse("account_login"), {"login": applicant.email, "password": factories.PASSWORD})
    return client


@pytest.mark.parametrize(
    ("name", "typed"),
    [
        ("account_login", {"login": "nobody@example.org", "password": "wrong"}),
        ("account_login", {}),
        ("account_reset_password", {}),
    ],
)
def test_what_is_wrong_stands_in_the_title_and_in_the_summary(client, db, name, typed):
    before = client.get(reverse(name)).content.decode()
    assert (title(before)[:7], before.count("error-summary")) != ("Klaida:", 1)
    page = client.post(reverse(name), typed).content.decode()
    assert title(page).startswith("Klaida: ")
    assert page.count('class="error-summary"') == 1
    assert "alert-danger" not in page


def test_a_new_password_is_typed_once(at_home, applicant):
    form = reverse("account_change_password")
    assert at_home.get(form).content.decode().count('autocomplete="new-password"') == 1
    at_home.post(form, {"oldpassword": factories.PASSWORD, "password1": "kitas-slenis-77"})
    applicant.refresh_from_db()
    assert applicant.check_password("kitas-slenis-77")


def test_a_single_address_has_no_buttons_and_no_marks(at_home, applicant):
    address = reverse("account_email")

    def marks() -> list[str]:
        addresses = markup(at_home.get(address)).partition('<ul class="addresses">')[2].partition("</ul>")[0]
        return re.findall(r"<button|badge", addresses)

    assert marks() == []
    EmailAddress.objects.create(user=applicant, email="kitas@example.org", verified=True)
    assert marks() == ["badge", "badge", "badge", "<button", "<button"]


def test_ones_details_lead_to_every_way_of_logging_in(at_home):
    page = at_home.get(reverse("my-details")).content.decode()
    for name in ("account_email", "account_change_password", "mfa_add_webauthn", "mfa_index", "log-ins", "my-data"):
        assert f'href="{reverse(name)}"' in page.partition("ways-in")[2]


def test_the_link_for_a_forgotten_password_comes_after_the_password(client, db):
    page = client.get("/en/account/login/").text
    assert page.index('name="password"') < page.index("/en/account/password/reset/")
