"""Tests of session expiry, listing and remote log-out, and of showing, expiring and erasing the log-in history."""

import logging
import re
from datetime import timedelta

import pytest
from allauth.usersessions.models import UserSession
from django.conf import settings
from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.contrib.sessions.models import Session
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base.requests import sessions
from cluster_portal.base.requests.logs import ShortRefusals
from cluster_portal.identity.colours import VERSION
from cluster_portal.mail.models import OutgoingMail
from members.models import LogIn
from members.privacy.erasure import anonymise
from members.retention import RULES
from members.tasks import forget_log_ins, forget_sessions
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.posts import make_post

pytestmark = pytest.mark.django_db
DAY = 86400


def logged_in(person, **client) -> Client:
    browser = Client(**client)
    browser.post("/paskyra/login/", {"login": person.email, "password": factories.PASSWORD})
    return browser


def is_in(browser: Client, page: str = "/paskyra/mano-duomenys/") -> bool:
    return browser.get(page).status_code == 200


def age(browser: Client, **seconds: int) -> None:
    """Move the named timestamps in the session back by the given numbers of seconds."""
    session = browser.session
    for name, by in seconds.items():
        session[name] -= by
    session.save()


def test_a_session_ends_two_weeks_after_the_log_in_however_much_it_is_used(applicant):
    browser = logged_in(applicant)
    age(browser, began=14 * DAY - 60, used=14 * DAY - 60)
    assert is_in(browser)
    age(browser, began=120)
    assert not is_in(browser)


def test_a_session_of_the_desk_ends_after_half_a_day_without_use(coordinator, applicant):
    for _look in range(2):  # Each request restarts the idle timeout.
        browser = logged_in(coordinator)
        age(browser, used=11 * 3600)
        assert is_in(browser, "/admin/")
    age(browser, used=12 * 3600 + 60)
    assert browser.get("/admin/")["Location"] == "/admin/login/?next=/admin/"
    browser = logged_in(applicant)
    age(browser, used=2 * DAY)
    assert is_in(browser)


@pytest.mark.parametrize("expiry", [{"used": 13 * 3600}, {"began": 15 * DAY}], ids=["idle", "old"])
def test_an_ended_session_opens_no_post_for_members(coordinator, expiry):
    post = make_post("nariams", members_only=True)
    browser = logged_in(coordinator)
    assert is_in(browser, post.get_absolute_url())
    age(browser, **expiry)
    assert not is_in(browser, post.get_absolute_url())
    assert not Session.objects.exists()


def test_an_ended_session_does_not_spoil_a_link_to_reset_the_password(coordinator):
    browser = logged_in(coordinator)
    age(browser, used=13 * 3600)
    Client().post(reverse("account_reset_password"), {"email": coordinator.email})
    link = re.search(r"/paskyra/\S*/key/\S+", OutgoingMail.objects.latest("pk").content.text)[0]
    form = browser.get(link)["Location"]
    browser.get(form)
    password = "visai-naujas-slaptas-zodis"
    browser.post(form, {"password1": password, "password2": password})
    coordinator.refresh_from_db()
    assert coordinator.check_password(password)


def test_a_style_sheet_asks_nothing_of_the_database_about_the_session(coordinator, django_assert_num_queries):
    browser = logged_in(coordinator)
    with django_assert_num_queries(0):
        assert browser.get(reverse("colours", args=[VERSION, "14532d", "e6a117"])).status_code == 200


def test_a_stranger_has_a_session_for_an_hour_and_whoever_logs_in_for_two_weeks(client, applicant):
    options = client.get(reverse("mfa_login_webauthn"), headers={"Accept": "application/json"})
    assert options.cookies[settings.SESSION_COOKIE_NAME]["max-age"] == 3600
    typed = {"login": applicant.email, "password": factories.PASSWORD, "remember": "on"}
    client.post(reverse("account_login"), typed)
    assert client.cookies[settings.SESSION_COOKIE_NAME]["max-age"] == 14 * DAY
    client.post(reverse("account_logout"))
    assert not Session.objects.exists()


def test_a_stranger_begins_so_many_sessions_an_hour_and_no_more(monkeypatch, applicant):
    monkeypatch.setattr(sessions, "ANONYMOUS_SESSIONS_PER_CLIENT", 2)
    address = reverse("mfa_login_webauthn")
    browsers = [Client(headers={"Accept": "application/json"}, REMOTE_ADDR=f"192.0.2.{end}") for end in (1, 1, 1, 7)]
    assert [browser.get(address).status_code for browser in browsers] == [200, 200, 429, 200]
    assert Session.objects.count() == 3
    assert is_in(logged_in(applicant))


def test_what_was_typed_in_a_session_that_ended_is_kept(applicant):
    page = f"/prasymai/{factories.application(applicant).pk}/review/"
    browser = logged_in(applicant)
    age(browser, began=15 * DAY)
    to_log_in = browser.post(page, {"consent": "on"})["Location"]
    assert "tai, ką įrašėte, bus formoje" in browser.get(to_log_in).content.decode()
    browser.post(to_log_in, {"login": applicant.email, "password": factories.PASSWORD})
    assert browser.get(page).context["form"]["consent"].value() is True


def test_looking_at_pages_does_not_write_the_session_each_time(coordinator):
    browser = logged_in(coordinator)
    # The first look at unfinished “First steps” stores them in the session.
    assert is_in(browser, "/admin/")
    before = Session.objects.get().session_data
    assert is_in(browser, "/admin/")
    assert Session.objects.get().session_data == before


@pytest.mark.parametrize(
    ("address", "words"), [("/paskyra/sessions/", "Šis įrenginys"), ("/en/account/sessions/", "This device")]
)
def test_who_is_logged_in_sees_where_and_ends_the_others(applicant, address, words):
    firefox = {"User-Agent": "Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:145.0) Gecko/20100101 Firefox/145.0"}
    this = logged_in(applicant)
    elsewhere = logged_in(applicant, headers=firefox)
    somebody = logged_in(factories.person())
    page = this.get(address).content.decode()
    assert (page.count(words), page.count("Firefox, Windows")) == (1, 2)
    page = this.post(address, follow=True).content.decode()
    assert (page.count(words), page.count("Firefox, Windows")) == (1, 1)
    assert [is_in(browser) for browser in (this, elsewhere, somebody)] == [True, False, True]


def test_a_look_at_ones_sessions_ends_none_that_began_under_the_former_key(applicant, settings):
    laptop = logged_in(applicant)
    phone = logged_in(applicant)
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "another" * 8
    assert [is_in(laptop), is_in(laptop, reverse("log-ins")), is_in(phone)] == [True] * 3


def test_a_long_record_is_shown_page_by_page_newest_first(applicant):
    browser = logged_in(applicant)
    now = timezone.now()
    line = {"user": applicant, "means": "password"}
    LogIn.objects.bulk_create(
        [
            LogIn(at=now - timedelta(days=1, minutes=number), client=f"192.0.2.{number}", **line)
            for number in range(1, 61)
        ]
    )
    first, last = (markup(browser.get("/paskyra/sessions/", {"page": page})) for page in (1, 3))
    assert first.index("192.0.2.1<") < first.index("192.0.2.24<")
    assert ("192.0.2.60<" in first, "192.0.2.60<" in last) == (False, True)


def test_the_desk_shows_a_persons_last_log_ins(coordinator, applicant):
    logged_in(applicant, REMOTE_ADDR="192.0.2.7")
    page = markup(logged_in(coordinator).get(reverse("admin:members_user_change", args=[applicant.pk])))
    assert "192.0.2.7</span>" in page


def test_the_record_is_kept_half_a_year_and_of_nobody_a_week(applicant):
    now = timezone.now()
    for days in (6, 8, 179, 181):
        for whose in ({"user": applicant}, {"typed": "x", "refusal": "wrong"}):
            LogIn.objects.create(at=now - timedelta(days=days), client="192.0.2.1", means="password", **whose)
    forget_log_ins()
    (rule,) = (rule for rule in RULES if rule.name == "log-ins")
    rule.erase(timedelta(days=rule.days))
    kept = [((now - one.at).days, one.user) for one in LogIn.objects.all()]
    assert kept == [(6, None), (6, applicant), (8, applicant), (179, applicant)]


def test_where_sessions_were_is_forgotten_with_them(applicant):
    logged_in(applicant)
    logged_in(factories.person())
    Session.objects.filter(session_key=UserSession.objects.get(user=applicant).session_key).update(
        expire_date=timezone.now()
    )
    forget_sessions()
    assert UserSession.objects.exclude(user=applicant).count() == UserSession.objects.count() == 1


def test_erasing_a_person_erases_the_log_ins(applicant):
    browser = logged_in(applicant)
    anonymise(applicant)
    assert not is_in(browser)
    assert (UserSession.objects.count(), LogIn.objects.count()) == (0, 0)


def test_a_refusal_is_one_line_in_the_log_and_a_fault_whole(applicant, caplog, monkeypatch, settings):
    browser = logged_in(applicant)
    browser.raise_request_exception = False
    caplog.clear()
    assert browser.get("/admin/").status_code == 403
    monkeypatch.setattr("members.accounts.views.render", lambda *_arguments: 1 / 0)
    assert browser.get("/paskyra/mano-duomenys/").status_code == 500
    format = logging.Formatter("{message}", style="{").format
    refusal, fault = (
        format(record)
        for record in caplog.records
        if ShortRefusals().filter(record) and not vars(record).update(exc_text=None)
    )
    assert refusal == "Forbidden (Permission denied): /admin/"
    assert "refusals" in settings.LOGGING["handlers"]["console"]["filters"]
    assert "ZeroDivisionError" in fault


def test_limits_hold_without_redis(applicant, settings):
    """Both the portal's limit on log-in attempts and allauth's rate limits must still apply."""
    settings.CACHES = {
        name: {**cache, "LOCATION": cache["LOCATION"].replace(settings.REDIS_URL, "redis://127.0.0.1:1/0")}
        for name, cache in settings.CACHES.items()
    }
    answers = [Client().post("/paskyra/password/reset/key/1-nera/").status_code for _ in range(21)]
    assert answers == [200] * 20 + [429]
    for _ in range(5):
        Client().post("/paskyra/login/", {"login": applicant.email, "password": "spejimas"})
    assert not is_in(logged_in(applicant))


def test_a_password_that_an_earlier_release_hashed_ends_no_session_when_it_is_checked(client, settings):
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.PBKDF2PasswordHasher"]
    person = factories.person()
    hasher = PBKDF2PasswordHasher()
    person.password = hasher.encode(factories.PASSWORD, hasher.salt(), iterations=1000)
    person.save()
    client.force_login(person)
    assert client.post(reverse("account_reauthenticate"), {"password": factories.PASSWORD}).status_code == 302
    assert client.get(reverse("applications:list")).status_code == 200
