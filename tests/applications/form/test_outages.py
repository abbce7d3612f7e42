"""Tests that no input is lost to an expired session, a stale CSRF token, or a database or broker outage."""

import re
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.db import connection
from django.db.models import F
from django.test import Client
from django.utils import timezone

from applications.models import Application
from cluster_portal.base.forms import unsent
from cluster_portal.base.models import UnsentForm
from cluster_portal.base.required import require_not_none
from cluster_portal.base.tasks import forget_expired
from cluster_portal.mail.models import OutgoingMail
from members.models import Area
from tests.support import factories
from tests.support.broker import waits_for_broker
from tests.support.markup import markup
from tests.support.processes import broker_at, free_port

pytestmark = pytest.mark.django_db
PATHS = {"lt": ("/prasymai", "/paskyra/login/"), "en": ("/en/applications", "/en/account/login/")}
TEXT = "Norime dirbti drauge. " * 200 + "Labai."


@pytest.fixture
def draft(applicant):
    return factories.application(applicant, name="Juodraštis")


def activity(**changes) -> dict:
    return {
        "areas": [require_not_none(Area.objects.first()).pk],
        "summary_lt": "Gaminame.",
        "motivation": TEXT,
        **changes,
    }


def log_in(client, url: str, person, **extra):
    """Log in with a password from the log-in page at `url`, passing `next` on as the form does."""
    url = client.get(url, **extra).context["login_url"] if "/code/" in url else url
    next_page = client.get(url, **extra).context["redirect_field_value"]
    data = {"login": person.email, "password": factories.PASSWORD, "next": next_page}
    return client.post(url.partition("?")[0], data, **extra)


@pytest.mark.parametrize(
    ("language", "log_in_words", "form_words"),
    [
        ("lt", "tai, ką įrašėte, bus formoje", "dar neišsaugota: patikrinkite"),
        ("en", "what you typed has been kept", "not saved yet"),
    ],
)
def test_what_was_typed_while_the_session_had_ended_is_in_the_form_after_the_log_in(
    client, applicant, draft, language, log_in_words, form_words
):
    prefix, log_in_page = PATHS[language]
    path = f"{prefix}/{draft.pk}/activity/"
    response = client.post(path, activity())
    assert response.url.startswith(log_in_page)
    assert log_in_words in client.get(response.url).content.decode()
    response = log_in(client, response.url, applicant)
    assert response.url == path
    response = client.get(path)
    assert form_words in response.content.decode()
    assert response.context["form"]["motivation"].value() == TEXT
    draft.refresh_from_db()
    assert draft.motivation != TEXT.strip()
    assert client.post(path, activity()).status_code == 302
    draft.refresh_from_db()
    assert draft.motivation == TEXT.strip()
    assert form_words not in client.get(path).content.decode()


def test_a_new_application_typed_while_logged_out_waits_too(client, applicant):
    response = client.post("/prasymai/naujas/", {"company_code": "121215434", "seen": ""})
    response = log_in(client, response.url, applicant)
    assert client.get(response.url).context["form"]["company_code"].value() == "121215434"
    assert Application.objects.count() == 0


def test_what_one_person_typed_is_not_shown_to_another_who_logs_in_at_the_same_computer(client, applicant):
    client.force_login(applicant)
    [whose] = re.findall(r'name="person" value="(\d+)"', markup(client.get("/prasymai/naujas/")))
    client.cookies.clear()
    response = client.post("/prasymai/naujas/", {"company_code": "121215434", "seen": "", "person": whose})
    other = factories.person()
    response = client.get(log_in(client, response.url, other).url)
    assert response.context["form"]["company_code"].value() == ""
    assert not UnsentForm.objects.exists()


def test_a_vote_typed_by_one_founder_is_not_shown_to_another(client, applicant, coordinator, founders):
    path = f"/balsavimai/{factories.voting(applicant, coordinator).pk}/"
    mine = founders[0].voter
    others = founders[1].voter
    client.force_login(mine)
    assert f'name="person" value="{mine.pk}"' in markup(client.get(path))
    sent = {"choice": "against", "comment": "Slapta.", "person": mine.pk}
    for person, shown in ((others, False), (mine, True)):
        client.cookies.clear()
        response = client.get(log_in(client, client.post(path, sent).url, person).url)
        assert ("Slapta." in markup(response)) is shown


def test_it_does_not_overwrite_a_draft_that_exists(client, applicant, draft):
    response = client.post("/prasymai/naujas/", {"company_code": "121215434", "seen": ""})
    response = client.get(log_in(client, response.url, applicant).url)
    assert response.context["form"]["company_code"].value() == "121215434"
    assert response.context["saved"] == [("Įmonės kodas", draft.company_code)]
    assert list(applicant.applications.values_list("company_code", flat=True)) == [draft.company_code]


def test_an_answer_and_a_consent_wait_too(client, applicant, draft):
    review = f"/prasymai/{draft.pk}/review/"
    response = client.post(review, {"consent": "on"})
    assert log_in(client, response.url, applicant).url == review
    assert client.get(review).context["form"]["consent"].value() is True
    draft.refresh_from_db()
    assert draft.status == "draft"
    client.post(review, {"consent": "on"})
    Application.objects.filter(pk=draft.pk).update(
        status="information_requested", answer_by=timezone.localdate(), reminded_at=timezone.now()
    )
    client.logout()
    answer = f"/prasymai/{draft.pk}/answer/"
    response = client.post(answer, {"answer": "Dvidešimt."})
    assert log_in(client, response.url, applicant).url == answer
    assert ">\nDvidešimt.</textarea>" in markup(client.get(answer))
    draft.refresh_from_db()
    assert draft.answer == ""


def test_a_file_chosen_while_logged_out_is_asked_for_again(client, applicant, draft):
    path = f"/prasymai/{draft.pk}/attachments/"
    response = client.post(path, {})
    assert log_in(client, response.url, applicant).url == path
    assert "Failas nepridėtas" in client.get(path).content.decode()


def test_somebody_else_who_logs_in_here_sees_nothing_of_it(client, applicant, draft):
    path = f"/prasymai/{draft.pk}/activity/"
    response = client.post(path, activity())
    log_in(client, response.url, factories.person())
    assert client.get(path).status_code == 404


def test_it_waits_for_an_hour(client, applicant, draft):
    path = f"/prasymai/{draft.pk}/activity/"
    log_in(client, client.post(path, activity()).url, applicant)
    forget_expired()
    assert client.get(path).context["form"]["motivation"].value() == TEXT
    UnsentForm.objects.update(kept_at=F("kept_at") - timedelta(hours=1))
    assert client.get(path).context["form"]["motivation"].value() == draft.motivation
    forget_expired()
    assert not UnsentForm.objects.exists()


def test_more_than_can_wait_is_not_kept_and_that_is_said(client, draft):
    response = client.post(f"/prasymai/{draft.pk}/activity/", activity(motivation="ž" * 16_000))
    assert "nusikopijuokite, ką įrašėte" in client.get(response.url).content.decode()
    assert not UnsentForm.objects.exists()


def test_what_strangers_send_takes_little_room_for_a_short_time(client, draft, monkeypatch):
    monkeypatch.setattr(unsent, "FORMS_PER_CLIENT", 3)
    monkeypatch.setattr(unsent, "STORED_FORMS_MAX", 5)
    path = f"/prasymai/{draft.pk}/activity/"
    kept = []
    for address in ("192.0.2.1", "192.0.2.2", "192.0.2.3"):
        for _time in range(5):
            browser = Client(REMOTE_ADDR=address)
            browser.post(path, activity())
            kept.append(browser.cookies[unsent.COOKIE].value if unsent.COOKIE in browser.cookies else "")
            assert "sessionid" not in browser.cookies
    assert [bool(key) for key in kept] == [True, True, True, False, False] * 3
    # Only the newest ones are stored.
    assert set(UnsentForm.objects.values_list("key", flat=True)) == {*list(filter(None, kept))[-5:]}
    assert Session.objects.count() == 0


def test_a_browser_has_one_form_that_waits(client, applicant, draft):
    for number in range(3):
        client.post(f"/prasymai/{draft.pk}/activity/", activity(**{"contact_name": f"Ona {number}", "a\0": "\0"}))
    assert UnsentForm.objects.count() == 1


def test_other_forms_are_not_kept(client, founders):
    client.post("/prasymai/1/withdraw/", {"reason": "Persigalvojome."})
    assert not UnsentForm.objects.exists()


# The CSRF token


@pytest.fixture
def strict(applicant):
    """Return a logged-in client that has a CSRF cookie and enforces CSRF checks."""
    browser = Client(enforce_csrf_checks=True)
    browser.force_login(applicant)
    browser.cookies["csrftoken"] = "x" * 32
    return browser


def test_a_stale_token_of_our_own_page_brings_the_text_back(strict, draft):
    path = f"/prasymai/{draft.pk}/activity/"
    response = strict.post(path, activity(csrfmiddlewaretoken="y" * 32), headers={"origin": "http://testserver"})
    assert (response.status_code, response["Location"]) == (302, path)
    response = strict.get(path)
    assert response.context["form"]["motivation"].value() == TEXT
    assert "Formos galiojimas buvo pasibaigęs" in response.content.decode()
    draft.refresh_from_db()
    assert draft.motivation != TEXT.strip()


@pytest.mark.parametrize("origin", ["https://evil.example", "null", ""])
@pytest.mark.parametrize(("language", "words"), [("lt", "Atverti formą iš naujo"), ("en", "Open the form again")])
def test_what_another_site_sent_is_refused_with_a_way_back(strict, draft, origin, language, words):
    path = f"{PATHS[language][0]}/{draft.pk}/activity/"
    headers = {"origin": origin} if origin else {}
    response = strict.post(path, activity(), headers=headers)
    page = markup(response)
    assert response.status_code == 403
    assert f'href="{path}">{words}</a>' in page
    assert TEXT not in page
    assert not UnsentForm.objects.exists()


def test_without_cookies_the_page_says_so(applicant, draft):
    response = Client(enforce_csrf_checks=True).post(
        f"/prasymai/{draft.pk}/activity/", activity(), headers={"origin": "http://testserver"}
    )
    assert response.status_code == 403
    assert "slapukus" in response.content.decode()


# Outages of the database and the broker


@pytest.mark.django_db(transaction=True)
def test_a_database_that_is_away_is_told_in_plain_words_and_all_goes_on_when_it_is_back(applicant):
    draft = factories.application(applicant)
    typed = activity()
    browser = Client(raise_request_exception=False)
    browser.force_login(applicant)
    address = {name: connection.settings_dict[name] for name in ("HOST", "PORT")}
    connection.close()
    connection.settings_dict.update(HOST="127.0.0.1", PORT=str(free_port()))
    try:
        responses = [
            browser.get(f"/prasymai/{draft.pk}/activity/"),
            browser.post(f"/prasymai/{draft.pk}/activity/", typed),
            browser.post("/en/applications/new/", {"name": "Alfa"}),
        ]
    finally:
        connection.close()
        connection.settings_dict.update(address)
    assert {(response.status_code, response["Retry-After"]) for response in responses} == {(503, "10")}
    for response in responses:
        page = response.content.decode()
        assert "tai, ką įrašėte, tebėra" in page
        assert "what you typed is still there" in page
        assert "Traceback" not in page
    assert browser.post(f"/prasymai/{draft.pk}/activity/", typed).status_code == 302


@pytest.mark.django_db(transaction=True)
def test_with_the_broker_away_an_application_is_submitted_and_its_mail_waits(applicant):
    draft = factories.application(applicant)
    browser = Client(raise_request_exception=False)
    browser.force_login(applicant)
    with broker_at(f"redis://127.0.0.1:{free_port()}/0"), waits_for_broker() as waits:
        response = browser.post(f"/prasymai/{draft.pk}/review/", {"consent": "on"})
    assert (response.status_code, response["Location"]) == (302, f"/prasymai/{draft.pk}/")
    assert sum(waits) == 0
    draft.refresh_from_db()
    assert draft.status == "submitted"
    assert OutgoingMail.objects.get(to=applicant.email).status == "queued"
