"""Tests of logging in with an emailed code.

An unknown email address gets a new account. Nobody else can tell whether the account already existed.
"""

import re
import threading
from unittest.mock import patch

import pytest
from allauth.account.internal.stagekit import clear_login
from allauth.account.models import EmailAddress
from allauth.core.exceptions import ImmediateHttpResponse
from allauth.mfa.recovery_codes.internal.auth import RecoveryCodes
from allauth.mfa.totp.internal.auth import TOTP, generate_totp_secret
from django.contrib.sessions.models import Session
from django.db import connection
from django.test import Client
from django.urls import reverse
from django.utils.translation import override

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.models import LogIn, User
from tests.support import factories, longest_values
from tests.support.markup import markup
from tests.support.members.accounts import ASK, ENTER, NEW, by_code, code_for, is_logged_in

pytestmark = pytest.mark.django_db


def test_an_address_without_an_account_gets_one_once_the_code_has_come_back(client):
    assert client.post(ASK, {"email": "Nauja@Example.org"}).url == ENTER
    assert User.objects.count() == 0  # No account is created before the code is entered.
    assert client.post(ENTER, {"code": code_for(NEW)}).url == reverse("applications:list")
    user = User.objects.get()
    assert (user.email, user.language, user.has_usable_password()) == (NEW, "lt", False)
    assert EmailAddress.objects.filter(user=user, email=NEW, verified=True, primary=True).count() == 1
    assert LogIn.objects.get().means == "code"


def test_an_address_with_an_account_logs_in(client, applicant):
    assert by_code(applicant.email, client).get(reverse("my-details")).wsgi_request.user == applicant
    assert User.objects.count() == 1


def test_the_log_in_page_sends_a_code_when_asked_and_on_enter_unless_a_password_was_typed(client, applicant):
    page = markup(client.get(reverse("account_login")))
    assert require_not_none(re.search(r'<button[^>]* formaction="([^"]*)"', page))[1] == ASK
    assert Client().post(ASK, {"login": NEW, "password": ""}).url == ENTER
    assert code_for(NEW)
    assert '<button type="submit" name="code"' in page
    assert Client().post(ASK, {"login": applicant.email, "password": "filled in", "code": ""}).url == ENTER
    client.post(ASK, {"login": applicant.email, "password": factories.PASSWORD})
    assert is_logged_in(client)


@pytest.mark.parametrize("first", ["/nariams/", "/balsavimai/", ""])
def test_a_link_that_is_opened_while_a_code_is_awaited_is_where_the_code_leads(client, first):
    client.post(ASK, {"email": NEW, "next": first})
    page = client.get("/nariams/", follow=True)
    code_page, _status = page.redirect_chain[-1]
    assert client.post(code_page, {"code": code_for(NEW)}).url == "/nariams/"


@pytest.mark.parametrize(
    ("link", "goal"), [("/nariams/", "/nariams/"), ("", "/balsavimai/"), ("https://example.com/", "/balsavimai/")]
)
def test_a_link_that_is_opened_while_a_second_factor_is_awaited_is_where_it_leads(client, applicant, link, goal):
    TOTP.activate(applicant, generate_totp_secret())
    [code, *_others] = RecoveryCodes.activate(applicant).get_unused_codes()
    by_code(applicant.email, client, after="/balsavimai/")
    factor_page = client.get(reverse("account_login", query={"next": link})).url
    assert client.post(factor_page, {"code": code}).url == goal


def test_a_refused_password_leaves_one_press_to_a_code(client):
    by_code(NEW)
    refused = client.post(reverse("account_login"), {"login": NEW, "password": "bandau", "next": "/balsavimai/"})
    form = require_not_none(re.search(rf'<form[^>]* action="{ASK}">.*?</form>', markup(refused), re.S))[0]
    asked = client.post(ASK, dict(re.findall(r'name="(email|next)" value="([^"]*)"', form)))
    assert client.post(asked.url, {"code": code_for(NEW), "next": "/balsavimai/"}).url == "/balsavimai/"
    assert asked.url == f"{ENTER}?next=%2Fbalsavimai%2F"


def test_who_comes_on_an_english_page_is_written_to_in_english(client):
    client.post("/en/account/login/code/", {"email": NEW})
    assert OutgoingMail.objects.get().subject == "Your log-in code"
    client.post("/en/account/login/code/confirm/", {"code": code_for(NEW)})
    assert User.objects.get().language == "en"


@pytest.mark.parametrize("language", ["lt", "en"])
def test_who_begins_an_application_is_asked_for_the_address_alone_and_comes_back_to_it(client, language):
    with override(language):
        apply = reverse("applications:new")
        page = reverse("account_request_login_code")
    asked = client.get(apply, follow=True)
    assert asked.redirect_chain == [(f"{page}?next={apply}", 302)]
    assert list(asked.context["form"].fields) == ["email"]
    entered = client.post(page, {"email": NEW, "next": apply})
    assert client.post(entered.url, {"code": code_for(NEW), "next": apply}).url == apply


def test_the_former_address_of_signing_up_leads_to_the_one_page(client):
    assert client.get("/paskyra/signup/?next=/prasymai/naujas/").url == f"{ASK}?next=/prasymai/naujas/"


def test_a_mistyped_address_is_corrected_where_it_was_entered(client):
    client.post(ASK, {"email": "nauja@exmaple.org"})
    page = client.get(ENTER).content.decode()
    assert f'href="{ASK}"' in page
    assert client.get(ASK).context["form"]["email"].value() == "nauja@exmaple.org"
    client.post(ASK, {"email": NEW})
    assert client.post(ENTER, {"code": code_for(NEW)}).status_code == 302
    assert is_logged_in(client)


def test_a_code_typed_wrong_five_times_is_void_and_the_address_stays(client):
    client.post(ASK, {"email": NEW})
    code = code_for(NEW)
    answers = [client.post(ENTER, {"code": "BLOGAS"}) for _ in range(5)]
    assert [answer.status_code for answer in answers] == [200, 200, 200, 200, 302]
    page = client.get(answers[-1].url)
    assert page.context["form"]["email"].value() == NEW
    client.post(ENTER, {"code": code})
    assert not is_logged_in(client)


def test_a_code_that_is_too_old_says_so_and_the_address_stays(client, settings):
    client.post(ASK, {"email": NEW})
    settings.ACCOUNT_LOGIN_BY_CODE_TIMEOUT = -1
    page = client.post(ENTER, {"code": code_for(NEW)}, follow=True)
    assert "Kodas nebegalioja" in page.content.decode()
    assert page.context["form"]["email"].value() == NEW


@pytest.mark.parametrize(("minutes", "action"), [(11, ""), (16, ""), (16, "resend")])
def test_a_late_code_is_explained_and_leads_on_to_the_same_page(client, clock, minutes, action):
    wanted = reverse("applications:new")
    client.post(ASK, {"email": NEW, "next": wanted})
    clock.move(minutes=minutes)
    page = client.post(ENTER, {"code": code_for(NEW), "next": wanted, "action": action}, follow=True)
    assert "Kodas nebegalioja" in page.text
    assert page.context["form"]["email"].value() == NEW
    assert page.context["redirect_field_value"] == wanted


def test_another_code_takes_the_place_of_the_first(client):
    client.post(ASK, {"email": NEW})
    first = code_for(NEW)
    assert "Išsiuntėme naują kodą" in client.post(ENTER, {"action": "resend"}, follow=True).text
    assert client.post(ENTER, {"code": first}).status_code == 200
    assert client.post(ENTER, {"code": code_for(NEW)}).status_code == 302
    assert OutgoingMail.objects.count() == 2


@pytest.mark.parametrize(("asked_again", "entered", "gets_in"), [(590, 15, True), (700, 590, True), (590, 610, False)])
def test_another_code_has_its_own_ten_minutes(client, clock, asked_again, entered, gets_in):
    client.post(ASK, {"email": NEW})
    clock.move(seconds=asked_again)
    client.post(ENTER, {"action": "resend"})
    clock.move(seconds=entered)
    client.post(ENTER, {"code": code_for(NEW)})
    assert is_logged_in(client) is gets_in


def test_wrong_codes_are_counted_for_as_long_as_the_log_in_lasts(client, clock):
    client.post(ASK, {"email": NEW})
    for _ in range(4):
        client.post(ENTER, {"code": "000000"})
    clock.move(minutes=11)
    client.post(ENTER, {"action": "resend"})
    code = code_for(NEW)
    client.post(ENTER, {"code": "000000"})
    client.post(ENTER, {"code": code})
    assert not is_logged_in(client)


def test_an_old_code_does_not_get_in_as_a_request_for_another(client, clock, settings):
    settings.ACCOUNT_LOGIN_BY_CODE_SUPPORTS_RESEND = False
    client.post(ASK, {"email": NEW})
    clock.move(minutes=11)
    client.post(ENTER, {"action": "resend", "code": code_for(NEW)})
    assert not is_logged_in(client)


def test_a_closed_account_gets_neither_in_nor_an_email(client):
    closed = factories.person(is_active=False)
    log_in = {"login": closed.email, "password": factories.PASSWORD}
    assert client.post("/paskyra/login/", log_in).url == "/paskyra/inactive/"
    assert client.post(ASK, {"email": closed.email}).url == ENTER
    assert OutgoingMail.objects.count() == 0


@pytest.mark.django_db(transaction=True)
def test_a_code_that_is_sent_twice_at_once_makes_one_account():
    first = Client()
    second = Client()
    first.post(ASK, {"email": NEW})
    code = code_for(NEW)
    second.cookies = first.cookies
    together = threading.Barrier(2)
    answers = []

    def enter(client):
        try:
            together.wait(60)
            answers.append(client.post(ENTER, {"code": code}).status_code)
        finally:
            connection.close()

    threads = [threading.Thread(target=enter, args=[client]) for client in (first, second)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert answers == [302, 302]
    assert (User.objects.count(), EmailAddress.objects.count()) == (1, 1)


def test_the_second_half_of_a_double_press_gets_no_error_page_and_does_not_revive_the_session(client):
    client.post(ASK, {"email": NEW})

    def lose_the_race(request):
        clear_login(request)
        Session.objects.all().delete()

    with (
        patch("members.accounts.log_in_by_code.CodeProcess.resume", side_effect=ImmediateHttpResponse(None)),
        patch("members.accounts.log_in_by_code.clear_login", lose_the_race),
    ):
        answer = client.post(ENTER, {"code": code_for(NEW)})
    assert (answer.status_code, "sessionid" in answer.cookies, Session.objects.count()) == (302, False, 0)


def test_one_client_cannot_flood_a_mailbox_by_asking_for_codes_or_passwords():
    for number in range(10):
        Client().post(ASK, {"email": f"auka+{number}@example.org"})
        Client().post("/paskyra/password/reset/", {"email": f"auka+x{number}@example.org"})
    assert OutgoingMail.objects.count() == 5
    Client().post(ASK, {"email": "auka@example.org"}, REMOTE_ADDR="203.0.113.2")
    assert OutgoingMail.objects.filter(to="auka@example.org").count() == 1


@pytest.mark.parametrize("url_name", ["account_request_login_code", "account_reset_password", "account_email"])
def test_an_address_that_is_too_long_for_an_account_is_refused(client, url_name):
    if url_name == "account_email":
        by_code("ona@example.org", client)
    response = client.post(reverse(url_name), {"email": longest_values.email("ona", 255), "action_add": ""})
    assert list(response.context["form"].errors) == ["email"]


def test_a_browser_is_offered_a_new_code_after_the_process_that_checked_its_code_was_killed(client):
    client.post(ASK, {"email": NEW})
    # A killed process does not release its lock.
    with patch("allauth.core.internal.atomickit.cache.delete"):
        client.post(ENTER, {"code": "wrong"})
    page = client.post(ENTER, {"code": code_for(NEW), "next": "/nariams/"}, follow=True)
    assert page.redirect_chain == [(f"{ASK}?next=%2Fnariams%2F", 302)]
    assert "Paprašykite naujo" in page.text
    assert client.get(reverse("account_login")).status_code == 200
    assert is_logged_in(by_code(NEW, client))
