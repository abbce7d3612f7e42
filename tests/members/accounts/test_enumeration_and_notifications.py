"""Tests of what strangers can learn about accounts and which notifications account owners receive."""

import re
from datetime import UTC, datetime
from pathlib import Path

import allauth
import polib
import pytest
from allauth.account.models import EmailAddress
from allauth.core import context
from allauth.mfa.models import Authenticator
from django.test import Client
from django.urls import reverse

from applications.workflow.voting import cast_vote
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.accounts.adapter import AccountAdapter
from members.accounts.mail_kinds import NOTICE
from members.models import AccountChange, Representative
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.accounts import confirm_access, link

pytestmark = pytest.mark.django_db


def test_an_email_is_in_the_language_of_its_account(client):
    user = factories.person("english@example.org", language="en")
    client.post("/paskyra/password/reset/", {"email": user.email})
    mail = OutgoingMail.objects.get()
    assert (mail.language, mail.subject) == ("en", "Choose a new password")
    assert link(mail).startswith("/en/account/password/reset/key/")
    answer = client.get(link(mail), follow=True)
    assert answer.status_code == 200
    client.post(answer.redirect_chain[-1][0], {"password1": "kitas-slenis-77"})
    user.refresh_from_db()
    assert user.check_password("kitas-slenis-77") is True


@pytest.mark.parametrize(
    ("form", "data"),
    [
        ("/paskyra/password/reset/", {}),
        ("/paskyra/login/code/", {}),
        ("/paskyra/login/", {"password": "wrong"}),
    ],
)
def test_a_stranger_learns_not_whether_an_address_has_an_account(client, form, data):
    factories.person("yra@example.org")
    answers = []
    for address in ("yra@example.org", "nera@example.org"):
        answer = client.post(form, {**data, "email": address, "login": address})
        body = re.sub(r'value="[^"]*"', "", answer.content.decode()).replace(address, "")
        answers.append((answer.status_code, answer.headers.get("Location"), body))
        client.logout()
    assert answers[0] == answers[1]
    counts = {mail.to for mail in OutgoingMail.objects.all()}
    assert counts in ({"yra@example.org", "nera@example.org"}, set())


def log_in(client, user, **data):
    """Log the user in with a password, and return the URL to which that leads."""
    client.logout()
    return client.post("/paskyra/login/", {"login": user.email, "password": factories.PASSWORD, **data}).url


def test_the_log_in_leads_members_people_to_their_start_page_and_others_to_their_work(
    client, coordinator, founders, applicant
):
    def owner_of(member):
        return Representative.objects.create(member=member, user=factories.person(), role="owner").user

    contact_person = factories.person()
    member = factories.member(contact_email=contact_person.email)
    owner = owner_of(member)
    Representative.objects.create(member=member, user=coordinator, role="editor")
    for user in (owner, contact_person, founders[0].voter, owner_of(factories.member(status="suspended"))):
        assert log_in(client, user) == "/nariams/"
    assert log_in(client, coordinator) == "/admin/"
    assert log_in(client, applicant) == "/prasymai/"
    assert log_in(client, owner_of(factories.member(status="former"))) == "/prasymai/"
    assert log_in(client, owner, next="/naujienos/") == "/naujienos/"


def test_the_log_in_leads_a_voter_to_the_ballots_until_the_founder_has_voted(client, coordinator, founders, applicant):
    application = factories.voting(applicant, coordinator)
    assert log_in(client, founders[0].voter) == "/balsavimai/"
    cast_vote(application, founders[0].voter, "for")
    assert log_in(client, founders[0].voter) == "/nariams/"


ANONYMOUS_PAGES = [
    "account_login",
    "account_reset_password",
    "account_reset_password_done",
    "account_request_login_code",
    "account_email_verification_sent",
    "account_inactive",
    "account_reset_password_from_key_done",
]
OWN_PAGES = [
    "account_email",
    "account_change_password",
    "account_logout",
    "account_reauthenticate",
    "mfa_index",
]


@pytest.mark.parametrize("language", ["lt", "en"])
def test_every_account_page_is_shown_in_its_language(client, applicant, language):
    from django.utils import translation

    def texts(names):
        with translation.override(language):
            addresses = [reverse(name) for name in names]
        return [markup(client.get(address, follow=True)) for address in addresses]

    pages = texts(ANONYMOUS_PAGES)
    client.force_login(applicant)
    pages += texts(OWN_PAGES)
    assert [page.count(f'<html lang="{language}">') for page in pages] == [1] * len(pages)
    assert [page.count("<h1") for page in pages] == [1] * len(pages)


BROWSER = {"User-Agent": "Mozilla/5.0 <b>&", "Accept-Language": "lt"}


def notice(to):
    """Check and return the only security notice that was sent to this email address."""
    (mail,) = [mail for mail in OutgoingMail.objects.filter(to=to) if mail.key.split(":")[0] not in ASKED_FOR]
    assert mail.confidential is True
    for part in (mail.subject, mail.text, mail.html):
        assert "{{" not in part
    return mail


ASKED_FOR = ("account/email/email_confirmation", "account/email/password_reset_key")


def test_the_packages_speak_the_portals_english(client):
    english = polib.pofile("cluster_portal/locale/en/LC_MESSAGES/django.po")
    lithuanian = {entry.msgid for entry in polib.pofile("cluster_portal/locale/lt/LC_MESSAGES/django.po")}
    # Each English override must belong to a message that the portal really shows.
    assert [entry.msgid for entry in english if entry.msgid not in lithuanian] == []
    for path in ("/en/account/login/", "/en/account/password/reset/", "/en/account/login/code/"):
        page = client.get(path).content.decode()
        assert re.findall(r"(?i)sign[- ]?(?:in|up|out)\b|\be-mail\b", re.sub(r"<[^>]*>", "", page)) == []


def test_a_changed_password_is_told_to_its_owner_with_where_it_came_from(client, applicant):
    client.force_login(applicant)
    new = {"oldpassword": factories.PASSWORD, "password1": "kitas-slenis-77"}
    client.post("/paskyra/password/change/", new, headers=BROWSER)
    mail = notice(applicant.email)
    assert mail.subject == "Jūsų paskyros slaptažodis pakeistas"
    assert "IP adresas: 127.0.0.1\nNaršyklė: Mozilla/5.0 <b>&" in mail.text
    assert "/paskyra/atsaukti-pakeitima/" in mail.text
    assert "Mozilla/5.0 &lt;b&gt;&amp;" in mail.html


def test_a_password_chosen_again_is_told_to_its_owner(client):
    user = factories.person("english@example.org", language="en")
    client.post("/paskyra/password/reset/", {"email": user.email})
    answer = client.get(link(OutgoingMail.objects.get()), follow=True)
    new = {"password1": "kitas-slenis-77"}
    firefox = "Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:146.0) Gecko/20100101 Firefox/146.0"
    client.post(answer.redirect_chain[-1][0], new, headers={"User-Agent": firefox})
    mail = notice(user.email)
    assert (mail.language, mail.subject) == ("en", "You have a new password")
    assert "http://127.0.0.1:8000/en/account/stop-change/" in mail.text
    assert "Browser: Firefox, Windows\n" in mail.text


def test_a_changed_address_is_told_at_the_old_one_in_its_owners_language(client):
    user = factories.person("sena@example.org", language="en")
    EmailAddress.objects.create(user=user, email="nauja@example.org", verified=True)
    Subscription.objects.choose("sena@example.org", "members", False, "en")
    confirm_access(client, user)
    client.post("/paskyra/email/", {"email": "nauja@example.org", "action_primary": ""})
    assert Subscription.objects.get().address == "nauja@example.org"
    mail = notice("sena@example.org")
    assert (mail.language, mail.subject) == ("en", "The email address of your account was changed")
    assert "from sena@example.org to nauja@example.org" in mail.text
    EmailAddress.objects.create(user=user, email="kita@example.org", verified=True)
    client.post("/paskyra/email/", {"email": "kita@example.org", "action_remove": ""})
    assert notice("nauja@example.org").subject == "An email address was removed from your account"


def test_the_time_of_a_change_is_the_readers():
    when = next(placeholder for placeholder in NOTICE if placeholder.name == "when")
    assert when.value({"timestamp": datetime(2026, 11, 25, 22, 32, 39, tzinfo=UTC)}) == "2026-11-26 00:32"


def offered(client) -> dict[str, list[str]]:
    """Return the actions that the email management page offers for each email address."""
    page = markup(client.get("/paskyra/email/"))
    forms = re.findall(r'<form [^>]*class="toolbar">.*?</form>', page, re.S)
    return {
        re.findall(r'name="email" value="([^"]+)"', form)[0]: re.findall(r'name="action_(\w+)"', form) for form in forms
    }


def test_only_steps_that_do_something_are_offered_for_an_address(client):
    user = factories.person("sena@example.org")
    client.force_login(user)
    assert offered(client) == {}
    EmailAddress.objects.create(user=user, email="nauja@example.org", verified=True)
    EmailAddress.objects.create(user=user, email="dar@example.org")
    assert offered(client) == {"dar@example.org": ["send", "remove"], "nauja@example.org": ["primary", "remove"]}


def test_an_address_made_primary_twice_is_told_once(client):
    user = factories.person("sena@example.org")
    EmailAddress.objects.create(user=user, email="nauja@example.org", verified=True)
    confirm_access(client, user)
    for _press in range(2):
        client.post("/paskyra/email/", {"email": "nauja@example.org", "action_primary": ""})
    assert [mail.to for mail in OutgoingMail.objects.all()] == ["sena@example.org"]


@pytest.mark.parametrize("language", ["lt", "en"])
@pytest.mark.parametrize(
    "template",
    [
        "account/email/password_set",
        "mfa/email/totp_activated",
        "mfa/email/totp_deactivated",
        "mfa/email/webauthn_added",
        "mfa/email/webauthn_removed",
        "mfa/email/recovery_codes_generated",
    ],
)
def test_every_other_change_to_how_one_logs_in_is_told(rf, client, language, template):
    user = factories.person("as@example.org", language=language)
    request = rf.get("/", headers=BROWSER)
    request.session = client.session
    with context.request_context(request):
        AccountAdapter(context.request).send_notification_mail(template, user)
    mail = notice(user.email)
    assert mail.language == language
    assert ("klasterio portale" if language == "lt" else "cluster’s portal") in mail.text


def test_no_notice_that_allauth_can_send_lacks_a_template_of_ours():
    folder = Path(allauth.__file__).parent
    prefixes = set()
    for source in [*folder.glob("account/**/*.py"), *folder.glob("mfa/**/*.py")]:
        prefixes |= set(re.findall(r'send_notification_mail\(\s*"([^"]+)"', source.read_text()))
    assert "account/email/password_changed" in prefixes
    assert prefixes - set(KINDS) == set()
    assert {prefix.rpartition("/")[2] for prefix in prefixes} <= set(AccountChange.What.values)


BOTH = pytest.mark.parametrize(("language", "start"), [("lt", "/paskyra"), ("en", "/en/account")])


def follow(client, mail) -> str:
    """Open the email's link, confirm, and return the URL of the final redirect."""
    address = client.get(link(mail)).url
    assert client.get(address).status_code == 200
    return client.post(address).url


@BOTH
def test_an_address_is_changed_once_the_new_one_is_confirmed(client, language, start):
    user = factories.person("sena@example.org", language=language)
    confirm_access(client, user, start)
    client.post(f"{start}/email/", {"action_add": "", "email": "Nauja@example.org"})
    assert (
        notice(user.email).subject
        == {"lt": "Prie Jūsų paskyros pridėtas el. pašto adresas", "en": "An email address was added to your account"}[
            language
        ]
    )
    mail = OutgoingMail.objects.exclude(to=user.email).get()
    assert (mail.to, mail.language) == ("nauja@example.org", language)
    assert (
        mail.subject
        == {"lt": "Patvirtinkite savo paskyros el. pašto adresą", "en": "Confirm the email address of your account"}[
            language
        ]
    )
    client.post(f"{start}/email/", {"action_primary": "", "email": "nauja@example.org"})
    user.refresh_from_db()
    assert user.email == "sena@example.org"  # The email address does not change before it is confirmed.
    assert follow(client, mail) == f"{start}/email/"  # On this page it can be made the primary address.
    client.post(f"{start}/email/", {"action_primary": "", "email": "nauja@example.org"})
    user.refresh_from_db()
    assert user.email == "nauja@example.org"


@BOTH
def test_a_password_is_changed_only_with_the_old_one(client, language, start):
    user = factories.person(language=language)
    client.force_login(user)
    new = {"password1": "kitas-slenis-77"}
    client.post(f"{start}/password/change/", {"oldpassword": "ne tas", **new})
    user.refresh_from_db()
    assert user.check_password(factories.PASSWORD) is True
    client.post(f"{start}/password/change/", {"oldpassword": factories.PASSWORD, **new})
    user.refresh_from_db()
    assert user.check_password("kitas-slenis-77") is True


@BOTH
def test_the_second_step_is_set_up_asked_for_and_has_recovery_codes(client, language, start, clock):
    """The clock stands still, because the 30 seconds of a TOTP code could end between generating and using it."""
    from allauth.mfa.recovery_codes.internal.auth import RecoveryCodes
    from allauth.mfa.totp.internal.auth import format_hotp_value, hotp_value, yield_hotp_counters_from_time

    def code(secret):
        return format_hotp_value(hotp_value(secret, next(iter(yield_hotp_counters_from_time()))))

    user = factories.person(language=language)
    log_in = {"login": user.email, "password": factories.PASSWORD}
    client.post(f"{start}/login/", log_in)
    page = client.get(f"{start}/2fa/totp/activate/")
    secret = page.context["form"].secret
    # The secret is shown as text so that it can be copied on a phone.
    assert f'<code class="user-select-all text-break">{secret}</code>' in markup(page)
    assert client.post(f"{start}/2fa/totp/activate/", {"code": "000000"}).status_code == 200
    assert client.post(f"{start}/2fa/totp/activate/", {"code": code(secret)}).url == f"{start}/2fa/recovery-codes/"
    recovery = Authenticator.objects.get(user=user, type="recovery_codes")
    listed = markup(client.get(f"{start}/2fa/recovery-codes/"))
    words = {"lt": "Prisijungti", "en": "Two-factor authentication"}[language]
    client.logout()
    asked = client.post(f"{start}/login/", log_in)
    assert asked.url == f"{start}/2fa/authenticate/"
    page = markup(client.get(asked.url))
    assert (f'<html lang="{language}">' in page, words in page) == (True, True)
    assert client.get(reverse("my-details")).status_code == 302  # The user is not logged in yet.
    one = RecoveryCodes(recovery).get_unused_codes()[0]
    assert one in listed
    assert client.post(asked.url, {"code": one}).status_code == 302
    assert client.get(reverse("my-details")).status_code == 200


@BOTH
@pytest.mark.parametrize(
    ("path", "data", "times"),
    [
        ("/login/", {"login": "x@example.org", "password": "x"}, 6),
        ("/password/reset/", {"email": "x@example.org"}, 6),
        ("/login/code/", {"email": "x@example.org"}, 6),
    ],
)
def test_who_tries_too_often_is_asked_kindly_to_wait(language, start, path, data, times):
    # Use a new client each time, because a client with a pending code is redirected to the code form.
    answers = [Client().post(start + path, data) for _time in range(times)]
    assert 429 not in [answer.status_code for answer in answers[:-1]]
    page = markup(answers[-1])
    refusals = {"lt": ("Per daug", "Palaukite"), "en": ("Too many", "Wait a few minutes")}[language]
    assert any(word in page for word in refusals)
    assert f'<html lang="{language}">' in page
