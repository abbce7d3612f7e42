"""Tests that a session left open is not enough to take over an account.

Every change requires reauthentication, and can be undone by a link sent to the previous email address.
"""

import re
from datetime import timedelta

import pytest
from allauth.account.models import EmailAddress
from allauth.mfa.models import Authenticator
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django.utils.timezone import localtime

from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import AccountChange, Representative, User
from members.tasks import forget_account_changes
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.members.accounts import confirm_access, is_logged_in, link

pytestmark = pytest.mark.django_db
OLD = "sena@example.org"
NEW = "vagies@example.org"


@pytest.fixture
def person():
    return factories.person(OLD)


def stop_link(what: str, to: str = OLD) -> str:
    """Return the path of the undo link in the one email that notifies `to` of the change `what`."""
    mail = OutgoingMail.objects.get(to=to, key__contains=f"/{what}:")
    return require_not_none(re.search(r"https?://[^/\s]+(/\S*(?:atsaukti-pakeitima|stop-change)/\S+)", mail.text))[1]


def test_a_session_left_open_changes_nothing_of_the_account(person):
    EmailAddress.objects.create(user=person, email="antra@example.org", verified=True)
    thief = browser_of(person)
    steps: list[tuple[str, dict[str, str]]] = [
        ("account_email", {"action_add": "", "email": NEW}),
        ("account_email", {"action_primary": "", "email": "antra@example.org"}),
        ("account_email", {"action_remove": "", "email": "antra@example.org"}),
        ("mfa_activate_totp", {"code": "123456"}),
        ("mfa_add_webauthn", {"credential": "{}"}),
        ("mfa_generate_recovery_codes", {}),
    ]
    for name, data in steps:
        assert thief.post(reverse(name), data)["Location"].startswith("/paskyra/reauthenticate/"), name
    thief.post(reverse("account_change_password"), {"password1": "kitas-slenis-77"})
    person.refresh_from_db()
    assert (person.email, person.check_password(factories.PASSWORD)) == (OLD, True)
    assert EmailAddress.objects.filter(user=person).count() == 2
    assert not Authenticator.objects.exists()
    assert not AccountChange.objects.exists()


def test_who_has_just_logged_in_is_not_asked_again_for_five_minutes(client, person):
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    client.post(reverse("account_email"), {"action_add": "", "email": NEW})
    assert AccountChange.objects.get().what == AccountChange.What.EMAIL_ADDED
    factories.leave_open(client)
    asked = client.post(reverse("account_email"), {"action_add": "", "email": "kita@example.org"})
    assert asked["Location"].startswith("/paskyra/reauthenticate/")


def test_who_has_no_password_logs_in_again_before_a_change(person):
    person.set_unusable_password()
    person.save()
    thief = browser_of(person)
    for name, data in (("account_email", {"action_add": "", "email": NEW}), ("account_set_password", {})):
        asked = thief.post(reverse(name), data)
        assert asked["Location"].startswith(reverse("log-in-again"))
    assert thief.get(asked["Location"]).status_code == 200
    again = thief.post(asked["Location"])
    assert again["Location"].startswith(reverse("account_request_login_code"))
    assert not is_logged_in(thief)
    thief.post(again["Location"], {"email": OLD, "next": reverse("account_set_password")})
    code = require_not_none(re.search(r"^[A-Z0-9]{3,}-?[A-Z0-9]+$", OutgoingMail.objects.get().text, re.M))[0]
    thief.post(reverse("account_confirm_login_code"), {"code": code})
    # Access to the mailbox counts as proof of owning the account.
    assert thief.get(reverse("account_set_password")).status_code == 200


def test_other_sessions_end_and_the_present_one_stays(person):
    present = Client()
    other = browser_of(person)
    stranger = browser_of(factories.person())
    waiting = Client()  # This client has requested a log-in code and has not entered it yet.
    waiting.post(reverse("account_request_login_code"), {"email": OLD})
    assert waiting.get(reverse("account_confirm_login_code")).status_code == 200
    confirm_access(present, person)
    present.post(reverse("account_email"), {"action_add": "", "email": NEW})
    assert [is_logged_in(client) for client in (present, other, stranger)] == [True, False, True]
    assert waiting.get(reverse("account_confirm_login_code")).status_code == 302
    end_sessions(person)
    assert [is_logged_in(client) for client in (present, stranger)] == [False, True]


@pytest.fixture
def taken_over(person):
    """Take over the account as a thief who knows the password, and return the thief's client."""
    Subscription.objects.choose(OLD, "members", False, "lt")
    thief = Client()
    confirm_access(thief, person)
    Authenticator.objects.create(
        user=person, type="webauthn", data={"name": "Savininko"}, created_at=timezone.now() - timedelta(days=9)
    )
    thief.post(reverse("account_email"), {"action_add": "", "email": NEW})
    EmailAddress.objects.filter(email=NEW).update(verified=True)
    thief.post(reverse("account_email"), {"action_primary": "", "email": NEW})
    Authenticator.objects.create(user=person, type="webauthn", data={"name": "Vagies"})
    passwords = {"password1": "kitas-slenis-77"}
    thief.post(reverse("account_change_password"), {"oldpassword": factories.PASSWORD, **passwords})
    person.refresh_from_db()
    assert (person.email, person.check_password("kitas-slenis-77"), is_logged_in(thief)) == (NEW, True, True)
    return thief


def test_the_address_from_before_takes_the_account_back(taken_over, person, client):
    address = stop_link("email_changed")
    for look in (client.get, client.head):
        assert look(address, follow=True).status_code == 200
    person.refresh_from_db()
    assert person.email == NEW  # A GET request changes nothing.
    page = client.post(address, follow=True)
    assert "Pakeitimas atšauktas" in page.content.decode()

    person.refresh_from_db()
    assert (person.email, person.has_usable_password()) == (OLD, False)
    assert list(EmailAddress.objects.values_list("email", "verified", "primary")) == [(OLD, True, True)]
    assert [factor.data["name"] for factor in Authenticator.objects.all()] == ["Savininko"]
    assert Subscription.objects.get().address == OLD
    assert not is_logged_in(taken_over)
    changes = {change.what: change.stopped_at is not None for change in AccountChange.objects.all()}
    assert changes == {"email_added": False, "email_changed": True, "password_changed": True}

    mail = OutgoingMail.objects.get(to=OLD, key__contains="change_stopped")
    form = client.get(link(mail), follow=True).redirect_chain[-1][0]
    client.post(form, {"password1": "savas-slenis-88"})
    person.refresh_from_db()
    assert person.check_password("savas-slenis-88") is True

    # The undo links that were sent to the thief cannot reverse the recovery.
    client.post(stop_link("password_changed", to=NEW))
    person.refresh_from_db()
    assert (person.email, person.has_usable_password()) == (OLD, True)


def test_the_address_from_before_is_told_of_each_step_and_any_of_the_emails_takes_the_account_back(
    taken_over, person, client
):
    links = {what: stop_link(what) for what in ("email_added", "email_changed", "password_changed")}
    until = person.account_changes.get(what="email_changed").stoppable_until
    last = OutgoingMail.objects.get(to=OLD, key__contains="password_changed")
    assert f"iki {localtime(until):%Y-%m-%d %H:%M} atšaukite" in last.text
    client.post(links["password_changed"])
    person.refresh_from_db()
    assert (person.email, person.has_usable_password()) == (OLD, False)


# True means that the new account has verified the email address and logged in.
@pytest.mark.parametrize("is_confirmed", [True, False])
def test_an_address_that_somebody_has_signed_up_with_meanwhile_is_given_back_too(
    taken_over, person, client, is_confirmed
):
    squatter = User.objects.create_user(OLD, "x")
    EmailAddress.objects.create(user=squatter, email=OLD, primary=True, verified=is_confirmed)
    if is_confirmed:
        client.force_login(squatter)
    client.post(stop_link("email_changed"))
    person.refresh_from_db()
    assert (person.email, User.objects.count()) == (OLD, 1)


@pytest.mark.parametrize("why", ["older", "staff", "applicant", "representative"])
def test_an_address_that_is_another_accounts_is_not_taken_from_it(taken_over, person, client, why):
    joined = timezone.now() - timedelta(days=why == "older")
    other = User.objects.create_user(OLD, "x", is_staff=why == "staff", date_joined=joined)
    EmailAddress.objects.create(user=other, email=OLD, primary=True, verified=why != "representative")
    if why == "applicant":
        factories.application(other)
    elif why == "representative":  # The coordinator added this person, who has not logged in yet.
        Representative.objects.create(member=factories.member(), user=other, role=Representative.Role.OWNER)
    page = client.post(stop_link("email_changed"))
    assert (page.status_code, "priklauso kitai paskyrai" in page.content.decode()) == (409, True)
    person.refresh_from_db()
    assert (person.email, AccountChange.objects.filter(stopped_at=None).count()) == (NEW, 3)


@pytest.mark.parametrize("language", ["lt", "en"])
def test_a_change_can_be_stopped_for_72_hours(client, language):
    person = factories.person(OLD, language=language)
    confirm_access(client, person)
    client.post(reverse("account_email"), {"action_add": "", "email": NEW})
    address = stop_link("email_added")
    assert address.startswith({"lt": "/paskyra/", "en": "/en/account/"}[language])
    AccountChange.objects.update(changed_at=timezone.now() - timedelta(hours=72))
    stranger = Client()
    assert {"lt": "atšaukti nebegalima", "en": "too late"}[language] in stranger.get(
        address, follow=True
    ).content.decode()
    stranger.post(address)
    assert EmailAddress.objects.filter(email=NEW).exists()
    assert stranger.get(address[:-3] + "/", follow=True).status_code == 404


def test_changes_are_forgotten_after_half_a_year(person):
    for days in (179, 181):
        when = timezone.now() - timedelta(days=days)
        AccountChange.objects.create(
            user=person, what="email_changed", old_address=f"{days}@example.org", changed_at=when
        )
    forget_account_changes()
    assert AccountChange.objects.get().old_address == "179@example.org"
