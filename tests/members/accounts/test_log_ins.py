"""Tests of log-in rate limits, known devices and the log-in history."""

import re

import pytest
from allauth.account.models import EmailAddress
from allauth.mfa.totp.internal.auth import TOTP
from django.conf import settings
from django.contrib.auth import hashers
from django.test import Client

from cluster_portal.mail.models import OutgoingMail
from members.accounts.log_ins import describe_user_agent
from members.models import LogIn
from tests.support import factories

pytestmark = pytest.mark.django_db


def log_in(
    address: str, password: str = factories.PASSWORD, ip: str = "192.0.2.1", client: Client | None = None
) -> bool:
    """Try to log in and return whether it succeeded. Without `client`, a new client is used."""
    answer = (client or Client()).post("/paskyra/login/", {"login": address, "password": password}, REMOTE_ADDR=ip)
    return answer.status_code == 302


def ask_for_code(address: str, ip: str, client: Client | None = None) -> bool:
    OutgoingMail.objects.all().delete()
    (client or Client()).post("/paskyra/login/code/", {"email": address}, REMOTE_ADDR=ip)
    return OutgoingMail.objects.exists()


def test_wrong_passwords_of_strangers_shut_nobody_out_and_are_slowed_down(applicant, monkeypatch):
    monkeypatch.setattr("members.accounts.attempts.ATTEMPTS_PER_ACCOUNT", 6)
    for number in range(1, 6):  # Five strangers guess once each, from different IP addresses.
        assert not log_in(applicant.email, "spejimas", f"203.0.113.{number}")
    assert log_in(applicant.email)
    for number in range(1, 9):
        log_in(applicant.email, "spejimas", f"203.0.113.{number}")
    # Each IP address has one attempt left. A second fails even with the right password, but the owner's first attempt
    # succeeds.
    assert not log_in(applicant.email, "spejimas", "198.51.100.1")
    assert not log_in(applicant.email, ip="198.51.100.1")
    assert log_in(applicant.email)


def test_one_client_has_five_tries_at_an_account(applicant):
    assert [log_in(applicant.email, "spejimas") for _ in range(5)] == [False] * 5
    assert not log_in(applicant.email)
    assert log_in(factories.person("kita@example.org").email)


def test_codes_that_strangers_ask_for_keep_none_from_the_owner(applicant):
    for number in range(1, 31):
        ask_for_code(applicant.email, f"203.0.113.{number}")
    assert ask_for_code(applicant.email, "198.51.100.1")
    assert not ask_for_code(applicant.email, "198.51.100.1")


def test_a_device_that_was_in_before_is_let_in_whatever_its_neighbours_do(applicant, monkeypatch):
    monkeypatch.setattr("members.accounts.attempts.CLIENT_ATTEMPTS_PER_MINUTE", 8)
    at_home = Client()
    assert log_in(applicant.email, client=at_home)
    at_home.post("/paskyra/logout/")
    cookie = at_home.cookies[settings.DEVICE_COOKIE_NAME]
    assert (cookie["max-age"], cookie["httponly"], cookie["samesite"]) == (180 * 86400, True, "Lax")
    assert applicant.email not in cookie.value
    for _ in range(8):
        log_in(applicant.email, "spejimas")
    assert not log_in(applicant.email)
    assert log_in(applicant.email, client=at_home)
    at_home.post("/paskyra/logout/")

    other = factories.person("kita@example.org")  # The device cookie does not apply to this account.
    for _ in range(5):
        log_in(other.email, "spejimas")
    assert not log_in(other.email, client=at_home)

    applicant.set_password("trys-arkliai")  # A new password invalidates the device cookie.
    applicant.save()
    assert not log_in(applicant.email, "trys-arkliai", client=at_home)


def test_a_made_up_device_is_none(applicant):
    liar = Client()
    liar.cookies[settings.DEVICE_COOKIE_NAME] = f"{applicant.pk}:{applicant.email}"
    for _ in range(5):
        log_in(applicant.email, "spejimas")
    assert not log_in(applicant.email, client=liar)


def test_who_tries_many_accounts_is_stopped_at_a_hundred():
    people = [factories.person() for _ in range(2)]
    client = {"client": "192.0.2.1", "means": "password", "refusal": "wrong", "typed": "x"}
    LogIn.objects.bulk_create([LogIn(**client) for _ in range(99)])
    assert log_in(people[0].email)
    LogIn.objects.create(**client)
    assert not log_in(people[1].email)
    assert log_in(people[1].email, ip="192.0.2.2")


def test_a_new_password_by_email_ends_the_waiting(applicant):
    browser = Client(REMOTE_ADDR="192.0.2.1")
    for _ in range(6):
        log_in(applicant.email, "spejimas", client=browser)
    browser.post("/paskyra/password/reset/", {"email": applicant.email})
    path = re.findall(r"https?://[^/\s]+(/\S*/key/\S+)", OutgoingMail.objects.get().text)[0]
    form = browser.get(path, follow=True).redirect_chain[-1][0]
    browser.post(form, {"password1": "trys-arkliai"})
    assert log_in(applicant.email, "trys-arkliai", client=browser)


def lines() -> list[tuple]:
    return list(LogIn.objects.order_by("pk").values_list("user__email", "means", "second_factor", "refusal"))


def test_every_log_in_is_recorded_with_its_means_or_why_it_was_refused(applicant, monkeypatch):
    firefox = Client(
        headers={"User-Agent": "Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:145.0) Gecko/20100101 Firefox/145.0"}
    )
    log_in(applicant.email, client=firefox)
    first = LogIn.objects.get()
    assert (first.client, first.browser, first.typed) == ("192.0.2.1", "Firefox, Windows", "")
    log_in(applicant.email, "spejimas")
    log_in("nera@example.org", "spejimas")
    assert "nera" not in LogIn.objects.get(user=None).typed
    closed = factories.person("uzdaryta@example.org", is_active=False)
    log_in(closed.email)
    new = factories.person("nauja@example.org")
    EmailAddress.objects.filter(user=new).update(verified=False)
    log_in(new.email)
    assert lines() == [
        (applicant.email, "password", "", ""),
        (applicant.email, "password", "", "wrong"),
        (None, "password", "", "wrong"),
        (closed.email, "password", "", "closed"),
        (new.email, "password", "", "unconfirmed"),
    ]


def test_codes_and_second_factors_are_recorded(applicant, monkeypatch):
    browser = Client()
    browser.post("/paskyra/login/code/", {"email": applicant.email})
    browser.post("/paskyra/login/code/confirm/", {"code": "BLOGAS"})
    code = re.findall(r"^[A-Z0-9]{3,}-?[A-Z0-9]+$", OutgoingMail.objects.get().text, re.M)[0]
    browser.post("/paskyra/login/code/confirm/", {"code": code})
    TOTP.activate(applicant, "A" * 32)
    monkeypatch.setattr(TOTP, "validate_code", lambda self, code: code == "123456")
    browser = Client()
    log_in(applicant.email, client=browser)
    for code in ("000000", "123456"):
        browser.post("/paskyra/2fa/authenticate/", {"code": code})
    assert lines() == [
        (applicant.email, "code", "", "wrong"),
        (applicant.email, "code", "", ""),
        (applicant.email, "password", "totp", "wrong"),
        (applicant.email, "password", "totp", ""),
    ]


def test_too_many_tries_are_one_line_an_hour(applicant):
    for _ in range(12):
        log_in(applicant.email, "spejimas")
    assert [refusal for *_others, refusal in lines()] == ["wrong"] * 5 + ["too_many"]


@pytest.mark.parametrize(
    ("path", "data"),
    [
        ("/paskyra/login/", {"password": "spejimas"}),
        ("/paskyra/password/reset/", {}),
        ("/paskyra/login/code/", {}),
    ],
)
def test_the_time_of_an_answer_does_not_tell_who_has_an_account(path, data, monkeypatch):
    """Password hashing dominates the response time, so the number of hashes must not depend on the account."""
    factories.person("yra@example.org")
    factories.person("uzdaryta@example.org", is_active=False)
    codes = factories.person("kodais@example.org")
    codes.set_unusable_password()
    codes.save()
    hasher = type(hashers.get_hasher())
    encode = hasher.encode
    hashed = []

    def counted(self, *values):
        hashed.append(self)
        return encode(self, *values)

    monkeypatch.setattr(hasher, "encode", counted)
    counts = set()
    for address in ("nera@example.org", "yra@example.org", "uzdaryta@example.org", "kodais@example.org"):
        hashed.clear()
        Client().post(path, {**data, "email": address, "login": address})
        counts.add(len(hashed))
    assert len(counts) == 1


@pytest.mark.parametrize(
    ("user_agent", "words"),
    [
        (
            (
                "Mozilla/5.0 (iPhone; CPU iPhone OS 18_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko)"
                " Version/18.6 Mobile/15E148 Safari/604.1"
            ),
            "Safari, iPhone",
        ),
        (
            (
                "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/142.0.0.0"
                " Safari/537.36 Edg/142.0.0.0"
            ),
            "Edge, Windows",
        ),
        (
            (
                "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/142.0.0.0 Mobile"
                " Safari/537.36"
            ),
            "Chrome, Android",
        ),
        ("curl/8.5.0", ""),
    ],
)
def test_browsers_are_named_as_people_call_them(user_agent, words):
    assert describe_user_agent(user_agent) == words
