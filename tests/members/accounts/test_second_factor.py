"""Tests of two-factor authentication: who must use it, how secrets are stored and how it is reset."""

import re

import pytest
from allauth.core.context import request_context
from allauth.mfa.models import Authenticator
from allauth.mfa.recovery_codes.internal.auth import RecoveryCodes
from allauth.mfa.totp.internal.auth import (
    TOTP,
    format_hotp_value,
    generate_totp_secret,
    hotp_value,
    yield_hotp_counters_from_time,
)
from cryptography.fernet import InvalidToken
from django.conf import settings
from django.contrib.admin.models import LogEntry
from django.test import Client
from django.urls import reverse
from django.utils.translation import gettext

from applications.models import Attachment
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.models import Identity, SecondFactor
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.checks.keys import encryption_keys
from members.accounts.second_factor import SecondFactorAdapter
from members.models import AccountChange, User
from tests.support import factories

pytestmark = pytest.mark.django_db
DESK = "/admin/members/member/"


@pytest.fixture
def real(settings):
    """Turn demo mode off."""
    settings.DEMO = False


def enrol(user: User) -> list[str]:
    """Activate an authenticator app for the user and return the recovery codes."""
    TOTP.activate(user, generate_totp_secret())
    return RecoveryCodes.activate(user).generate_codes()


def log_in(user: User, code: str = "") -> Client:
    client = Client()
    answer = client.post("/paskyra/login/", {"login": user.email, "password": factories.PASSWORD})
    if code:
        client.post(answer["Location"], {"code": code})
    return client


@pytest.mark.parametrize(("remember", "age"), [({}, ""), ({"remember": "on"}, 14 * 86400)])
def test_remember_me_holds_with_a_second_factor_too(applicant, remember, age):
    [code, *_others] = enrol(applicant)
    client = Client()
    answer = client.post("/paskyra/login/", {"login": applicant.email, "password": factories.PASSWORD, **remember})
    client.post(answer["Location"], {"code": code})
    assert client.get(reverse("my-details")).status_code == 200
    assert client.cookies[settings.SESSION_COOKIE_NAME]["max-age"] == age


@pytest.mark.django_db(transaction=True)  # allauth sends its notification on commit.
def test_staff_set_a_second_factor_up_before_the_desks_first_page(real, coordinator):
    client = log_in(coordinator)
    other = log_in(coordinator)
    for path in ("/admin/", DESK, reverse("admin:jsi18n")):
        assert client.get(path)["Location"] == reverse("mfa_index")
    page = client.get(reverse("mfa_index")).content.decode()
    assert "Įjunkite prisijungimą dviem žingsniais" in page
    client.post("/paskyra/reauthenticate/", {"password": factories.PASSWORD})
    form = client.get(reverse("mfa_activate_totp")).context["form"]
    code = format_hotp_value(hotp_value(form.secret, next(iter(yield_hotp_counters_from_time()))))
    codes = client.post(reverse("mfa_activate_totp"), {"code": code}, follow=True)
    assert 'href="/admin/"' in codes.content.decode()
    assert client.get("/admin/").status_code == 200  # The session that set it up is not asked for a code again.
    assert other.get(reverse("my-details")).status_code == 302  # Other sessions have ended.
    assert OutgoingMail.objects.get().subject == "Įjungtas prisijungimas dviem žingsniais"


def test_a_log_in_without_the_second_factor_that_one_has_does_not_open_the_desk(coordinator):
    codes = enrol(coordinator)  # Once it is set up, it is required even in demo mode.
    without = Client()
    without.force_login(coordinator)
    assert without.get(DESK)["Location"] == f"/paskyra/login/?next={DESK}"
    assert without.get(reverse("my-details")).status_code == 302  # The session has ended.
    assert log_in(coordinator).get(DESK).status_code == 302  # The password alone is not enough.
    assert log_in(coordinator, codes[0]).get(DESK).status_code == 200


def test_what_staff_see_outside_of_the_desk_asks_for_the_second_factor_too(real, applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    attachment = Attachment.objects.create(application=application, name="planas.pdf", file="planas.pdf", size=1)
    minutes = application.minutes.get().file_name("lt")
    client = log_in(coordinator)
    for name, part in (("applications:attachment", attachment.pk), ("ballots:minutes", minutes)):
        assert client.get(reverse(name, args=[application.pk, part]))["Location"] == reverse("mfa_index")
    for name in ("contacts", "documents"):
        assert client.get(reverse(name))["Location"] == reverse("mfa_index")


def test_a_new_password_by_email_does_not_pass_the_second_factor(client, applicant):
    codes = enrol(applicant)
    client.post(reverse("account_reset_password"), {"email": applicant.email})
    link = require_not_none(re.search(r"https?://[^/\s]+(/\S+/reset/key/\S+)", OutgoingMail.objects.get().text))[1]
    form = client.get(link, follow=True).redirect_chain[-1][0]
    client.post(form, {"password1": "upė teka pro pilį"})
    assert client.get(reverse("my-details")).status_code == 302
    asked = client.post(reverse("account_login"), {"login": applicant.email, "password": "upė teka pro pilį"})
    assert asked["Location"] == reverse("mfa_authenticate")
    client.post(asked["Location"], {"code": codes[0]})
    assert client.get(reverse("my-details")).status_code == 200


def test_who_has_a_second_factor_confirms_changes_with_it_and_not_with_the_password_alone(applicant):
    codes = enrol(applicant)
    client = log_in(applicant, codes[0])
    factories.leave_open(client)
    change = {"action_add": "", "email": "nauja@example.org"}
    asked = client.post(reverse("account_email"), change)["Location"]
    assert asked.startswith(reverse("mfa_reauthenticate"))
    client.post(reverse("account_reauthenticate"), {"password": factories.PASSWORD})
    assert client.post(reverse("account_email"), change)["Location"] == asked
    client.post(asked, {"code": codes[1]})
    assert AccountChange.objects.get().what == AccountChange.What.EMAIL_ADDED


def test_the_mailbox_is_no_second_factor_for_a_session_left_open(applicant):
    """On an unlocked computer, the mailbox is likely to be open as well as the session."""
    codes = enrol(applicant)
    client = log_in(applicant, codes[0])
    factories.leave_open(client)
    change = {"action_add": "", "email": "nauja@example.org"}
    client.post(reverse("account_request_login_code"), {"email": applicant.email})
    client.post(reverse("account_request_reauthentication_code"), {"recipient": applicant.email})
    assert not OutgoingMail.objects.exists()  # A logged-in user is not sent a code.
    assert client.post(reverse("account_email"), change)["Location"].startswith(reverse("mfa_reauthenticate"))
    client.post(reverse("account_reset_password"), {"email": applicant.email})
    link = require_not_none(re.search(r"https?://[^/\s]+(/\S+/reset/key/\S+)", OutgoingMail.objects.get().text))[1]
    form = client.get(link, follow=True).redirect_chain[-1][0]
    client.post(form, {"password1": "upė teka pro pilį"})
    # The password reset has ended the session.
    assert client.post(reverse("account_email"), change)["Location"].startswith(reverse("account_login"))


@pytest.mark.parametrize(
    ("second_factor", "demo", "status"),
    [(SecondFactor.REQUIRED, False, 302), (SecondFactor.OFFERED, False, 200), (SecondFactor.REQUIRED, True, 200)],
)
def test_the_cluster_decides_whether_the_desk_requires_it_and_a_demo_never_does(
    settings, client, coordinator, founders, second_factor, demo, status
):
    settings.DEMO = demo
    identity = Identity.objects.get()
    identity.second_factor = second_factor
    identity.save()
    client.force_login(coordinator)
    assert client.get(DESK).status_code == status
    voter = log_in(founders[0].voter)
    asks = "Apsaugokite savo organizacijos balsą"
    ballots = reverse("ballots:list")
    assert (asks in voter.get(ballots).content.decode()) is (status == 302)
    assert voter.post(reverse("second-factor-later"), {"next": ballots})["Location"] == ballots
    assert asks not in voter.get(ballots).content.decode()


def test_a_new_portal_is_set_up_before_anything_is_required(real, client, bare):
    root = factories.person("root@example.org", is_staff=True, is_superuser=True)
    client.force_login(root)
    assert client.get("/admin/", follow=True).redirect_chain[-1][0] == reverse("admin:identity_set_up")


def test_secrets_are_encrypted_and_the_keys_can_be_changed(settings, applicant):
    secret = generate_totp_secret()
    app = TOTP.activate(applicant, secret)
    codes = RecoveryCodes.activate(applicant)
    kept = str(list(Authenticator.objects.values_list("data", flat=True)))
    seed = SecondFactorAdapter().decrypt(codes.instance.data["seed"])
    assert (secret in kept, seed in kept) == (False, False)
    settings.ENCRYPTION_KEYS = ["a new one", *settings.ENCRYPTION_KEYS]
    assert SecondFactorAdapter().decrypt(app.instance.data["secret"]) == secret
    later = SecondFactorAdapter().encrypt(secret)
    settings.ENCRYPTION_KEYS = ["a new one"]
    assert SecondFactorAdapter().decrypt(later) == secret
    with pytest.raises(InvalidToken):
        SecondFactorAdapter().decrypt(app.instance.data["secret"])


def test_without_the_old_key_the_pages_and_the_doctor_explain_it_until_the_key_is_back(settings, applicant):
    first_code, second_code, *_others = enrol(applicant)
    logged_in = log_in(applicant, first_code)
    old_keys = settings.ENCRYPTION_KEYS
    settings.ENCRYPTION_KEYS = ["a new one"]
    client = log_in(applicant)
    entering_a_code = client.post(reverse("mfa_authenticate"), {"code": second_code})
    viewing_the_codes = logged_in.get(reverse("mfa_view_recovery_codes"))
    for page in (entering_a_code, viewing_the_codes):
        assert (page.status_code, "Portalas negali patikrinti Jūsų kodų" in page.text) == (409, True)
    assert client.get(reverse("my-details")).status_code == 302
    assert f"codes of {applicant.email} do not work" in encryption_keys().found

    settings.ENCRYPTION_KEYS = ["a new one", *old_keys]
    assert encryption_keys().state == State.OK
    assert log_in(applicant, second_code).get(reverse("my-details")).status_code == 200


def reset_address(person: User) -> str:
    return f"/admin/members/user/{person.pk}/reset-second-factor/"


def test_a_lost_second_factor_is_reset_by_a_superuser_and_the_person(client, coordinator, superuser):
    codes = enrol(coordinator)
    session = log_in(coordinator, codes[0])
    client.force_login(superuser)
    offered = [
        reset_address(person) in client.get(f"/admin/members/user/{person.pk}/change/").content.decode()
        for person in (coordinator, superuser)
    ]
    assert offered == [True, False], "only a person with a second factor has one to reset"
    staff = Client()
    staff.force_login(factories.person(is_staff=True))
    assert (
        "iš naujo nustatys portalo administratorius"
        in staff.get(f"/admin/members/user/{coordinator.pk}/change/").content.decode()
    )
    assert "72 valandas" in client.get(reset_address(coordinator)).content.decode()
    assert not OutgoingMail.objects.exists()
    client.post(reset_address(coordinator))
    mail = OutgoingMail.objects.get()
    assert (mail.to, mail.confidential) == (coordinator.email, True)
    address = require_not_none(re.search(r"https?://[^/\s]+(/\S*atkurti-prisijungima/\S+)", mail.text))[1]

    stranger = Client()
    for look in (stranger.get, stranger.head):
        assert look(address, follow=True).status_code == 200
    assert (Authenticator.objects.count(), session.get(DESK).status_code) == (2, 200)
    assert stranger.post(address)["Location"] == reverse("account_login")
    assert (Authenticator.objects.count(), session.get(DESK).status_code) == (0, 302)
    assert AccountChange.objects.get().what == AccountChange.What.SECOND_FACTOR_RESET
    assert OutgoingMail.objects.filter(to=coordinator.email, key__contains="second_factor_reset").count() == 1
    log = LogEntry.objects.filter(object_id=str(coordinator.pk), user=superuser).order_by("pk")
    said = [gettext(one.get_change_message()) for one in log]
    assert ["Paprašyta" in said[0], "Asmuo patvirtino" in said[1]] == [True, True]

    enrol(coordinator)  # The used link must not reset a new second factor.
    assert (stranger.get(address, follow=True).status_code, stranger.post(address).status_code) == (404, 404)
    assert Authenticator.objects.count() == 2
    shown = client.get(f"/admin/members/user/{coordinator.pk}/change/").content.decode()
    assert "prisijungimas dviem žingsniais nustatytas iš naujo" in shown.lower()


def test_one_person_alone_resets_no_second_factor(client, coordinator, superuser):
    enrol(coordinator)
    codes = enrol(superuser)
    staff = Client()
    staff.force_login(factories.person(is_staff=True))
    assert staff.post(reset_address(coordinator)).status_code == 403
    alone = log_in(superuser, codes[0])
    page = alone.post(reset_address(superuser))
    assert "Tam reikia dviejų žmonių" in page.content.decode()
    assert not OutgoingMail.objects.exists()


def test_passkeys_belong_to_the_site_that_people_use(settings, rf):
    settings.HTTPS = True
    settings.SITE_URL = "https://klasteris.example.org"
    with request_context(rf.get("/", headers={"Host": "localhost"})):
        assert SecondFactorAdapter().get_public_key_credential_rp_entity()["id"] == "klasteris.example.org"
